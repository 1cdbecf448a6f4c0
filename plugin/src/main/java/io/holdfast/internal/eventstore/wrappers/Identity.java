// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.eventstore.wrappers;

import org.jspecify.annotations.Nullable;

/** A key for a concurrent map that compares its object by identity. */
record Identity(Object object) {
  @Override
  @SuppressWarnings("ReferenceEquality")
  public boolean equals(@Nullable Object other) {
    return other instanceof Identity that && that.object == object;
  }

  @Override
  public int hashCode() {
    return System.identityHashCode(object);
  }
}
