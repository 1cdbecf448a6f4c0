// SPDX-License-Identifier: Apache-2.0
package io.holdfast.cli.restore;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.holdfast.cli.common.Plural;
import io.holdfast.cli.common.Printable;
import io.holdfast.cli.verify.Report;
import java.io.PrintWriter;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The result of a return to service.
 *
 * @param cut empty if no time was given
 * @param removed by this run, and by interrupted ones
 * @param subscriptions what a person must still do for each
 * @param overdueDeadlines by manager
 * @param hasSubjects whether any subject may have been erased
 * @param verified the last verification
 */
record ReturnReport(
    String storeId,
    Optional<CutRecord> cut,
    RemovedEvents removed,
    SubscriptionResets.Remaining subscriptions,
    SortedMap<String, Long> overdueDeadlines,
    boolean hasSubjects,
    Report verified) {

  private SortedMap<String, String> losses() {
    return cut.map(CutRecord::losses).orElseGet(TreeMap::new);
  }

  boolean isWhole() {
    return losses().isEmpty() && !verified.hasDamage() && !verified.endedEarly();
  }

  /** Whether only routine tasks remain. */
  boolean isDone() {
    return isWhole() && subscriptions.notReset().isEmpty();
  }

  ObjectNode toJson() {
    ObjectNode json = JsonNodeFactory.instance.objectNode();
    json.put("storeId", storeId);
    cut.ifPresent(it -> json.put("asOf", it.time().toString()));
    json.put("removedEvents", removed.count());
    removed.files().stream().findFirst().ifPresent(file -> json.put("savedTo", file));
    removed.files().forEach(json.putArray("savedFiles")::add);
    overdueDeadlines.forEach(json.putObject("overdueDeadlines")::put);
    losses().forEach(json.putObject("inexactStreams")::put);
    subscriptions.tasks().forEach(json.putObject("subscriptions")::put);
    json.set("verified", verified.toJson());
    return json;
  }

  void print(PrintWriter out) {
    verified.print(out);
    if (!removed.files().isEmpty()) {
      out.printf(
          "Removed %s, and saved them in %s%n",
          Plural.of(removed.count(), "later event"), String.join(", ", removed.files()));
    }
    if (!losses().isEmpty()) {
      CutRecord record = cut.orElseThrow();
      out.printf("These streams may not be as they were at %s:%n", record.time());
      losses().forEach((id, loss) -> out.println(Printable.of("  %s: %s".formatted(id, loss))));
      if (record.moreLosses() > 0) {
        out.printf("  and %s more, which the plan has listed%n", record.moreLosses());
      }
    }
    out.printf(
        "The store has the new id %s, so all earlier offsets are refused. This remains for you:%n",
        storeId);
    if (!isWhole()) {
      out.println("  Check the streams and findings above.");
    }
    if (cut.isEmpty()) {
      out.println(
          "  Check the last transactions before the loss: one may be in only some of its streams.");
    }
    subscriptions
        .tasks()
        .forEach((name, task) ->
            out.println(Printable.of("  Subscription '%s': %s".formatted(name, task))));
    overdueDeadlines.forEach((manager, count) ->
        out.println(
            Printable.of(
                "  Process manager '%s' has %s, which will fire at the start. Check what they would do."
                    .formatted(manager, Plural.of(count, "overdue deadline")))));
    if (!removed.files().isEmpty()) {
      out.println(
          "  To keep removed events, such as payments, store them with `holdfast stream import` before any node starts.");
    }
    if (hasSubjects) {
      out.println(
          "  Release the unique keys of the subjects that were erased since the backup: they are claimed again.");
    }
    out.println("  Reset any reader that keeps its own offset, and start the nodes.");
  }
}
