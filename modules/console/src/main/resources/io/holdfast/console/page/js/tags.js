// SPDX-License-Identifier: Apache-2.0
import { h } from "./dom.js";

/** A field for the text that `parseTags` reads. */
export function tagsInput(properties) {
  const title = "Separate tags with commas. Put a tag in double quotes if it contains a comma.";
  return h("input", { name: "tags", title, spellcheck: "false", autocapitalize: "off", ...properties });
}

/** The different tags in a list such as `room:12, "Lovelace, Ada"`. */
export function parseTags(text) {
  const tags = Array.from(text.matchAll(/\s*"(.*?)"\s*(?=,|$)|[^,]+/g), ([plain, quoted]) => quoted ?? plain.trim());
  return [...new Set(tags)].filter(Boolean);
}
