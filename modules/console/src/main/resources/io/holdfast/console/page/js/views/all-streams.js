// SPDX-License-Identifier: Apache-2.0
import { firstSteps } from "../extension.js";
import { get, streamPath, withQuery } from "../api.js";
import { empty, h, show } from "../dom.js";
import { streamHref } from "../event-row.js";
import { number, time } from "../format.js";
import { sortedList } from "../sorted-list.js";
import { appendToNew, streamTabs, workflowsChoice } from "./streams.js";

const PAGE = 1000;

/** All streams, by the beginning of their id. */
export function allStreamsView(root, { query, signal }) {
  let prefix = query.get("prefix") ?? "";
  const search = h("input", { type: "search", value: prefix, placeholder: "Begins with …  ( / )", "aria-label": "Streams whose id begins with", spellcheck: "false", autocapitalize: "off", oninput: typed });
  const workflows = workflowsChoice(query, typed);
  const { state, list, more, load } = sortedList({
    path: "/api/streams",
    query: () => ({ prefix, limit: PAGE, hideWorkflows: !workflows.box.checked }),
    what: "stream",
    idOf: ({ streamId }) => streamId,
    className: "ids",
    heads: [["Stream"], ["Version", "right"], ["Last recorded", "right"]],
    row,
    nothing,
    signal,
  });
  show(
    root,
    h(
      "div",
      { class: "head" },
      h("div", {}, h("h1", {}, "Streams"), state),
      h("div", { class: "row" }, appendToNew()),
    ),
    streamTabs("#/ids"),
    h("form", { class: "controls", onsubmit: open }, h("div", { class: "grow" }, search), h("button", { type: "submit" }, "Open by id"), workflows.label),
    list,
    more,
    h("button", { class: "hidden", tabindex: "-1", "data-key": "r", onclick: load }, "Reload"),
  );
  let timer;
  signal.addEventListener("abort", () => clearTimeout(timer));
  load();

  function typed() {
    clearTimeout(timer);
    timer = setTimeout(() => {
      prefix = search.value;
      history.replaceState(null, "", withQuery("#/ids", { prefix, workflows: workflows.box.checked }));
      load();
    }, 180);
  }

  function open(event) {
    event.preventDefault();
    if (search.value !== "") location.hash = streamHref(search.value);
  }

  /** Each row asks for its own stream, so one that cannot be read does not hide the others. */
  function row({ streamId: id }, own) {
    const version = h("td", { class: "right number" }, "…");
    const at = h("td", { class: "right soft" });
    get(`${streamPath(id)}/last-change`, { signal: own }).then(
      (last) => {
        show(version, number(last.version));
        show(at, last.lastAt ? time(last.lastAt) : "no events");
      },
      (error) => {
        show(version, "?");
        show(at, h("span", { class: "tag bad", title: error.message }, "could not be read"));
      },
    );
    const text = id.startsWith(prefix) ? [h("mark", {}, prefix), id.slice(prefix.length)] : id;
    return h("tr", {}, h("td", { class: "mono" }, h("a", { class: "clamp", href: streamHref(id), "data-row": true, title: id }, text)), version, at);
  }

  function nothing() {
    if (prefix) return empty("No stream id begins with this", "The search is case-sensitive.", workflows.hint());
    return empty("No streams yet", firstSteps(), workflows.hint());
  }
}
