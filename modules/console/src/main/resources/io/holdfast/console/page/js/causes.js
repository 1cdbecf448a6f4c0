// SPDX-License-Identifier: Apache-2.0
import { h } from "./dom.js";
import { eventHref } from "./event-row.js";
import { eventTime } from "./format.js";

/**
 * Orders events by their causes: `[{links, branches}]`. A chain has an event, its only effect, the only effect of that one,
 * and so on. Where an event has several effects, each of them begins a branch. Every event comes once, also if events name
 * each other as causes.
 */
export function chains(events) {
  const effects = Map.groupBy(events, ({ causationId }) => causationId);
  const ids = new Set(events.map(({ id }) => id));
  const left = new Set(events);

  function chain(first) {
    const links = [];
    for (let event = first; ; ) {
      left.delete(event);
      links.push(event);
      const next = (effects.get(event.id) ?? []).filter((effect) => left.has(effect));
      if (next.length !== 1) return { links, branches: next.filter((effect) => left.has(effect)).map(chain) };
      event = next[0];
    }
  }

  const roots = events.filter(({ id, causationId }) => causationId === id || !ids.has(causationId)).map(chain);
  while (left.size > 0) roots.push(chain(left.values().next().value));
  return roots;
}

/** The chains as nested lists of links; `current` is the event that the reader looks at. */
export function causeTree(events, current) {
  const ids = new Set(events.map(({ id }) => id));
  return h("ul", { class: "tree" }, chains(events).map(item));

  function item({ links, branches }) {
    const [first] = links;
    const isCut = first.causationId !== null && !ids.has(first.causationId);
    return h(
      "li",
      {},
      isCut && h("p", { class: "hint clamp" }, "caused by ", h("code", {}, first.causationId), ", which is not among the events found"),
      h("ol", {}, links.map((event) => h("li", {}, link(event)))),
      branches.length > 0 && h("ul", {}, branches.map(item)),
    );
  }

  function link(event) {
    const isCurrent = event.streamId === current.streamId && event.version === current.version;
    return h(
      "a",
      { href: eventHref(event), "data-row": true, "aria-current": isCurrent ? "true" : null },
      h("span", { class: "type" }, event.type),
      h("span", { class: "stream", title: event.streamId }, event.streamId),
      h("span", { class: "version" }, h("span", { class: "hidden" }, "version "), String(event.version)),
      eventTime(event.timestamp, event.time),
    );
  }
}
