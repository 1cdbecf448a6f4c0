// SPDX-License-Identifier: Apache-2.0
import { withQuery } from "../api.js";
import { h, show } from "../dom.js";
import { relatedEvents } from "../related.js";
import { streamTabs } from "./streams.js";

/** The event with an id, and all events that have this id as their cause, correlation id or transaction id. */
export function findView(root, { query, signal }) {
  const search = h("input", { type: "search", value: query.get("id") ?? "", placeholder: "Event, correlation or transaction id  ( / )", "aria-label": "Id", spellcheck: "false", autocapitalize: "off" });
  const place = h("div", {});
  show(
    root,
    h("div", { class: "head" }, h("div", {}, h("h1", {}, "Streams"), h("p", {}, "Find events in all streams by their event id, correlation id or transaction id"))),
    streamTabs("#/find"),
    h("form", { class: "controls", onsubmit: (event) => (event.preventDefault(), find()) }, h("div", { class: "grow" }, search), h("button", { type: "submit" }, "Find")),
    place,
  );
  if (search.value) find();

  function find() {
    const id = search.value.trim();
    history.replaceState(null, "", withQuery("#/find", { id }));
    const related = id && relatedEvents({ path: "/api/related-events", query: { id }, minutes: 60, at: new Date().toISOString(), nothing: `None of the events searched has the id “${id}”.`, signal });
    show(place, related && h("section", { class: "card" }, related));
  }
}
