// SPDX-License-Identifier: Apache-2.0
// Throughput and latency of every member, as this node has them from the others.

import { getFromEach } from "./api.js";
import { nodeClass, nodeName } from "./nodes.js";
import { plot } from "./plot.js";

const EVERY_MILLIS = 2000;

/** Plots with a line for each member; `look(members)` brings them up to date, if it is time to. */
export function memberPlots(signal) {
  const throughput = plot("Appends by node", "per second", {
    suffix: "/s",
    note: "Successful appends that each node received over HTTP, whichever node owns the stream. A batch or transaction counts once. Imports are included; commands to orders are not.",
  });
  const median = plot("Latency, p50", "ms", { suffix: " ms" });
  const latency = plot("Latency, p99", "ms", { suffix: " ms" });
  let next = 0;
  const all = [throughput, median, latency];
  signal.addEventListener("abort", () => all.forEach((one) => one.close()));

  async function look(members) {
    if (Date.now() < next) return;
    next = Infinity;
    // A node that does not answer has no line, and what is the matter with it stands elsewhere.
    const known = await getFromEach(members, "metrics", { signal });
    next = Date.now() + EVERY_MILLIS;
    const series = (key, when) =>
      known.map(({ address, points }) => ({
        name: nodeName(address),
        className: nodeClass(address),
        points: points.map((point) => [Date.parse(point.at), when(point) ? point[key] : null]),
      }));
    throughput.update(series("appendsPerSecond", () => true));
    // Where nothing was appended there is no latency.
    median.update(series("p50Millis", (point) => point.appendsPerSecond > 0));
    latency.update(series("p99Millis", (point) => point.appendsPerSecond > 0));
  }

  return { elements: all.map(({ element }) => element), look };
}
