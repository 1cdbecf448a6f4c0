// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.criteria;

import java.util.Set;

/** Selects events that have one of the types, or any type if there is none, and all of the tags. */
public record QueryItem(Set<String> types, Set<String> tags) {
  public boolean matches(String type, Set<String> eventTags) {
    return (types.isEmpty() || types.contains(type)) && eventTags.containsAll(tags);
  }
}
