// SPDX-License-Identifier: Apache-2.0
import { get, withQuery } from "./api.js";
import { causeTree } from "./causes.js";
import { failure, h, loading, show } from "./dom.js";
import { unreadableNote } from "./event-row.js";
import { DAY_MILLIS, plural, time } from "./format.js";

/**
 * Events that belong together. A node looks for them in a limited part of the feed; buttons choose another part. `first` names the
 * part that is searched without a choice, unless that has the latest events. `at` is the time of what is looked for, and `nothing`
 * says that it was not found.
 */
export function relatedEvents({ path, query, current = {}, first, at, nothing, signal }) {
  const dayBefore = new Date(Date.parse(at) - DAY_MILLIS).toISOString();
  const element = h("div", { "aria-live": "polite" });
  search(undefined, first);
  return element;

  async function search(from, place) {
    show(element, loading(2));
    try {
      const { events, searched, searchedTo, more, unreadable } = await get(withQuery(path, { ...query, from }), { signal });
      const isAlone = events.every(({ streamId, version, causationId }) => !causationId && streamId === current.streamId && version === current.version);
      const button = (text, to, name) => h("button", { onclick: () => search(to, name) }, text);
      show(
        element,
        unreadableNote(unreadable),
        isAlone ? h("p", {}, nothing) : causeTree(events, current),
        h("p", { class: "hint" }, `Searched ${place || searchedTo ? "" : "the latest "}${plural(searched, "event")} of all streams`, place && [", from ", place], searchedTo ? [" until ", time(searchedTo), ". The search stopped there; later events are not searched yet."] : place ? " until now." : ".", more && " There are more related events than are shown."),
        h(
          "div",
          { class: "row" },
          searchedTo && button("Search later events", searchedTo, time(searchedTo)),
          from === undefined && button("Search from one day earlier", dayBefore, "one day earlier"),
          from !== "beginning" && button("Search from the beginning", "beginning", "the beginning"),
        ),
      );
    } catch (error) {
      if (!signal.aborted) show(element, failure(error, () => search(from, place)));
    }
  }
}
