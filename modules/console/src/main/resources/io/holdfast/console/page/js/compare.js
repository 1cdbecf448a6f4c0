// SPDX-License-Identifier: Apache-2.0
import { failure, h, show } from "./dom.js";
import { plural } from "./format.js";
import { difference } from "./json.js";

/**
 * A card that tells what differs between two of the `choices`, which are events or `{version, type}`. `valueAt(version)` answers
 * with what is compared; `from` and `to` are the versions at first.
 */
export function compareVersions({ choices, from: first, to: second, valueAt, signal }) {
  const select = (label, chosen) => {
    const element = h("select", { "aria-label": label, onchange: compare }, choices.map((event) => h("option", { value: event.version }, `${event.version} · ${event.type}`)));
    element.value = String(chosen);
    return element;
  };
  const from = select("From version", first);
  const to = select("To version", second);
  const all = h("input", { type: "checkbox", onchange: compare });
  const result = h("div", { "aria-live": "polite" });
  let asked = 0;
  compare();
  return h(
    "section",
    { class: "card" },
    h("h2", {}, "Compare two versions"),
    h("div", { class: "controls" }, h("label", { class: "grow" }, h("span", {}, "From"), from), h("label", { class: "grow" }, h("span", {}, "To"), to)),
    result,
    h("label", { class: "check hint" }, all, "Show unchanged fields"),
  );

  async function compare() {
    asked++;
    const own = asked;
    try {
      const [before, after] = await Promise.all([valueAt(from.value), valueAt(to.value)]);
      // Answers may overtake each other.
      if (own === asked) showDifference(difference(before, after));
    } catch (error) {
      if (own === asked && !signal.aborted) show(result, failure(error, compare));
    }
  }

  function showDifference(lines) {
    const changed = lines.filter((line) => line.changed);
    const shown = all.checked ? lines : changed;
    show(
      result,
      h("p", { class: "hint" }, changed.length === 0 ? "No differences." : `${plural(changed.length, "field")} changed.`),
      shown.length > 0 &&
        h(
          "table",
          { class: "diff" },
          h("thead", {}, h("tr", {}, [`Field`, `At ${from.value}`, `At ${to.value}`].map((head) => h("th", { scope: "col" }, head)))),
          h("tbody", {}, shown.map(line)),
        ),
    );
  }
}

function line({ path, before, after, changed }) {
  return h(
    "tr",
    { class: changed ? null : "same" },
    h("td", {}, path),
    h("td", {}, before !== undefined && (changed ? h("del", {}, before) : before)),
    h("td", {}, after !== undefined && (changed ? h("ins", {}, after) : after)),
  );
}
