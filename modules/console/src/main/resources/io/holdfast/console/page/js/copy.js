// SPDX-License-Identifier: Apache-2.0
import { h, toast } from "./dom.js";

/** A button that copies what `text()` answers. */
export function copyButton(label, text, className) {
  const run = async () => {
    const content = text();
    try {
      await navigator.clipboard.writeText(content);
    } catch {
      copyBySelection(content);
    }
    toast("Copied.");
  };
  return h("button", { type: "button", class: className, onclick: run }, label);
}

/** The clipboard is there in secure contexts only, that is on localhost or with TLS. */
function copyBySelection(content) {
  const before = document.activeElement;
  const field = h("textarea", { class: "hidden" }, content);
  document.body.append(field);
  field.select();
  document.execCommand("copy");
  field.remove();
  before?.focus();
}
