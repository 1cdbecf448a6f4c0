// SPDX-License-Identifier: Apache-2.0

/** Selects the events that have the type, unless it is empty, and all of the tags. */
export function streamFilter(type, tags) {
  const conditions = [type && `is of type “${type}”`, tags.length > 0 && `has the ${tags.length === 1 ? "tag" : "tags"} “${tags.join("”, “")}”`].filter(Boolean);
  return {
    isSet: conditions.length > 0,
    description: conditions.join(" and "),
    /** For reads, which the node filters. */
    parameters: tags.length === 0 ? { type } : { query: JSON.stringify([{ types: type ? [type] : [], tags }]) },
    /** For followed events, which all arrive. */
    matches: (event) => (!type || event.type === type) && tags.every((tag) => event.tags?.includes(tag)),
  };
}
