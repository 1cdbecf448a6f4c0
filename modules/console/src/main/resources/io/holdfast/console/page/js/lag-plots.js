// SPDX-License-Identifier: Apache-2.0
import { get, subscriptionPath } from "./api.js";
import { plot } from "./plot.js";

const EVERY_MILLIS = 60_000;

/** Plots of how far each instance of a subscription was behind; `look(instances)` adds how it is now. */
export function lagPlots(name, signal) {
  const events = plot("Events behind", "events");
  const age = plot("Time behind", "s");
  const all = [events, age];
  let points = [];
  let instances = [];
  let next = 0;
  signal.addEventListener("abort", () => all.forEach((one) => one.close()));

  async function look(latest) {
    instances = latest;
    // A legend that came only with the history would move the parked events under the pointer.
    draw();
    if (Date.now() < next) return;
    next = Date.now() + EVERY_MILLIS;
    // Without an answer, the points from before remain.
    ({ points } = await get(`${subscriptionPath(name)}/lag`, { signal }).catch(() => ({ points })));
    draw();
  }

  function draw() {
    const now = { at: new Date().toISOString(), events: instances.map(({ lag }) => lag.events), millis: instances.map(({ lag }) => lag.millis) };
    const series = (valueOf) =>
      instances.map(({ instance }, at) => ({
        name: `instance ${instance}`,
        className: `node${(at % 6) + 1}`,
        // A node could not read the lag where there is none.
        points: [...points, now].map((point) => [Date.parse(point.at), point.events.length > at ? valueOf(point, at) : null]),
      }));
    events.update(series((point, at) => point.events[at]));
    age.update(series((point, at) => point.millis[at] / 1000));
  }
  return { elements: all.map(({ element }) => element), look };
}
