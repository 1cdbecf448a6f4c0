// SPDX-License-Identifier: Apache-2.0
import { post, subscriptionPath } from "./api.js";
import { dialog } from "./dialog.js";
import { busy, failure, h, show, toast } from "./dom.js";
import { duration, number, plural } from "./format.js";
import { lagPlots } from "./lag-plots.js";
import { parkedEvents } from "./parked-events.js";

const TONES = { RUNNING: "good", RETRYING: "bad", PAUSED: "warn", UNKNOWN: "warn" };
const PLACES = {
  beginning: "The handler gets every event once more.",
  time: "The handler gets all events since then, also those that it has handled before.",
  now: "Events that are not handled yet are skipped permanently.",
};

/** A card of a subscription; `update(status)` shows it as it is now, `onChange()` is told when something was changed. */
export function subscriptionCard(name, { signal, onChange }) {
  const path = subscriptionPath(name);
  const summary = h("p", { class: "hint", role: "status" });
  const toggle = h("button", { onclick: pauseOrResume });
  const answer = h("div", { "aria-live": "polite" });
  const rows = h("tbody", {});
  const lag = lagPlots(name, signal);
  const parked = parkedEvents(name, { signal, onChange });
  const heads = ["Instance", "State", "Behind", "Parked"];
  const element = h(
    "section",
    { class: "card subscription", "aria-label": name },
    h("div", { class: "head" }, h("div", {}, h("h2", { class: "mono clamp" }, name), summary), h("div", { class: "row" }, toggle, h("button", { onclick: resetDialog }, "Reset …"))),
    answer,
    h("table", {}, h("thead", {}, h("tr", {}, heads.map((head) => h("th", { scope: "col" }, head)))), rows),
    h("div", { class: "two" }, lag.elements),
    parked.element,
  );
  let paused;
  let parkedBefore = 0;

  function update(status) {
    paused = status.paused;
    toggle.textContent = paused ? "Resume" : "Pause";
    const behind = status.instances.reduce((sum, { lag }) => sum + lag.events, 0);
    const isMore = status.instances.some(({ lag }) => lag.atLeast);
    // Null where they cannot be counted: then only the list says how many there are.
    const parkedNow = status.instances.reduce((sum, instance) => sum + (instance.parkedEvents ?? 0), 0);
    const isCounted = status.instances.every((instance) => instance.parkedEvents !== null);
    show(summary, paused ? "Paused" : "Running", ` · ${isMore ? "at least " : ""}${plural(behind, "event")} behind · ${isCounted ? `${number(parkedNow)} parked` : "parked events could not be counted"}`);
    show(rows, status.instances.map(row));
    lag.look(status.instances);
    if (parkedNow !== parkedBefore || !isCounted) parked.load();
    parkedBefore = isCounted ? parkedNow : null;
  }

  async function pauseOrResume() {
    show(answer);
    try {
      await busy(toggle, () => post(`${path}/${paused ? "resume" : "pause"}`, "{}"));
      toast(paused ? "The instances continue within a second." : "The instances pause after their current event.");
    } catch (error) {
      show(answer, failure(error));
    }
    onChange();
  }

  function resetDialog() {
    const time = h("input", { type: "datetime-local", "aria-label": "Time", step: "1" });
    const effect = h("p", { class: "note warn" });
    const place = h("select", { onchange: showEffect }, h("option", { value: "beginning" }, "the beginning"), h("option", { value: "time" }, "a time"), h("option", { value: "now" }, "now"));
    showEffect();
    dialog({
      title: `Reset ${name}`,
      className: "danger",
      action: "Reset",
      content: [h("p", {}, "All instances restart at another position in the feed. Parked events stay parked."), h("label", {}, h("span", {}, "Begin at"), place), time, effect],
      submit: async () => {
        await post(`${path}/reset`, JSON.stringify({ from: place.value === "time" ? new Date(time.value).toISOString() : place.value }));
        toast("The subscription was reset.");
        onChange();
      },
    });

    function showEffect() {
      time.hidden = place.value !== "time";
      time.required = place.value === "time";
      effect.textContent = PLACES[place.value];
    }
  }

  return { element, update };
}

function row({ instance, slices, state, attempts, error, parkedEvents: parked, lag }) {
  return h(
    "tr",
    {},
    h("td", { title: `Slices ${slices}` }, number(instance)),
    h("td", {}, h("span", { class: `tag ${TONES[state] ?? ""}` }, state.toLowerCase()), error && h("p", { class: "hint bad clamp", title: error }, `${plural(attempts, "attempt")}: ${error}`)),
    h("td", { class: "number" }, lag.events === 0 ? "0" : `${lag.atLeast ? "≥ " : ""}${number(lag.events)}, ${duration(lag.millis)}`),
    h("td", { class: "number" }, parked === null ? "?" : number(parked)),
  );
}
