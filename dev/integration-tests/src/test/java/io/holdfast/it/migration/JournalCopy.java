// SPDX-License-Identifier: Apache-2.0
package io.holdfast.it.migration;

/**
 * Use the command {@code holdfast import pekko-cassandra} instead of this class: see
 * docs/guide/moving-in.md.
 */
public final class JournalCopy {
  private JournalCopy() {}
}
