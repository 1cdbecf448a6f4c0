// SPDX-License-Identifier: Apache-2.0
// An import or export outlives its view. Its card is kept until the reader has had a chance to see the result.

import { busy, failure, show, toast } from "./dom.js";

/**
 * Returns a function that takes the signal of a view, and returns the card for it. `build(run, discarded)` makes the card;
 * the signal `discarded` is aborted when it will not be shown again. `run(button, place, work)` runs a transfer, and shows its
 * error in `place`; `work()` resolves to a sentence on the outcome.
 */
export function transferCard(name, build) {
  let card = null;
  let discard;
  let isRunning = false;
  const warn = (event) => event.preventDefault();

  function setRunning(now) {
    isRunning = now;
    for (const button of card.querySelectorAll("[type=submit]")) button.disabled = now;
    if (now) addEventListener("beforeunload", warn);
    else removeEventListener("beforeunload", warn);
  }

  async function run(button, place, work) {
    setRunning(true);
    const outcome = await busy(button, work).catch((error) => {
      show(place, failure(error));
      return "Failed. The Import view has the reason.";
    });
    setRunning(false);
    if (!card.isConnected) toast(`${name}: ${outcome}`);
  }

  function leave() {
    if (isRunning) return toast(`${name}: Continues while this tab stays open.`);
    discard.abort();
    card = null;
  }

  return (signal) => {
    if (card === null) {
      discard = new AbortController();
      card = build(run, discard.signal);
    }
    signal.addEventListener("abort", leave);
    return card;
  };
}
