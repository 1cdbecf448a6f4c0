// SPDX-License-Identifier: Apache-2.0
package io.holdfast.cli.copy;

import io.holdfast.cli.common.Plural;
import io.holdfast.cli.common.Printable;
import java.io.PrintWriter;
import java.util.List;
import java.util.Locale;
import java.util.SortedMap;

/**
 * The result of a copy.
 *
 * @param from the keyspace of the originals
 * @param to the keyspace of the copies
 * @param streams how many streams are the same in both
 * @param events how many events were written, and not found in the target
 * @param snapshots how many snapshots of persistent actors were written
 * @param states how many durable states were written
 * @param toRebuild the subscriptions that store their own offsets, and so were not copied
 * @param problems why the target lacks a stream or something else, by its id
 */
record CopyReport(
    String from,
    String to,
    long streams,
    long events,
    long snapshots,
    long states,
    List<String> toRebuild,
    SortedMap<String, String> problems) {
  void print(PrintWriter out) {
    problems.forEach((id, problem) -> out.println(Printable.of(id + ": " + problem)));
    out.printf(
        "%s of '%s' %s the same in '%s'. %s, %s and %s were written.%n",
        Plural.of(streams, "stream"),
        from,
        streams == 1 ? "is" : "are",
        to,
        Plural.of(events, "event"),
        Plural.of(snapshots, "snapshot"),
        Plural.of(states, "durable state"));
    toRebuild.forEach(name ->
        out.printf(
            "Subscription '%s' stores its own offsets, which the copy refuses. Rebuild it there.%n",
            Printable.of(name)));
    if (!problems.isEmpty()) {
      out.printf(Locale.ROOT, "Not copied, or not as a whole: %,d%n", problems.size());
    }
  }
}
