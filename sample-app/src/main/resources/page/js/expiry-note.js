// SPDX-License-Identifier: Apache-2.0
import { h, show } from "./dom.js";
import { duration, time } from "./format.js";

/** Says when an unpaid order expires, and counts down by the browser's clock for as long as the note is on the page. */
export function expiryNote(payBy) {
  const left = h("span", { role: "timer" });
  const element = h("p", { class: "note warn expiry" }, h("strong", {}, "Unpaid: "), "this order expires at ", time(payBy), left, ".");
  const timer = setInterval(() => (element.isConnected ? count() : clearInterval(timer)), 1000);
  count();

  function count() {
    const seconds = Math.ceil((Date.parse(payBy) - Date.now()) / 1000);
    show(left, seconds > 0 && `, in ${seconds < 60 ? `${seconds} s` : duration(seconds * 1000)}`);
  }

  return element;
}

/** Says when and why an order was cancelled, if that is among its `events`. */
export function cancelledNote(events) {
  const event = events.findLast(({ type }) => type === "OrderCancelled");
  return h("p", { class: "note bad expiry", role: "status" }, h("strong", {}, "Cancelled"), event && [" at ", time(event.timestamp), `: ${event.data.reason}`], ".");
}
