// SPDX-License-Identifier: Apache-2.0
package io.holdfast.console.internal.cloudevents;

/**
 * Where an entry of a log begins.
 *
 * @param line counted from 1
 * @param number among the entries that begin in this line, counted from 1
 */
public record Place(long line, int number) {
  @Override
  public String toString() {
    return number == 1 ? "line " + line : "line %s, object %s".formatted(line, number);
  }
}
