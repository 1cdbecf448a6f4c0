// SPDX-License-Identifier: Apache-2.0
package io.holdfast.cli.restore;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.holdfast.cli.common.Plural;
import io.holdfast.cli.common.Printable;
import io.holdfast.cli.verify.Report;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The result of a return to service.
 *
 * @param cut empty if no time was given
 * @param savedTo the file with the events that this run has removed
 * @param subscriptions what a person must still do for each
 * @param verified the last verification
 */
record ReturnReport(
    String storeId,
    Optional<CutRecord> cut,
    long removedEvents,
    Optional<Path> savedTo,
    SortedMap<String, String> subscriptions,
    Report verified) {

  private SortedMap<String, String> losses() {
    return cut.map(CutRecord::losses).orElseGet(TreeMap::new);
  }

  boolean isWhole() {
    return losses().isEmpty() && !verified.hasDamage() && !verified.endedEarly();
  }

  ObjectNode toJson() {
    ObjectNode json = JsonNodeFactory.instance.objectNode();
    json.put("storeId", storeId);
    cut.ifPresent(it -> json.put("asOf", it.time().toString()));
    json.put("removedEvents", removedEvents);
    savedTo.ifPresent(file -> json.put("savedTo", file.toString()));
    losses().forEach(json.putObject("inexactStreams")::put);
    subscriptions.forEach(json.putObject("subscriptions")::put);
    json.set("verified", verified.toJson());
    return json;
  }

  void print(PrintWriter out) {
    verified.print(out);
    savedTo.ifPresent(
        file ->
            out.printf(
                "Removed %s, and saved them in %s%n",
                Plural.of(removedEvents, "later event"), file));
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
    subscriptions.forEach(
        (name, task) -> out.println(Printable.of("  Subscription '%s': %s".formatted(name, task))));
    out.println("  Reset any reader that keeps its own offset, and start the nodes.");
  }
}
