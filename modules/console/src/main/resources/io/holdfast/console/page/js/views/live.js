// SPDX-License-Identifier: Apache-2.0
import { getExactly, withQuery } from "../api.js";
import { empty, failure, h, loading, show } from "../dom.js";
import { eventRow, unreadableNote } from "../event-row.js";
import { number, time } from "../format.js";
import { follow } from "../sse.js";

const KEPT = 300; // rows; older ones leave the page, not the store

/** The events of all streams, the latest first: those to come as they come, and earlier ones page by page. */
export function liveView(root, { query, signal }) {
  const category = field("category", "order");
  const type = field("type", "OrderPlaced");
  const tag = field("tag", "urgent");
  const until = h("input", { type: "datetime-local", name: "until", step: "1", value: query.get("until") ?? "" });
  const state = h("span", { class: "tag waiting" }, "connecting");
  const why = h("span", {});
  const count = h("span", {});
  const pause = h("button", { "data-key": "f", "aria-pressed": "false", onclick: togglePause }, "Pause");
  const list = h("div", { class: "events" });
  const more = h("div", { class: "more" });
  const place = h("div", {});
  const skipped = h("div", {});
  let wanted;
  let come = 0;
  let held = null;
  let next = null; // the place before which there are earlier events
  let newest = "";
  let isPast = false; // whether it ends at a time, and follows nothing
  let running;
  const recent = [];

  show(
    root,
    h(
      "div",
      { class: "head" },
      h("div", {}, h("h1", {}, "Live"), h("p", {}, h("span", { role: "status" }, state, " ", why), count)),
      h("div", { class: "row" }, pause, h("button", { class: "hidden", tabindex: "-1", "data-key": "e", onclick: toggleAll }, "Expand all")),
    ),
    h(
      "form",
      { class: "controls", onsubmit: (event) => (event.preventDefault(), start()) },
      label("Category", category),
      label("Event type", type),
      label("Tag", tag),
      label("Recorded before", until),
      h("button", { type: "submit" }, "Show"),
    ),
    skipped,
    place,
  );
  const timer = setInterval(showCount, 250);
  signal.addEventListener("abort", () => {
    clearInterval(timer);
    running?.abort();
  });
  start();

  function field(name, example) {
    return h("input", { name, value: query.get(name) ?? "", placeholder: `any, e.g. ${example}`, spellcheck: "false", autocapitalize: "off" });
  }

  function label(text, input) {
    return h("label", { class: "grow" }, h("span", {}, text), input);
  }

  /** Shows the latest events, and follows the feed from there on; or shows the last events until a time. */
  async function start() {
    running?.abort();
    running = new AbortController();
    const { signal: own } = running;
    wanted = { category: category.value.trim(), type: type.value.trim(), tag: tag.value.trim() };
    history.replaceState(null, "", withQuery("#/live", { ...wanted, until: until.value }));
    isPast = until.value !== "";
    come = 0;
    recent.length = 0;
    if (held) togglePause();
    pause.disabled = isPast;
    showState("waiting");
    show(list);
    show(skipped);
    show(place, loading());
    try {
      const lastId = await earlier(isPast && new Date(until.value).toISOString(), own);
      if (isPast) showState("past");
      else follow(withQuery("/api/events", wanted), { signal: own, lastId, onEvent: arrived, onState: showState });
    } catch (error) {
      if (own.aborted) return;
      showState("failed");
      show(place, failure(error, start));
    }
  }

  /** Adds the events before a place. Answers with the offset behind them. */
  async function earlier(before, own) {
    const page = await getExactly(withQuery("/api/latest-events", { ...wanted, before }), { signal: own });
    newest = "";
    list.append(...rows(page.events.reverse()).reverse());
    next = page.next;
    if (page.unreadable.length > 0) show(skipped, unreadableNote(page.unreadable));
    showList();
    // Something rare: the node has gone through a long time, and goes on where it stopped.
    if (page.events.length === 0 && next) show(more, "None since ", time(next), h("button", { onclick: showEarlier }, "Earlier events"));
    return page.offset;
  }

  async function showEarlier() {
    // Nothing moves while somebody reads what was.
    if (!held && !isPast) togglePause();
    const { signal: own } = running;
    show(more, "Reading …");
    try {
      await earlier(next, own);
    } catch (error) {
      if (!own.aborted) show(more, failure(error, showEarlier));
    }
  }

  function showList() {
    const nothing = next
      ? empty("No events found so far", "Earlier events are not searched yet.")
      : isPast
        ? empty("No events", "No matching event was recorded before that time.")
        : empty("No events yet", "Events appear here as they are appended on any node. After a lost connection, the list continues where it stopped.");
    show(more, next && h("button", { onclick: showEarlier }, "Earlier events"));
    show(place, list.childElementCount === 0 ? nothing : list, more);
  }

  /** Rows of events in the order of the feed. An event that comes again is older than those before it; its place has their time. */
  function rows(events) {
    return events.map((event) => {
      if (event.timestamp > newest) newest = event.timestamp;
      const row = eventRow(event, { feed: true });
      row.dataset.place = `${newest}/${event.version}/${event.streamId}`;
      return row;
    });
  }

  function showState(now, error, reason) {
    state.className = `tag ${now}`;
    state.textContent = { open: "connected", waiting: "connecting", refused: "refused", past: "not following", failed: "not connected" }[now];
    why.textContent = reason ? `again, because of: ${reason} · ` : "";
    if (error) show(place, failure(error, start));
  }

  function arrived(event) {
    come++;
    recent.push(performance.now());
    if (held) {
      held.push(event);
      if (held.length > KEPT) held.shift();
      return;
    }
    add([event]);
  }

  function add(events) {
    for (const row of rows(events)) {
      row.classList.add("fresh");
      list.prepend(row);
    }
    if (list.childElementCount > KEPT) {
      while (list.childElementCount > KEPT) list.lastChild.remove();
      next = list.lastChild.dataset.place;
    }
    if (!list.isConnected || (next && !more.hasChildNodes())) showList();
  }

  function showCount() {
    const now = performance.now();
    while (recent.length > 0 && recent[0] < now - 5000) recent.shift();
    const rate = recent.length / 5;
    const waiting = held?.length && `${number(held.length)} waiting${held.length === KEPT ? ", earlier ones left out" : ""}`;
    const left = come > KEPT && !held && `the latest ${number(KEPT)} shown`;
    count.textContent = [`${number(come)} new events`, left, `${rate < 10 ? rate.toFixed(1) : number(Math.round(rate))} per second`, waiting].filter(Boolean).join(" · ");
  }

  function togglePause() {
    const waiting = held;
    held = held ? null : [];
    if (waiting?.length) add(waiting);
    pause.setAttribute("aria-pressed", String(held !== null));
    pause.textContent = held ? "Resume" : "Pause";
    showCount();
  }

  function toggleAll() {
    const all = [...list.children];
    const open = !all.every((row) => row.open);
    for (const row of all) row.open = open;
  }
}
