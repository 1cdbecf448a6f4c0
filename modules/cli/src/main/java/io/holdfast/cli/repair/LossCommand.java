// SPDX-License-Identifier: Apache-2.0
package io.holdfast.cli.repair;

import io.holdfast.cli.common.Confirmation;
import io.holdfast.cli.common.ExitCode;
import io.holdfast.cli.common.KeyspaceCommand;
import io.holdfast.cli.common.PassRunner;
import io.holdfast.cli.common.Plural;
import io.holdfast.cli.common.Printable;
import io.holdfast.cli.common.Reads;
import io.holdfast.cli.common.ScanOptions;
import io.holdfast.cli.common.WritingNode;
import io.holdfast.cli.copy.EventReads;
import io.holdfast.cli.keyspace.KeyspaceReader;
import io.holdfast.internal.cassandra.events.EventRow;
import io.holdfast.internal.cassandra.schema.DamageRecord.Entry;
import io.holdfast.internal.cassandra.schema.DamageRecord.Kind;
import io.holdfast.internal.errors.DamageException;
import io.holdfast.internal.errors.StorageException;
import io.holdfast.internal.fence.SettledStream;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The steps of both commands that end the refusal of streams that lack a write. */
abstract class LossCommand extends KeyspaceCommand {
  /**
   * The result, for other programs. The next append follows {@code version}.
   *
   * @param otherStreams they keep their parts of transactions whose events this stream has lost
   */
  record Accepted(String streamId, long version, List<String> otherStreams) {
    void print(PrintWriter out) {
      out.println(Printable.of(streamId) + " goes on after version " + version);
    }
  }

  @Option(
      names = "--save-to",
      paramLabel = "FOLDER",
      description =
          "Where the copies and remains of lost events are saved before they are deleted (default: the working directory).")
  private Path saveTo = Path.of(".");

  @Mixin ScanOptions scan = new ScanOptions();
  @Mixin private Confirmation confirmation = new Confirmation();
  private boolean leavesDamage;

  /** Reports damage that the command does not remove. */
  final void tellOfDamage(String text) {
    leavesDamage = true;
    tell(text);
  }

  final int exitCode() {
    return leavesDamage ? ExitCode.NEGATIVE : ExitCode.FINE;
  }

  /** The losses that nodes have recorded. Throws unless they can be accepted. */
  static List<Entry> readLosses(KeyspaceReader keyspace) {
    List<Entry> record = new Reads(keyspace).get(same -> keyspace.damage().read());
    if (record.stream().anyMatch(one -> one.kind() == Kind.GONE_BACK)) {
      throw new IllegalArgumentException(
          "Nothing was changed, since the store has gone back in time, and other streams may lack writes, too. Stop all nodes, and run `holdfast return-to-service`.");
    }
    return record.stream().filter(Entry::isLoss).toList();
  }

  /** Whether the nodes refuse all streams. */
  static boolean areWidespread(List<Entry> losses) {
    return losses.stream().anyMatch(one -> one.kind() == Kind.WIDESPREAD);
  }

  /** Asks the operator, and then lets the streams go on, in their order. */
  final List<Accepted> accept(
      KeyspaceReader keyspace, Set<String> streams, List<Entry> losses, String question) {
    confirmation.require(question, this::tell);
    try (WritingNode node =
        WritingNode.startForRepair(new Reads(keyspace, scan.maxRowsPerSecond()))) {
      List<Accepted> results = accept(node, streams, losses);
      streams.forEach(stream -> checkReadable(node, stream));
      return results;
    }
  }

  /** Only a loss at the end can be accepted, and a stream may also lack earlier events. */
  private void checkReadable(WritingNode node, String stream) {
    try {
      SettledStream settled = node.node().settled(stream);
      new EventReads(node.storage(), node.reads())
          .forEachPage(stream, settled.deletedTo() + 1, settled.sequenceNr(), _ -> node.maintain());
    } catch (StorageException e) {
      tellOfDamage(
          "Stream '%s' cannot be read: %s. See docs/operations/recovery.md, \"Damaged streams\""
              .formatted(stream, DamageException.in(e).orElseThrow(() -> e).getMessage()));
    }
  }

  private List<Accepted> accept(WritingNode node, Set<String> streams, List<Entry> losses) {
    Map<String, List<Entry>> recorded =
        losses.stream().collect(Collectors.groupingBy(Entry::subject));
    PassRunner runner = new PassRunner(node.reads(), scan.threads(), this::tell);
    streams.forEach(stream -> LossAcceptance.revoke(node, stream));
    StreamEntries logs = StreamEntries.read(node.reads(), runner, streams);
    Map<LossAcceptance, List<EventRow>> givenUp = new LinkedHashMap<>();
    for (String stream : streams) {
      LossAcceptance loss =
          new LossAcceptance(
              node, stream, recorded.getOrDefault(stream, List.of()), logs.of(stream));
      if (loss.hasLostItsEnd() || recorded.containsKey(stream)) {
        givenUp.put(loss, loss.givenUp());
      }
    }
    givenUp.forEach((loss, own) -> save(loss.id, own));
    List<EventRow> events = givenUp.values().stream().flatMap(List::stream).toList();
    RemainingParts parts = RemainingParts.find(node.reads(), runner, events);
    List<Accepted> results = new ArrayList<>();
    givenUp.forEach((loss, own) -> {
      List<String> others = parts.beside(loss.id, own);
      if (!others.isEmpty()) {
        tellOfDamage(
            "Stream '%s' has lost its part of a transaction. The other parts stay in '%s', so correct these streams"
                .formatted(loss.id, String.join("', '", others)));
      }
      results.add(new Accepted(loss.id, loss.apply(), others));
    });
    return results;
  }

  /** Each stream gets its own file, because {@code stream import --after} takes only one. */
  private void save(String stream, List<EventRow> events) {
    if (!events.isEmpty()) {
      tell(
          "Saved %s of stream '%s' in %s"
              .formatted(
                  Plural.of(events.size(), "lost event"),
                  stream,
                  SavedEvents.save(saveTo, "deleted-events-", events::forEach)));
    }
  }
}
