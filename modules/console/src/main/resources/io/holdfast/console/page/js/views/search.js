// SPDX-License-Identifier: Apache-2.0
import { getExactly, withQuery } from "../api.js";
import { empty, failure, h, show } from "../dom.js";
import { eventRow, unreadableNote } from "../event-row.js";
import { plural, time } from "../format.js";

const ENOUGH = 200; // matches in a row; the reader asks for more
const HOUR_MILLIS = 3_600_000;

const local = (date) => (Number.isNaN(date.getTime()) ? "" : new Date(date - date.getTimezoneOffset() * 60_000).toISOString().slice(0, 19));

/** The events of all streams between two times, by type, tag and correlation id. */
export function searchView(root, { query, signal }) {
  const moment = (name, otherwise) => h("input", { type: "datetime-local", name, step: "1", required: name === "from", value: local(new Date(query.get(name) ?? otherwise)) });
  const text = (name) => h("input", { type: "search", name, value: query.get(name) ?? "", placeholder: "any", spellcheck: "false", autocapitalize: "off" });
  const label = (name, input) => h("label", { class: "grow" }, h("span", {}, name), input);
  const [from, to] = [moment("from", Date.now() - HOUR_MILLIS), moment("to", NaN)];
  const [type, tag, correlationId] = ["type", "tag", "correlationId"].map(text);
  const state = h("p", { role: "status" }, "Events of all streams, by the time at which they were recorded");
  const [notes, list, more] = [h("div", { class: "stack" }), h("div", { class: "events" }), h("div", { class: "more" })];
  let running = new AbortController();
  let wanted, after, unread;
  signal.addEventListener("abort", () => running.abort());
  show(
    root,
    h("div", { class: "head" }, h("div", {}, h("h1", {}, "Search"), state)),
    h(
      "form",
      { onsubmit: (event) => (event.preventDefault(), begin()) },
      h("div", { class: "controls" }, label("From", from), label("Until (empty for now)", to)),
      h("div", { class: "controls" }, label("Event type", type), label("Tag", tag), label("Correlation id", correlationId), h("button", { type: "submit", class: "main" }, "Search")),
    ),
    h("div", { class: "stack" }, notes, list),
    more,
  );
  if (query.size > 0 && from.value) begin();

  function begin() {
    wanted = { from: new Date(from.value).toISOString(), to: new Date(to.value || Date.now()).toISOString(), type: type.value, tag: tag.value, correlationId: correlationId.value };
    history.replaceState(null, "", withQuery("#/search", { ...wanted, to: to.value && wanted.to }));
    [after, unread] = [undefined, []];
    show(list);
    show(notes);
    show(state, "Searching …");
    search();
  }

  async function search() {
    running.abort();
    const own = (running = new AbortController());
    const most = list.children.length + ENOUGH;
    const progress = h("progress", { max: "100", "aria-label": "Progress" });
    show(more, progress, h("button", { onclick: () => (own.abort(), showEnd()) }, "Stop"));
    try {
      while (after !== null && list.children.length < most) {
        const page = await getExactly(withQuery("/api/search", { ...wanted, after }), { signal: own.signal });
        if (own.signal.aborted) return;
        progress.value = page.percent;
        showPage(page);
      }
      showEnd();
    } catch (error) {
      if (!own.signal.aborted) show(more, failure(error, search));
    }
  }

  function showPage({ events, unreadable, percent, searchedTo, scanReason, next }) {
    after = next;
    unread.push(...unreadable);
    list.append(...events.map((event) => eventRow(event, { feed: true })));
    show(state, plural(list.children.length, "event"), " found · ", next ? [`${percent} % searched`, !scanReason && [", until ", time(searchedTo)]] : "the search is complete");
    show(notes, scanReason && h("p", { class: "note warn" }, `This search reads all streams, so its results are not ordered by time: ${scanReason}`), unreadableNote(unread));
  }

  function showEnd() {
    show(more, after !== null && h("button", { onclick: search }, "Continue the search"));
    if (after === null && list.children.length === 0) notes.append(empty("No such event", "Types, tags and ids are case-sensitive. Use the type that an event was stored with."));
  }
}
