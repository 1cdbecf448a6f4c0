// SPDX-License-Identifier: Apache-2.0
package io.holdfast.cli.stream;

import io.holdfast.cli.common.Answers;
import io.holdfast.cli.common.LocalNode;
import io.holdfast.cli.common.Plural;
import io.holdfast.cli.copy.EventReads;
import io.holdfast.eventstore.protocol.StreamReply;
import io.holdfast.internal.async.Stages;
import io.holdfast.internal.cassandra.CassandraStorage;
import io.holdfast.internal.cassandra.events.EventRow;
import io.holdfast.internal.cassandra.events.EventRow.ActorEvent;
import io.holdfast.internal.cassandra.memory.ReadBudget.Use;
import io.holdfast.internal.entity.KeptEvents;
import io.holdfast.internal.errors.StorageException;
import io.holdfast.internal.feed.offset.StreamPlace;
import io.holdfast.internal.feed.start.StreamGroups;
import io.holdfast.internal.fence.SettledReads;
import io.holdfast.internal.fence.SettledStream;
import java.io.PrintWriter;
import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import org.apache.pekko.NotUsed;
import org.apache.pekko.stream.javadsl.Sink;
import org.apache.pekko.stream.javadsl.SinkQueueWithCancel;
import org.apache.pekko.stream.javadsl.Source;

/**
 * Reads many streams into an {@link ExportFolder}. Short streams are read in groups, as a rebuild
 * reads them, and others page by page. Each stream is read at its own moment. Not thread-safe.
 */
final class BulkExport {
  private static final int MAX_GROUP_SIZE = 100;
  private static final int GROUPS_IN_FLIGHT = 2;
  private static final Duration PROGRESS_INTERVAL = Duration.ofSeconds(5);

  /**
   * @param files those that an import accepts, which have the {@code events} of the {@code streams}
   * @param emptyStreams the streams that were chosen, but keep no events
   */
  record Result(
      int files, long streams, long events, long actors, long actorEvents, long emptyStreams) {
    void print(PrintWriter out) {
      out.printf(
          "Exported %s of %s to %s.%n",
          Plural.of(events, "event"), Plural.of(streams, "stream"), Plural.of(files, "file"));
      if (actors > 0) {
        out.printf(
            "Exported %s of %s to %s, which cannot be imported.%n",
            Plural.of(actorEvents, "event"),
            Plural.of(actors, "persistent actor"),
            ExportFolder.ACTORS_FILE);
      }
      if (emptyStreams > 0) {
        out.printf("%s no events.%n", Plural.of(emptyStreams, "stream has", "streams have"));
      }
    }
  }

  /** The {@code ends} are those of the streams that the scan has not read whole, by their ids. */
  private record Group(List<StreamGroups.Stream> streams, Map<String, SettledStream> ends) {}

  /** Counts the events of one kind, and their streams. */
  private static final class Tally {
    private long streams;
    private long events;
    private String lastId = "";

    void add(EventRow row) {
      streams += row.persistenceId().equals(lastId) ? 0 : 1;
      events++;
      lastId = row.persistenceId();
    }
  }

  private final LocalNode node;
  private final ExportFolder folder;
  private final Consumer<String> tell;
  private final Tally ofStreams = new Tally();
  private final Tally ofActors = new Tally();
  private long emptyStreams;
  private long progressDueNanos = System.nanoTime();

  BulkExport(LocalNode node, ExportFolder folder, Consumer<String> tell) {
    this.node = node;
    this.folder = folder;
    this.tell = tell;
  }

  void addWithPrefix(String prefix) {
    addAll(groups(prefix).read(StreamPlace.BEGINNING), id -> {});
  }

  /** Returns the ids that have no stream, and cannot have lost one. */
  Set<String> addListed(Set<String> ids) {
    Set<String> unknown = new LinkedHashSet<>(ids);
    addAll(groups(/* prefix= */ "").readListed(ids), unknown::remove);
    unknown.removeIf(id -> node.refusalOf(id).isPresent());
    return unknown;
  }

  Result result() {
    return new Result(
        folder.eventFiles(),
        ofStreams.streams,
        ofStreams.events,
        ofActors.streams,
        ofActors.events,
        emptyStreams);
  }

  private StreamGroups groups(String prefix) {
    CassandraStorage storage = node.storage();
    return new StreamGroups(
        storage,
        Answers.get(storage.connect()),
        Use.byNode(),
        id -> id.startsWith(prefix),
        MAX_GROUP_SIZE);
  }

  private void addAll(Source<List<StreamGroups.Stream>, NotUsed> groups, Consumer<String> found) {
    SinkQueueWithCancel<Group> queue =
        groups
            .keepAlive(PROGRESS_INTERVAL, List::of) // A scan that finds nothing must stop, too.
            .mapAsync(GROUPS_IN_FLIGHT, this::withEnds)
            .runWith(Sink.queue(), node.system());
    try {
      for (Optional<Group> group = Answers.get(queue.pull());
          group.isPresent();
          group = Answers.get(queue.pull())) {
        long rows = 0;
        for (StreamGroups.Stream stream : group.get().streams()) {
          found.accept(stream.persistenceId());
          add(stream, group.get().ends().getOrDefault(stream.persistenceId(), stream.settled()));
          rows += stream.events().size();
        }
        node.reads().count(rows);
        showProgress();
      }
    } finally {
      queue.cancel();
    }
  }

  /** Finding an end takes several requests in a row, so it is done ahead, for many streams. */
  private CompletionStage<Group> withEnds(List<StreamGroups.Stream> streams) {
    List<String> unfinished =
        streams.stream()
            .filter(stream -> !stream.settled().complete())
            .map(StreamGroups.Stream::persistenceId)
            .toList();
    return Stages.resultsByItem(unfinished, new SettledReads(node.storage())::read)
        .thenApply(ends -> new Group(streams, ends));
  }

  private void add(StreamGroups.Stream scanned, SettledStream end) {
    String id = scanned.persistenceId();
    SettledStream settled = end.complete() ? end : node.settled(id);
    if (!settled.complete()) {
      throw new StorageException(
          "Stream '%s' is being taken over. Try again, or let the application use it once."
              .formatted(id),
          StorageException.Effect.NONE);
    }
    StreamReply.Info info = StreamSummary.info(settled);
    long first = KeptEvents.firstVersion(info);
    long oldestMillis = KeptEvents.oldestMillis(info.metadata(), Instant.now());
    Consumer<List<EventRow>> addKept =
        rows -> {
          for (EventRow row : rows) {
            if (row.sequenceNr() >= first && row.timestampMillis() >= oldestMillis) {
              folder.add(row, info);
              (row.content() instanceof ActorEvent ? ofActors : ofStreams).add(row);
            }
          }
        };
    long eventsBefore = events();
    if (scanned.settled().complete()) {
      addKept.accept(scanned.events());
    } else {
      new EventReads(node.storage(), node.reads())
          .forEachPage(id, first, settled.sequenceNr(), addKept.andThen(page -> showProgress()));
    }
    emptyStreams += events() == eventsBefore ? 1 : 0;
  }

  long events() {
    return ofStreams.events + ofActors.events;
  }

  private void showProgress() {
    if (System.nanoTime() - progressDueNanos >= 0) {
      progressDueNanos = System.nanoTime() + PROGRESS_INTERVAL.toNanos();
      tell.accept(
          "Exporting: %s of %s so far."
              .formatted(
                  Plural.of(events(), "event"),
                  Plural.of(ofStreams.streams + ofActors.streams, "stream")));
    }
  }
}
