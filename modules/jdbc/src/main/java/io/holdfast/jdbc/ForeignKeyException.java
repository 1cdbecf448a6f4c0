// SPDX-License-Identifier: Apache-2.0
package io.holdfast.jdbc;

/**
 * An event has violated a foreign key. The name of this class shows where messages are withheld.
 */
final class ForeignKeyException extends Exception {
  private static final long serialVersionUID = 1L;

  ForeignKeyException(Exception failure) {
    super(
        "streams have no common order, so a row of another stream may come later (docs/guide/read-models.md, \"Foreign keys\"): "
            + failure,
        failure);
  }
}
