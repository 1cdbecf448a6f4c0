// SPDX-License-Identifier: Apache-2.0
// Truncating, deleting, closing and limiting a stream. The dialog says first what will be lost.

import { post, streamPath } from "./api.js";
import { dialog } from "./dialog.js";
import { h, show, toast } from "./dom.js";
import { DAY_MILLIS, number, plural } from "./format.js";

const FOR_EVER = " No deleted event comes back.";

/** `version 3` or `versions 1 to 3`. */
export const versions = (from, to) => (from === to ? `version ${number(from)}` : `versions ${number(from)} to ${number(to)}`);

/** Asks what to change; `stream` is how it is now, as `/info` answers. `onChange()` is told when it may be different. */
export function changeDialog(stream, { onChange }) {
  const { streamId: id, version, firstVersion, closed, maxCount, maxAgeMillis } = stream;
  const kept = version - firstVersion + 1;
  const field = (name, properties) => h("input", { type: "number", name, step: "1", min: "1", oninput: showEffect, ...properties });
  const before = field("before", { min: firstVersion + 1, max: version, value: version, required: true });
  const count = field("count", { value: maxCount ?? "", placeholder: "no limit" });
  const days = field("days", { step: "any", min: "0.001", value: maxAgeMillis === null ? "" : maxAgeMillis / DAY_MILLIS, placeholder: "no limit" });
  const atVersion = { "If-Match": `"${version}"` };

  const changes = {
    limits: {
      name: "Limit how many events it keeps, or how long",
      fields: [label("Events to keep", count), label("Days to keep an event", days)],
      effect: limitsEffect,
      action: () => "Set the limits",
      path: "limits",
      body: () => ({ maxCount: count.value ? Number(count.value) : null, maxAgeMillis: days.value ? Math.round(days.value * DAY_MILLIS) : null }),
    },
    truncate: kept > 1 && {
      name: "Delete its first events",
      fields: [label("First version to keep", before)],
      effect: () => (before.validity.valid ? ` loses ${versions(firstVersion, before.value - 1)}.${FOR_EVER}` : ` has ${versions(firstVersion, version)}.`),
      action: () => (before.validity.valid ? `Delete ${plural(before.value - firstVersion, "event")}` : "Delete"),
      path: "truncate",
      body: () => ({ beforeVersion: Number(before.value) }),
    },
    delete: kept > 0 && {
      name: "Delete all its events",
      fields: [],
      effect: () => ` loses all its events, ${versions(firstVersion, version)}.${FOR_EVER}${closed ? "" : ` The stream can be written again, from version ${number(version + 1)} on.`}`,
      action: () => `Delete ${plural(kept, "event")}`,
      path: "delete",
      body: () => ({}),
      headers: atVersion,
    },
    close: !closed && {
      name: "Close it",
      fields: [],
      effect: () => ` takes no event any more. It can never be opened again.${kept > 0 ? ` Its ${plural(kept, "event")} can still be read.` : ""}`,
      action: () => "Close permanently",
      path: "close",
      body: () => ({}),
      headers: atVersion,
    },
  };
  const choice = h("select", { name: "change", onchange: showChosen }, Object.entries(changes).map(([value, change]) => change && h("option", { value }, change.name)));
  const fields = h("div", { class: "fields" });
  const effect = h("p", { role: "status" });
  const { element } = dialog({ title: "Change a stream", className: "danger", action: "Change", content: [label("Change", choice), fields, effect], submit });
  showChosen();

  function showChosen() {
    show(fields, changes[choice.value].fields);
    showEffect();
  }

  function showEffect() {
    const chosen = changes[choice.value];
    effect.className = `note ${choice.value === "limits" ? "warn" : "bad"}`;
    show(effect, h("strong", { class: "mono clamp", title: id }, id), chosen.effect());
    element.querySelector("[type=submit]").textContent = chosen.action();
  }

  function limitsEffect() {
    const lost = count.value ? kept - count.value : 0;
    const losses = [
      count.value && `all but its last ${plural(Number(count.value), "event")}${lost > 0 ? `, now ${versions(firstVersion, firstVersion + lost - 1)}` : ""}`,
      days.value && `each event ${plural(Number(days.value), "day")} after it was recorded`,
    ].filter(Boolean);
    return losses.length > 0 ? ` loses ${losses.join("; and ")}.${FOR_EVER}` : " keeps all its events from now on.";
  }

  async function submit() {
    const { path, body, headers } = changes[choice.value];
    try {
      await post(`${streamPath(id)}/${path}`, JSON.stringify(body()), { headers });
      toast("Done.");
    } finally {
      onChange();
    }
  }
}

function label(text, input) {
  return h("label", {}, h("span", {}, text), input);
}
