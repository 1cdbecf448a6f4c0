// SPDX-License-Identifier: Apache-2.0
import { getExactly, streamPath, withQuery } from "./api.js";
import { features } from "./features.js";
import { follow } from "./sse.js";

const POLL_MILLIS = 1000;

/** Follows a stream after a version, with the options of `follow`. The console has no endless responses, so there the page polls. */
export function followStream(id, version, options) {
  return features.storeApi ? follow(`${streamPath(id)}/events`, { ...options, lastId: String(version) }) : poll(id, version + 1, options);
}

async function poll(id, fromVersion, { signal, onEvent, onState }) {
  while (!signal.aborted) {
    try {
      const { events, continueFrom, currentVersion } = await getExactly(withQuery(streamPath(id), { fromVersion }), { signal });
      signal.throwIfAborted();
      onState("open");
      for (const event of events) onEvent(event);
      fromVersion = continueFrom ?? Math.max(fromVersion, currentVersion + 1);
      if (continueFrom !== null && events.length > 0) continue;
    } catch (error) {
      if (signal.aborted) return;
      if (error.isFinal) return onState("refused", error);
      onState("waiting");
    }
    await new Promise((resolve) => setTimeout(resolve, POLL_MILLIS));
  }
}
