// SPDX-License-Identifier: Apache-2.0
package io.holdfast.cli.store;

import io.holdfast.cli.common.Answers;
import io.holdfast.cli.common.WriterState;
import io.holdfast.cli.keyspace.EarlierBuilds;
import io.holdfast.internal.async.Stages;
import io.holdfast.internal.cassandra.log.WriterRow;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/**
 * Finds the reasons not to raise the schema version. A script asks right after it has ended the
 * last node of an earlier build, so this waits for the traces of such a node to disappear.
 *
 * <p>There are two kinds of traces: <em>processes</em>, which the table {@code nodes} lists as
 * nodes or cluster members, and <em>writers</em> with a recent heartbeat. {@code schema migrate}
 * raises the version only if no reason is found. The search polls until one of these holds:
 *
 * <ul>
 *   <li>A writer of an earlier build has a new heartbeat. It is alive, so waiting is of no use.
 *   <li>A process of an earlier build is still listed after {@link #REMOVAL}.
 *   <li>Neither a process nor a writer is left. Only then does the slow search for idle nodes
 *       outside the cluster run.
 * </ul>
 */
final class VersionObstacles {
  /** The time in which a cluster removes a member that has left, and its nodes record that. */
  private static final Duration REMOVAL = Duration.ofSeconds(5);

  private static final Duration PAUSE = Duration.ofMillis(500);

  private VersionObstacles() {}

  /** Blocks, and returns a sentence for each reason. */
  static List<String> find(EarlierBuilds builds, Consumer<String> tell) {
    long began = System.nanoTime();
    List<WriterRow> atStart = writing(builds);
    if (!atStart.isEmpty()) {
      tell.accept(
          "Checking whether writers of earlier builds still run. If one was killed, this takes three minutes.");
    }
    while (true) {
      List<WriterRow> writers = writing(builds);
      List<String> processes = List.copyOf(builds.processes());
      if (processes.isEmpty() && writers.isEmpty()) {
        // A client of Cassandra that has left neither trace may still be an idle node.
        return builds.idleOutsider().stream().toList();
      }
      // A killed writer counts as writing for three minutes. A changed row shows that one is alive.
      boolean hasHeartbeat = !atStart.containsAll(writers);
      boolean isStillListed = !processes.isEmpty() && System.nanoTime() - began > REMOVAL.toNanos();
      if (hasHeartbeat || isStillListed) {
        List<String> reasons = new ArrayList<>(processes);
        writers.forEach(writer -> reasons.add(describe(writer)));
        return reasons;
      }
      Answers.get(Stages.after(PAUSE));
    }
  }

  private static List<WriterRow> writing(EarlierBuilds builds) {
    return builds.writers().stream()
        .filter(writer -> WriterState.of(writer.entry(), Instant.now()) == WriterState.WRITING)
        .toList();
  }

  private static String describe(WriterRow writer) {
    return "writer %s at %s has an earlier build, and was running at %s"
        .formatted(writer.entry().number(), writer.address(), writer.entry().lastHeartbeat());
  }
}
