// SPDX-License-Identifier: Apache-2.0
package io.holdfast.jdbc;

/** An event has violated a unique key. The name of this class shows where messages are withheld. */
final class UniqueValueException extends Exception {
  private static final long serialVersionUID = 1L;

  UniqueValueException(Exception failure) {
    super(
        "streams have no common order, so another stream may give up this value later. If several streams share the values of this key, replace it with an index without UNIQUE (docs/guide/read-models.md, \"Unique values\"): "
            + failure,
        failure);
  }
}
