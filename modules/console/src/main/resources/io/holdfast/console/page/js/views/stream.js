// SPDX-License-Identifier: Apache-2.0
import { streamFacts } from "../extension.js";
import { features } from "../features.js";
import { appendDialog } from "../append.js";
import { get, getExactly, streamPath, withQuery } from "../api.js";
import { changeDialog, versions } from "../change-stream.js";
import { copyButton } from "../copy.js";
import { empty, failure, h, loading, show } from "../dom.js";
import { eventHref, eventRow, streamHref } from "../event-row.js";
import { DAY_MILLIS, number, plural } from "../format.js";
import { followStream } from "../follow-stream.js";
import { streamFilter } from "../stream-filter.js";
import { parseTags, tagsInput } from "../tags.js";

const PAGE = 50;

/** The events of one stream, newest first or oldest first, from any version on, and live as they come. */
export function streamView(root, { id, query, signal }) {
  let reverse = !query.has("oldest");
  let version = 0;
  let unlisted = 0; // a version that the reader knows without the list, such as that of their own append
  let info = null;
  let filter;
  let following = null;
  let came = null; // the events that came while a page is read; they belong behind it
  let load = new AbortController();
  signal.addEventListener("abort", () => {
    load.abort();
    following?.abort();
  });

  const state = h("p", {}, "…");
  const owner = h("span", {});
  const order = h("button", { onclick: turn });
  const live = h("button", { "data-key": "f", "aria-pressed": "false", disabled: true, onclick: toggleLive }, "Follow");
  const appending = h("button", { class: "main", "data-key": "n", onclick: append }, "Append");
  const changing = h("button", { onclick: change }, "Delete, limit, close …");
  const begin = h("input", { type: "number", name: "at", min: "1", step: "1", value: query.get("at") ?? "", placeholder: "any" });
  const at = h("input", { type: "datetime-local", name: "time", step: "1" });
  const types = h("datalist", { id: "types" });
  const type = h("input", { type: "search", name: "type", value: query.get("type") ?? "", placeholder: "all", list: "types", spellcheck: "false", autocapitalize: "off" });
  const tags = tagsInput({ type: "search", value: query.get("tags") ?? "", placeholder: "any, or a, b" });
  const list = h("div", { class: "events" });
  const more = h("div", { class: "more" });
  const place = h("div", {}, list, more);
  show(
    root,
    h(
      "div",
      { class: "head" },
      h("div", {}, h("p", { class: "crumb" }, h("a", { href: "#/streams" }, "Streams"), " ", copyButton("Copy id", () => id, "quiet")), h("h1", { class: "mono", title: id }, id), state),
      h(
        "div",
        { class: "row" },
        order,
        h("button", { "data-key": "e", onclick: toggleAll }, "Expand all"),
        live,
        features.storeApi && [changing, appending],
        id.includes(".process|") && h("a", { class: "button", href: `#/processes/${encodeURIComponent(id)}` }, "Deadlines and commands"),
        h("button", { class: "hidden", "data-key": "r", tabindex: "-1", onclick: restart }, "Reload"),
      ),
    ),
    h(
      "form",
      { class: "controls", onsubmit: (event) => (event.preventDefault(), jump()) },
      h("label", { class: "grow short" }, h("span", {}, "From version"), begin),
      h("label", { class: "grow" }, h("span", {}, "or recorded at"), at),
      h("label", { class: "grow" }, h("span", {}, "Event type"), type, types),
      h("label", { class: "grow" }, h("span", {}, "With all these tags"), tags),
      h("button", { type: "submit" }, "Show"),
      h("button", { type: "button", onclick: openEvent }, "Open event"),
    ),
    place,
  );
  restart();
  showOwner();

  function restart() {
    // New events continue the list only where it has the latest ones.
    if (begin.value && following) toggleLive();
    load.abort();
    load = new AbortController();
    // Both send the version as a condition, and it is not known until the stream has loaded.
    appending.disabled = true;
    changing.disabled = true;
    filter = streamFilter(type.value, parseTags(tags.value));
    order.textContent = reverse ? "Oldest first" : "Newest first";
    history.replaceState(null, "", withQuery(streamHref(id), { at: begin.value, type: type.value, tags: tags.value, oldest: !reverse }));
    show(place, loading());
    return page(begin.value || undefined, true);
  }

  async function jump() {
    try {
      if (at.value) begin.value = await versionAt(Date.parse(at.value));
      at.value = "";
      restart();
    } catch (error) {
      if (!signal.aborted) show(place, failure(error, jump));
    }
  }

  /** The version of the first event at a time or later. It is found by halves. */
  async function versionAt(millis) {
    const stream = await readInfo(signal);
    let first = stream.firstVersion;
    let last = stream.version + 1;
    while (first < last) {
      const middle = Math.floor((first + last) / 2);
      const { events } = await get(withQuery(streamPath(id), { fromVersion: middle, limit: 1 }), { signal });
      if (events.length > 0 && Date.parse(events[0].timestamp) < millis) first = events[0].version + 1;
      else last = middle;
    }
    return first;
  }

  async function page(from, isFirst = false) {
    const loadSignal = load.signal;
    const range = reverse ? { toVersion: from } : { fromVersion: from };
    came ??= [];
    show(more);
    try {
      const reading = getExactly(withQuery(streamPath(id), { ...range, reverse, ...filter.parameters, limit: PAGE }), { signal: loadSignal });
      const read = await (isFirst ? withInfo(reading, loadSignal) : reading);
      if (loadSignal.aborted) return;
      if (isFirst) show(list);
      // With the newest first, a later page does not have the events that came since the first one.
      if (isFirst || !reverse) version = Math.max(version, read.currentVersion);
      await showPage(read);
    } catch (error) {
      if (loadSignal.aborted) return;
      if (isFirst) return show(place, failure(error, restart));
      show(more, failure(error, () => page(from)));
    }
    if (loadSignal.aborted) return;
    const later = came ?? [];
    came = null;
    later.forEach(arrived);
  }

  /** Whether it is closed, and what it keeps. */
  function readInfo(own) {
    return get(`${streamPath(id)}/info`, { signal: own });
  }

  /** Waits for the first page and the info, and then allows changes, even if the events cannot be read. */
  async function withInfo(reading, loadSignal) {
    const [stream, isRead] = await Promise.all([readInfo(loadSignal), reading.then(() => true, () => false)]);
    loadSignal.throwIfAborted();
    info = stream;
    if (!isRead) unlisted = info.version;
    changing.disabled = false;
    appending.disabled = info.closed;
    appending.title = info.closed ? "The stream is closed" : "";
    return reading;
  }

  function showPage({ events, continueFrom }) {
    live.disabled = false;
    showState();
    const few = list.children.length === 0 && events.length <= 3;
    list.append(...events.map((event) => eventRow(event, { open: few })));
    showTypes(events);
    if (version === 0) {
      show(place, empty("This stream does not exist", info.closed ? "It is closed, so it can never have an event." : "The first append creates it."));
      return;
    }
    show(place, list, more);
    const shown = list.children.length;
    if (continueFrom != null) {
      // Something rare: the server has gone through many versions, and goes on where it stopped.
      if (filter.isSet && events.length === 0) {
        const rest = page(continueFrom);
        show(more, `Searching from version ${number(continueFrom)} …`);
        return rest;
      }
      const count = filter.isSet || begin.value ? plural(shown, "event") : `${number(shown)} of ${number(version)}`;
      show(more, count, h("button", { onclick: () => page(continueFrom) }, "More events"));
    } else if (shown === 0) show(place, nothing());
  }

  function nothing() {
    if (filter.isSet) return empty("No such event", `None of the events from there on ${filter.description}. The filter is case-sensitive.`);
    if (Number(begin.value) > version) return empty("No events yet", `The stream is at version ${number(version)}.`);
    if (info.closed) return empty("No events", "They were deleted, and the stream is closed: it can never have an event again.");
    return empty("No events", `They were deleted; the next event has version ${number(version + 1)}.`);
  }

  /** The types that were seen are offered for the filter. */
  function showTypes(events) {
    const known = new Set([...types.children].map(({ value }) => value));
    const found = new Set(events.map((event) => event.type));
    types.append(...[...found].filter((name) => !known.has(name)).map((value) => h("option", { value })));
  }

  function showState() {
    const { firstVersion, closed, maxCount, maxAgeMillis } = info ?? {};
    const facts = [
      version === 0 ? "New" : `version ${number(version)}`,
      firstVersion > 1 && `${firstVersion > version ? "all events" : versions(1, firstVersion - 1)} deleted`,
      maxCount && `keeps the last ${plural(maxCount, "event")}`,
      maxAgeMillis && `keeps events for ${plural(maxAgeMillis / DAY_MILLIS, "day")}`,
    ];
    show(state, facts.filter(Boolean).join(" · "), owner, closed && [" ", h("span", { class: "tag bad" }, "closed")]);
  }

  function openEvent() {
    if (begin.value) location.hash = eventHref({ streamId: id, version: begin.value });
    else begin.focus();
  }

  async function showOwner() {
    try {
      show(owner, await streamFacts(id, signal));
    } catch {
      // The events matter more than where they are.
    }
  }

  function turn() {
    reverse = !reverse;
    restart();
  }

  function toggleAll() {
    const rows = [...list.children];
    const open = !rows.every((row) => row.open);
    for (const row of rows) row.open = open;
  }

  function toggleLive() {
    if (following) {
      following.abort();
      following = null;
      return showLive();
    }
    if (begin.value) {
      begin.value = "";
      restart();
    }
    following = new AbortController();
    showLive("waiting");
    followStream(id, version, {
      signal: following.signal,
      onEvent: arrived,
      onState: (now, error) => {
        showLive(now);
        if (error) show(more, failure(error));
      },
    });
  }

  function showLive(now) {
    live.setAttribute("aria-pressed", String(following !== null));
    live.textContent = { open: "Following", waiting: "Connecting …", refused: "Refused" }[now] ?? "Follow";
  }

  function arrived(event) {
    if (came) return came.push(event);
    if (event.version <= version) return;
    const isShown = filter.matches(event);
    if (version === 0 || (isShown && !list.isConnected)) show(place, list, more);
    version = event.version;
    showState();
    if (!isShown) return;
    const row = eventRow(event);
    row.classList.add("fresh");
    if (reverse) list.prepend(row);
    // Else it is shown where the list has come to the end of the stream.
    else if (more.childElementCount === 0) list.append(row);
  }

  function append() {
    appendDialog({ streamId: id, version: Math.max(version, unlisted), onAppended, onReload: restart });
  }

  function onAppended(streamId, currentVersion) {
    if (streamId === id) unlisted = currentVersion;
    if (!following) restartAfterDialog(appending);
  }

  /** Events may have come since the info was read, and a limit may then have deleted others. */
  function change() {
    const latest = Math.max(info.version, version, unlisted);
    const firstVersion = Math.max(info.firstVersion, latest - (info.maxCount ?? Infinity) + 1);
    changeDialog({ ...info, version: latest, firstVersion }, { onChange: () => restartAfterDialog(changing) });
  }

  /** A dialog cannot return the focus to its button while that is disabled. */
  async function restartAfterDialog(button) {
    await restart();
    if (document.activeElement === document.body) button.focus({ preventScroll: true });
  }
}
