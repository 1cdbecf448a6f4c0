// SPDX-License-Identifier: Apache-2.0
import * as extension from "./extension.js";
// The server generates this file. `actions`: subscriptions may be changed. `storeApi`: it also serves appends, imports and live events.
import { features } from "./features.js";

/** The views in the menu, each with the key that follows "g". */
export const PLACES = [
  { key: "s", path: "streams", name: "Streams" },
  { key: "e", path: "search", name: "Search" },
  features.storeApi && { key: "l", path: "live", name: "Live" },
  { key: "u", path: "subscriptions", name: "Subscriptions" },
  { key: "p", path: "processes", name: "Processes" },
  features.storeApi && { key: "i", path: "transfer", name: "Import" },
  ...extension.places,
].filter(Boolean);
