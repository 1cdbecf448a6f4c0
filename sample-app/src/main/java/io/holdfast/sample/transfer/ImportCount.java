// SPDX-License-Identifier: Apache-2.0
package io.holdfast.sample.transfer;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.holdfast.console.internal.http.ApiJson;
import io.holdfast.console.internal.http.Problem;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** The progress of an import. Thread-safe. */
final class ImportCount {
  private static final int SHOWN = 20;
  private static final int MAX_REASON = 1_000;
  private static final Duration PACE = Duration.ofSeconds(1);

  private final long startNanos = System.nanoTime();
  private final List<String> failures = new ArrayList<>();
  private long shownAtNanos = startNanos - PACE.toNanos();
  private long read;
  private long checked;
  private long appended;
  private long repeated;
  private long failed;

  /** Counts an entry of the log. */
  synchronized void read() {
    read++;
  }

  /** Sets the number of entries that were checked before the first append. */
  synchronized void checked(long entries) {
    checked = entries;
  }

  synchronized void appended(int count) {
    appended += count;
  }

  synchronized void repeated(int count) {
    repeated += count;
  }

  synchronized void failed() {
    failed++;
  }

  /** Reports why something is not imported. */
  synchronized void addReason(String reason) {
    if (failures.size() < SHOWN) {
      // It may have a text of the line.
      failures.add(reason.substring(0, Math.min(reason.length(), MAX_REASON)));
    }
  }

  /** Whether it is time to report the progress again. */
  synchronized boolean isDue() {
    long now = System.nanoTime();
    boolean isDue = now - shownAtNanos >= PACE.toNanos();
    if (isDue) {
      shownAtNanos = now;
    }
    return isDue;
  }

  synchronized ObjectNode progress() {
    return ApiJson.MAPPER
        .createObjectNode()
        .put("checked", checked)
        .put("read", read)
        .put("appended", appended)
        .put("repeated", repeated)
        .put("elapsedMillis", (System.nanoTime() - startNanos) / 1_000_000);
  }

  synchronized ObjectNode end(boolean dryRun) {
    ObjectNode json = ApiJson.MAPPER.createObjectNode().put("done", true).put("dryRun", dryRun);
    json.setAll(progress());
    json.put("failed", failed).put("skipped", read - appended - repeated - failed);
    ArrayNode reasons = json.putArray("failures");
    failures.forEach(reason -> reasons.add(Problem.encodable(reason)));
    return json;
  }
}
