// SPDX-License-Identifier: Apache-2.0
// Names the store in the header and in confirmations, so that nobody takes production for staging.

import { get } from "./api.js";
import { h, show } from "./dom.js";

const RETRY_MILLIS = 3000;

let store = null;
let asked = 0;

const words = () => (store ? ["Keyspace ", h("strong", {}, store.keyspace), " on cluster ", h("strong", {}, store.cluster)] : "Keyspace and cluster unknown");

/** Updates each name on the page. It asks each time, because a forwarded port may lead to another store by now. */
export async function loadStoreName() {
  const request = ++asked;
  const answer = await get("/api/store").catch((error) => {
    if (error.status !== 401) setTimeout(() => request === asked && loadStoreName(), RETRY_MILLIS);
    return null;
  });
  if (request !== asked) return;
  store = answer;
  for (const element of document.querySelectorAll(".store")) show(element, words());
}

export function storeName() {
  loadStoreName();
  return h("p", { class: "store" }, words());
}
