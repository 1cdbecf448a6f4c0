// SPDX-License-Identifier: Apache-2.0
import { get, withQuery } from "./api.js";
import { failure, h, loading, show } from "./dom.js";
import { number, plural } from "./format.js";

const REQUESTS = 4; // at a time; the reader asks for more
const ROWS = 50;
/** `order-2` comes before `order-10`. */
const ORDER = new Intl.Collator(undefined, { numeric: true });

/**
 * A table that is sorted by id. Storage returns ids in the order of their hashes, so only those that are loaded can be sorted;
 * `state` says whether they are all. `what` is the name of an item, and its plural is the field of the answer that has the
 * items. `row(item, signal)` makes a row, `nothing()` says that there is none. `load()` begins anew.
 */
export function sortedList({ path, query, what, idOf, className, heads, row, nothing, signal }) {
  const state = h("p", { role: "status" }, "…");
  const list = h("div", {}, loading());
  const more = h("div", { class: "more" });
  let running = new AbortController();
  let items, rows, next, shown;
  signal.addEventListener("abort", () => running.abort());

  function load() {
    running.abort();
    running = new AbortController();
    [items, rows, next, shown] = [[], new Map(), undefined, ROWS];
    loadMore();
  }

  async function loadMore() {
    const { signal: own } = running;
    const before = items.length;
    show(more);
    try {
      // With a rare prefix, a page may be empty and still have a next one.
      for (let asked = 0; next !== null && (asked < REQUESTS || items.length === before); asked++) {
        state.textContent = "Loading …";
        const answer = await get(withQuery(path, { ...query(), after: next }), { signal: own });
        if (own.aborted) return;
        items.push(...answer[`${what}s`]);
        next = answer.next;
      }
      showRows();
    } catch (error) {
      if (own.aborted) return;
      if (items.length > 0) showRows();
      else state.textContent = "Not loaded";
      show(items.length > 0 ? more : list, failure(error, loadMore));
    }
  }

  function showRows() {
    items.sort((a, b) => ORDER.compare(idOf(a), idOf(b)));
    const count = plural(items.length, what);
    state.textContent = next === null ? `${count}, sorted by id` : `${count} loaded, sorted by id. Storage is not sorted, so others may belong anywhere in this list.`;
    const body = items.slice(0, shown).map((item) => rows.get(item) ?? rows.set(item, row(item, running.signal)).get(item));
    const head = heads.map(([text, kind]) => h("th", { scope: "col", class: kind }, text));
    show(list, items.length === 0 ? nothing() : h("div", { class: "scroll" }, h("table", { class: className }, h("thead", {}, h("tr", {}, head)), h("tbody", {}, body))));
    show(
      more,
      items.length > shown && [`${number(shown)} of ${number(items.length)}`, h("button", { onclick: showMore }, `More ${what}s`)],
      next !== null && h("button", { onclick: loadMore }, "Load more from storage"),
    );
  }

  function showMore() {
    shown += ROWS;
    showRows();
    list.querySelectorAll("[data-row]")[shown - ROWS].focus();
  }

  return { state, list, more, load };
}
