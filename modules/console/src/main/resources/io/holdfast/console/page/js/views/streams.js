// SPDX-License-Identifier: Apache-2.0
import { features } from "../features.js";
import { firstSteps } from "../extension.js";
import { appendDialog } from "../append.js";
import { get, withQuery } from "../api.js";
import { empty, failure, h, loading, show } from "../dom.js";
import { streamHref, unreadableNote } from "../event-row.js";
import { eventTime, number, plural, time } from "../format.js";

const PAGE = 100;
const MOST = 1000;
const CHIPS = 20;
const TYPING_MILLIS = 180;
const BEHIND_MILLIS = 500;

/** The lists of streams, and a search for events; `at` is the address of the one that is shown. */
export function streamTabs(at) {
  const tab = (href, text) => h("a", { href, "aria-current": href === at ? "page" : null }, text);
  return h("nav", { class: "tabs", "aria-label": "Lists of streams" }, tab("#/streams", "Recently changed"), tab("#/ids", "All ids"), tab("#/find", "Find events"));
}

export function appendToNew() {
  return features.storeApi && h("button", { class: "main", "data-key": "n", onclick: () => appendDialog({ onAppended: (id) => (location.hash = streamHref(id)) }) }, "Append to a new stream");
}

/** The checkbox that adds the streams of process managers and unique keys to a list, and a `hint()` for an empty list. */
export function workflowsChoice(query, onchange) {
  const box = h("input", { type: "checkbox", name: "workflows", checked: query.get("workflows") === "true", onchange });
  return { box, label: h("label", { class: "check" }, box, "Show workflow streams"), hint: () => !box.checked && " Workflow streams are hidden." };
}

/** The streams that changed most recently, by category and by any part of their ids. */
export function streamsView(root, { query, signal }) {
  let category = query.get("category");
  let limit = PAGE;
  let asked = 0;
  let timer;
  const search = h("input", { type: "search", value: query.get("search") ?? "", placeholder: "Part of an id  ( / )", "aria-label": "Streams whose id contains", spellcheck: "false", autocapitalize: "off", oninput: typed });
  const workflows = workflowsChoice(query, begin);
  const state = h("p", { role: "status" }, "…");
  const categories = h("div", { class: "chips", role: "group", "aria-label": "Categories" });
  const list = h("div", {}, loading());
  const more = h("div", { class: "more" });
  show(
    root,
    h("div", { class: "head" }, h("div", {}, h("h1", {}, "Streams"), state), h("div", { class: "row" }, appendToNew())),
    streamTabs("#/streams"),
    h("form", { class: "controls", onsubmit: open }, h("div", { class: "grow" }, search), h("button", { type: "submit" }, "Open"), workflows.label),
    categories,
    list,
    more,
    h("button", { class: "hidden", tabindex: "-1", "data-key": "r", onclick: () => load() }, "Reload"),
  );
  signal.addEventListener("abort", () => clearTimeout(timer));
  load();

  function typed() {
    later(TYPING_MILLIS, begin);
  }

  function later(millis, run) {
    clearTimeout(timer);
    timer = setTimeout(run, millis);
  }

  function begin() {
    limit = PAGE;
    history.replaceState(null, "", ofCategory(withQuery("#/streams", { search: search.value, workflows: workflows.box.checked })));
    load();
  }

  /** The empty category, of ids without one, is a choice as well. */
  function ofCategory(path) {
    return category === null ? path : `${path}${path.includes("?") ? "&" : "?"}category=${encodeURIComponent(category)}`;
  }

  async function load() {
    const request = ++asked;
    clearTimeout(timer);
    try {
      const answer = await get(ofCategory(withQuery("/api/recent-streams", { search: search.value, limit, hideWorkflows: !workflows.box.checked })), { signal });
      if (request === asked) showStreams(answer);
    } catch (error) {
      if (signal.aborted || request !== asked) return;
      show(state, "Not loaded");
      show(more);
      show(list, failure(error, load));
    }
  }

  function showStreams({ streams, total, categories: counts, since, behind, unreadable }) {
    const changed = since ? [" that changed since ", time(since)] : "";
    show(state, plural(total, "stream"), changed, behind && " · incomplete, still reading …");
    showCategories(counts);
    const none = () => (behind ? loading() : nothing(since !== null || unreadable.length > 0));
    show(list, unreadableNote(unreadable), streams.length > 0 ? h("div", { class: "streams" }, streams.map(row)) : none());
    const next = Math.min(limit + PAGE, MOST);
    show(more, total > streams.length && [`${number(streams.length)} of ${number(total)}`, next > limit && h("button", { onclick: () => ((limit = next), load()) }, "More streams")]);
    if (behind) later(BEHIND_MILLIS, load);
  }

  function showCategories(counts) {
    const chip = (value, text, count) =>
      h("button", { "aria-pressed": String(category === value), "data-chip": JSON.stringify(value), onclick: () => choose(value) }, h("span", {}, text), count && [" ", h("span", { class: "number" }, count)]);
    const focused = document.activeElement?.dataset.chip;
    const shown = counts.slice(0, CHIPS);
    const isHidden = category !== null && !shown.some((count) => count.category === category);
    if (isHidden) shown.push(counts.find((count) => count.category === category) ?? { category, streams: 0 });
    const chips = shown.map(({ category: name, streams }) => chip(name, name === "" ? "no category" : name, number(streams)));
    show(categories, shown.length > 1 || category !== null ? [chip(null, "All"), chips] : []);
    if (focused !== undefined) [...categories.children].find((button) => button.dataset.chip === focused)?.focus();
  }

  function choose(value) {
    category = value;
    begin();
  }

  function row({ streamId, version, lastType, lastAt, lastTime }) {
    return h(
      "a",
      { href: streamHref(streamId), "data-row": true, title: streamId },
      h("span", { class: "stream" }, marked(streamId)),
      h("span", { class: "version" }, "version ", number(version)),
      h("span", { class: "type", title: lastType }, lastType),
      eventTime(lastAt, lastTime),
    );
  }

  function marked(id) {
    const at = search.value ? id.toLowerCase().indexOf(search.value.toLowerCase()) : -1;
    const end = at + search.value.length;
    return at < 0 ? id : [id.slice(0, at), h("mark", {}, id.slice(at, end)), id.slice(end)];
  }

  /** Opens the stream with this id, or the only one that is found. */
  async function open(event) {
    event.preventDefault();
    clearTimeout(timer);
    await load();
    const rows = [...list.querySelectorAll("[data-row]")];
    const found = rows.find((link) => link.title === search.value) ?? (rows.length === 1 ? rows[0] : null);
    if (found) found.click();
    else rows[0]?.focus();
  }

  function nothing(isPart) {
    const wanted = search.value;
    if (!wanted && category === null && isPart) return empty("No recent events", "See ", h("a", { href: "#/ids" }, "all ids"), " for older streams.", workflows.hint());
    if (!wanted && category === null) return empty("No streams yet", firstSteps(), workflows.hint());
    return empty(
      isPart ? "No recently changed stream matches" : "No stream matches",
      wanted && [h("a", { href: withQuery("#/ids", { prefix: wanted }) }, `All ids that begin with “${wanted}”`), ", or ", h("a", { href: streamHref(wanted) }, "open the stream with this id"), ", or ", h("a", { href: withQuery("#/find", { id: wanted }) }, "find an event with this id"), "."],
      workflows.hint(),
    );
  }
}
