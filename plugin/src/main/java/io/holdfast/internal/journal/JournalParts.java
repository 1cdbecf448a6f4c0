// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.journal;

import io.holdfast.internal.async.Clocks;
import io.holdfast.internal.async.SharedThreads;
import io.holdfast.internal.cassandra.CassandraStorage;
import io.holdfast.internal.cassandra.events.EventRow;
import io.holdfast.internal.feed.logs.LogQueries;
import io.holdfast.internal.feed.summary.BackgroundSummaries;
import io.holdfast.internal.feed.summary.Summarizer;
import io.holdfast.internal.fence.Adoption;
import io.holdfast.internal.fence.Writer;
import io.holdfast.internal.fitness.SnapshotOrigins;
import io.holdfast.internal.metrics.Measurements;
import io.holdfast.internal.notifications.NotificationSender;
import io.holdfast.internal.settings.Section;
import io.holdfast.internal.subscriptionstore.LogRetention;
import io.holdfast.internal.writerlog.LogRow;
import java.time.Duration;
import java.util.UUID;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import org.apache.pekko.actor.ActorContext;
import org.apache.pekko.actor.ActorSystem;
import org.jspecify.annotations.Nullable;

/** The parts of one start of a journal, and the one place that builds and connects them. */
public record JournalParts(
    CurrentWriter writer,
    ActorWrites writes,
    ActorDeletions deletions,
    ActorRecoveries recoveries,
    OwnerRequests ownerRequests,
    Maintenance maintenance) {
  /** Builds the parts, or throws if a setting is wrong. */
  public static JournalParts of(
      ActorContext context,
      CassandraStorage storage,
      String store,
      Section journal,
      Clocks clocks) {
    ActorSystem system = context.system();
    Section sections = Section.of(system.settings().config(), store);
    JournalSettings settings = JournalSettings.of(sections, journal, storage.partitionSize());
    Duration callTimeout = journal.positiveTime("circuit-breaker.call-timeout");
    DeletionSettings keepDeleted = DeletionSettings.of(sections);
    Summarizer summarizer =
        new Summarizer(storage, LogQueries.of(storage), SharedThreads.workers());
    LogRetention retention = new LogRetention(storage, summarizer, sections);
    Measurements measurements = Measurements.get(system);
    EventMapper mapper = new EventMapper(system, clocks.wall());
    OperatorLog operatorLog = new OperatorLog(clocks.nanoTime());
    WriteRequests requests =
        new WriteRequests(journal.section("circuit-breaker"), system.scheduler(), clocks);

    Writers writers =
        new Writers(
            storage,
            clocks,
            settings,
            measurements,
            operatorLog,
            NotificationSender.start(context, storage.keyspace(), storage::setReadingNodes));
    FailedWriteAdoption adoption =
        new FailedWriteAdoption(clocks, writers::newAdoption, settings.feed());
    CurrentWriter writer =
        new CurrentWriter(writers::newWriter, adoption, storage.shutdown(), measurements);
    EventWrites writes =
        new EventWrites(writer, new Authorship(storage), measurements, operatorLog);
    int remembered = keepDeleted.time().isPresent() ? settings.writer().maxRememberedStreams() : 0;
    OwnDeletions ownDeletions = new OwnDeletions(/* maxStreams= */ remembered);
    ActorDeletions deletions =
        new ActorDeletions(
            storage, keepDeleted, settings.feed(), clocks, ownDeletions, writers::temporaryWriter);
    return new JournalParts(
        writer,
        new ActorWrites(
            writer, writes, deletions, requests, mapper, settings, callTimeout, measurements),
        deletions,
        new ActorRecoveries(
            storage,
            writer,
            settings,
            ownDeletions,
            new EventReplay(mapper, measurements, system.dispatcher()),
            new OutageBreaker(journal.section("circuit-breaker"), system.scheduler()),
            new SnapshotChecks(
                store,
                storage,
                RecoverySettings.of(sections),
                SnapshotOrigins.of(system),
                measurements),
            measurements),
        new OwnerRequests(storage, settings, writer, writes, requests, measurements),
        new Maintenance(
            storage,
            settings,
            writer,
            requests,
            operatorLog,
            new CassandraWatch(storage, clocks, measurements),
            retention,
            new BackgroundSummaries(storage, summarizer, clocks, sections),
            new DeletionExpiry(deletions, writer),
            new CutOffClaims(store, clocks, () -> writers.newAdoption(owner -> true)),
            new StreamSweep(storage, clocks, writers::newAdoption)));
  }

  /** Makes the writers of a journal. */
  private record Writers(
      CassandraStorage storage,
      Clocks clocks,
      JournalSettings settings,
      Measurements measurements,
      OperatorLog operatorLog,
      BiConsumer<UUID, LogRow> hints) {
    Adoption newAdoption(Predicate<UUID> mayClaimFrom) {
      return new Adoption(storage, clocks, this::temporaryWriter, mayClaimFrom);
    }

    private Writer<EventRow> temporaryWriter() {
      return newWriter(/* predecessor= */ null);
    }

    Writer<EventRow> newWriter(@Nullable Writer<EventRow> predecessor) {
      UUID id = CassandraStorage.newWriterId();
      return new Writer<>(
          id,
          storage,
          clocks,
          settings.writer(),
          new WriterEvents(id, measurements, operatorLog, hints),
          predecessor);
    }
  }
}
