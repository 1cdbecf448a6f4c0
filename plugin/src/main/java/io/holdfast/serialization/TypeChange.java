// SPDX-License-Identifier: Apache-2.0
package io.holdfast.serialization;

import static java.util.Objects.requireNonNull;

import java.util.Set;

/**
 * Declares that a serializer may read events of one type as events of other types.
 *
 * @param type the logical type name before the change
 * @param schemaVersion the schema version that is changed, from 1; ignored for payloads that are
 *     not JSON
 * @param produces the other types that such an event may become in this step
 */
public record TypeChange(String type, int schemaVersion, Set<String> produces) {
  public TypeChange {
    requireNonNull(type, "type");
    produces = Set.copyOf(requireNonNull(produces, "produces"));
  }
}
