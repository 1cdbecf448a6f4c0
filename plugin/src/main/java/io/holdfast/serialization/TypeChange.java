// SPDX-License-Identifier: Apache-2.0
package io.holdfast.serialization;

import static java.util.Objects.requireNonNull;

import java.util.Optional;
import java.util.Set;

/**
 * Declares that a serializer may read events of one type as events of other types.
 *
 * @param type the logical type name before the change
 * @param schemaVersion the schema version that is changed, from 1; ignored for payloads that are
 *     not JSON
 * @param produces the other types that such an event may become in this step; empty if they are not
 *     known, and the event must be read to find out
 */
public record TypeChange(String type, int schemaVersion, Optional<Set<String>> produces) {
  public TypeChange {
    requireNonNull(type, "type");
    produces = requireNonNull(produces, "produces").map(Set::copyOf);
  }
}
