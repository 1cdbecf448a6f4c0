// SPDX-License-Identifier: Apache-2.0
package io.holdfast.journal;

import com.typesafe.config.Config;
import io.holdfast.internal.Clocks;
import io.holdfast.internal.Stages;
import io.holdfast.internal.StorageException;
import io.holdfast.internal.cassandra.CassandraStorage;
import io.holdfast.internal.cassandra.UnsettledStream;
import io.holdfast.internal.cassandra.events.EventPages;
import io.holdfast.internal.cassandra.events.EventRow;
import io.holdfast.internal.cassandra.table.PersistenceIds;
import io.holdfast.internal.fence.Adoption;
import io.holdfast.internal.fence.Writer;
import io.holdfast.internal.journal.ActorRecoveries;
import io.holdfast.internal.journal.CassandraWatch;
import io.holdfast.internal.journal.CurrentWriter;
import io.holdfast.internal.journal.CutOffClaims;
import io.holdfast.internal.journal.DowningCheck;
import io.holdfast.internal.journal.EventMapper;
import io.holdfast.internal.journal.EventReplay;
import io.holdfast.internal.journal.EventWrites;
import io.holdfast.internal.journal.EventWrites.EventRange;
import io.holdfast.internal.journal.JournalSettings;
import io.holdfast.internal.journal.MisconfiguredPlugin;
import io.holdfast.internal.journal.OwnDoubts;
import io.holdfast.internal.journal.OwnerRequest;
import io.holdfast.internal.journal.OwnerRequests;
import io.holdfast.internal.journal.ReplayBackpressure;
import io.holdfast.internal.journal.ReplayBackpressure.Replay;
import io.holdfast.internal.journal.ScalaFutures;
import io.holdfast.internal.journal.StateWrite;
import io.holdfast.internal.journal.Stopwatch;
import io.holdfast.internal.journal.StreamSweep;
import io.holdfast.internal.journal.WritePlan;
import io.holdfast.internal.journal.WriteRequests;
import io.holdfast.internal.journal.WriterEvents;
import io.holdfast.internal.journal.WriterLog;
import io.holdfast.internal.metrics.Measurements;
import io.holdfast.internal.metrics.TimedOperation;
import io.holdfast.internal.notifications.HintSender;
import io.holdfast.internal.pekko.ReplayRequest;
import io.holdfast.internal.pekko.WriteRequest;
import io.holdfast.internal.serialization.ErrorsAsExceptions;
import io.holdfast.internal.settings.Section;
import io.holdfast.internal.subscription.store.LogRetention;
import io.holdfast.internal.writerlog.LogRow;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.apache.pekko.actor.ActorIdentity;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.actor.Cancellable;
import org.apache.pekko.actor.NoSerializationVerificationNeeded;
import org.apache.pekko.japi.pf.ReceiveBuilder;
import org.apache.pekko.persistence.AtomicWrite;
import org.apache.pekko.persistence.PersistentRepr;
import org.apache.pekko.persistence.journal.japi.AsyncWriteJournal;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import scala.PartialFunction;
import scala.concurrent.Future;
import scala.runtime.BoxedUnit;

/**
 * The journal {@code holdfast.journal}. Public because Pekko creates it by name; configure it, do
 * not call it.
 *
 * <p>This class is only the actor: it converts Pekko's requests to batches and pages. The {@link
 * Writer} decides who may write, and the {@link CassandraStorage} stores the events. Requests of
 * different actors run concurrently. The writer keeps the requests of one actor in order, including
 * a recovery that overtakes a write of the actor's previous incarnation.
 */
public sealed class HoldfastJournal extends AsyncWriteJournal
    permits HoldfastJournal.WithOtherStorage {
  /** Lets tests and benchmarks in this package replace {@link #storage}. */
  abstract static non-sealed class WithOtherStorage extends HoldfastJournal {
    WithOtherStorage(Config config, String path) {
      super(config, path);
    }
  }

  private enum Maintain implements NoSerializationVerificationNeeded {
    INSTANCE
  }

  private static final Logger LOG = LoggerFactory.getLogger(HoldfastJournal.class);
  private static final Duration MAINTENANCE_INTERVAL = Duration.ofSeconds(5);

  /** Set if the settings are wrong; then the path is the only other field that is set. */
  private @Nullable MisconfiguredPlugin refusal;

  private final String path;

  private CassandraStorage storage;
  private JournalSettings settings;
  private EventMapper mapper;
  private Measurements measurements;
  private WriterLog writerLog;
  private BiConsumer<UUID, LogRow> hints;
  private Clocks clocks;
  private CassandraWatch watch;
  private LogRetention retention;
  private StreamSweep sweep;
  private CutOffClaims cutOffClaims;
  private ActorRecoveries recoveries;
  private EventReplay eventReplay;

  private Duration callTimeout;
  private WriteRequests requests;
  private EventWrites writes;
  private OwnerRequests ownerRequests;
  private final ReplayBackpressure replays = new ReplayBackpressure(self());

  private CurrentWriter writer;
  private @Nullable ReplayRequest recovery;
  private Cancellable maintenance = Cancellable.alreadyCancelled();

  /**
   * @param config the journal's section of the configuration
   * @param path the path of that section
   */
  @SuppressWarnings("NullAway.Init") // see refusal
  public HoldfastJournal(Config config, String path) {
    this.path = path;
    try {
      initialize(config);
    } catch (RuntimeException wrong) {
      refusal = new MisconfiguredPlugin(path, wrong);
    }
  }

  private void initialize(Config config) {
    ActorSystem system = context().system();
    Config root = system.settings().config();
    String store = Section.storeAround(root, path, config);
    this.storage = storage(system, store);
    Section section = Section.at(config, path);
    this.settings = JournalSettings.of(Section.of(root, store), section, storage.partitionSize());
    this.callTimeout = section.positiveTime("circuit-breaker.call-timeout");
    this.measurements = Measurements.get(context().system());
    this.clocks =
        Clocks.of(
            context()
                .system()
                .settings()
                .setup()
                .get(JournalSetup.class)
                .map(JournalSetup::clock)
                .orElse(InstantSource.system()));
    this.watch = new CassandraWatch(storage, clocks, measurements);
    this.retention = new LogRetention(storage, Section.of(root, store));
    this.mapper = new EventMapper(context().system(), clocks.wall());
    this.eventReplay = new EventReplay(mapper, measurements, context().system().dispatcher());
    this.writerLog = new WriterLog(clocks.nanoTime());
    this.hints = HintSender.start(context(), storage.keyspace());
    this.requests =
        new WriteRequests(section.section("circuit-breaker"), system.scheduler(), clocks);
    this.sweep = new StreamSweep(storage, clocks, this::newAdoption);
    OwnDoubts doubts = new OwnDoubts(clocks, this::newAdoption, settings.feed());
    this.writer = new CurrentWriter(this::newWriter, doubts, storage.shutdown(), measurements);
    this.cutOffClaims = new CutOffClaims(store, clocks, () -> newAdoption(owner -> true));
    this.recoveries = new ActorRecoveries(storage, writer);
    this.writes = new EventWrites(writer, measurements, writerLog);
    this.ownerRequests =
        new OwnerRequests(storage, settings, writer, writes, requests, measurements);
  }

  /** The storage of a store. */
  CassandraStorage storage(ActorSystem system, String store) {
    return new CassandraStorage(system, store);
  }

  private Adoption newAdoption(Predicate<UUID> from) {
    return new Adoption(storage, clocks, () -> newWriter(null), from);
  }

  private Writer<EventRow> newWriter(@Nullable Writer<EventRow> predecessor) {
    UUID id = CassandraStorage.newWriterId();
    return new Writer<>(
        id,
        storage,
        clocks,
        settings.writer(),
        new WriterEvents(id, measurements, writerLog, hints),
        predecessor);
  }

  @Override
  public void preStart() throws Exception {
    super.preStart();
    if (refusal != null) {
      return;
    }
    // If this fails, the first request reports the failure.
    storage.connect();
    DowningCheck.warnIfMissing(context().system());
    context().system().eventStream().subscribe(self(), UnsettledStream.class);
    maintenance =
        context()
            .system()
            .scheduler()
            .scheduleWithFixedDelay(
                MAINTENANCE_INTERVAL,
                MAINTENANCE_INTERVAL,
                self(),
                Maintain.INSTANCE,
                context().dispatcher(),
                self());
  }

  /**
   * Also called before a restart, when another instance replaces this one. The requests in progress
   * are still answered.
   */
  @Override
  public void postStop() throws Exception {
    if (refusal == null) {
      maintenance.cancel();
      sweep.close();
      writerLog.close();
      writer.stop(requests.close());
    }
    super.postStop();
  }

  @Override
  public PartialFunction<Object, BoxedUnit> receivePluginInternal() {
    return ReceiveBuilder.create()
        .match(OwnerRequest.class, request -> ownerRequests.execute(request))
        .match(StateWrite.class, write -> write.run(writer))
        .match(UnsettledStream.class, stream -> cutOffClaims.add(stream))
        .match(ActorIdentity.class, ReplayBackpressure::onIdentity)
        .matchEquals(Maintain.INSTANCE, ignored -> maintain())
        .build()
        .onMessage();
  }

  private void maintain() {
    requests.expire();
    writerLog.sumUp();
    watch.maintain();
    retention.maintain();
    cutOffClaims.maintain();
    if (settings.feed()) {
      sweep.maintain();
    }
    writer
        .maintain()
        .whenComplete(
            (done, failure) -> {
              if (failure != null) {
                LOG.debug("Maintenance of the writer has failed; it will try again", failure);
              }
            });
  }

  /**
   * Only for callers of the plugin's SPI. Requests of actors take another way, see {@link
   * #write(WriteRequest)}.
   */
  @Override
  public Future<Iterable<Optional<Exception>>> doAsyncWriteMessages(
      Iterable<AtomicWrite> messages) {
    List<AtomicWrite> all = new ArrayList<>();
    messages.forEach(all::add);
    return ScalaFutures.of(write(all, plan(all)));
  }

  private void write(WriteRequest request) {
    requests.execute(
        request,
        () -> {
          List<AtomicWrite> adapted;
          try {
            adapted = ErrorsAsExceptions.call(() -> request.adapted(this::preparePersistentBatch));
          } catch (Exception thrown) { // by an event adapter
            return reject(request, thrown);
          }
          return adapted.isEmpty()
              ? CompletableFuture.completedFuture(List.of())
              : write(adapted, plan(adapted));
        });
  }

  private CompletionStage<List<Optional<Exception>>> reject(
      WriteRequest request, Exception reason) {
    List<AtomicWrite> all = request.writes();
    return write(all, CompletableFuture.completedFuture(WritePlan.rejected(all, reason, settings)));
  }

  private CompletionStage<List<Optional<Exception>>> write(
      List<AtomicWrite> messages, CompletableFuture<WritePlan> plan) {
    AtomicWrite first = messages.get(0);
    AtomicWrite last = messages.get(messages.size() - 1);
    return writes
        .write(
            new EventRange(
                first.persistenceId(), first.lowestSequenceNr(), last.highestSequenceNr()),
            plan)
        .thenApply(WritePlan::rejections);
  }

  /**
   * Only a few serializers are asynchronous. Only their writes need a timer, which is expensive.
   */
  private CompletableFuture<WritePlan> plan(List<AtomicWrite> messages) {
    CompletableFuture<WritePlan> plan = WritePlan.of(messages, mapper, settings);
    return plan.isDone()
        ? plan
        : Stages.within(
            callTimeout,
            plan,
            late ->
                new StorageException(
                    "an event's serializer has not answered for %s s (circuit-breaker.call-timeout)"
                        .formatted(callTimeout.toSeconds()),
                    StorageException.Effect.NONE,
                    late));
  }

  @Override
  public void aroundReceive(PartialFunction<Object, BoxedUnit> receive, Object message) {
    if (refusal != null) {
      refusal.answer(message, sender(), self());
      return;
    }
    WriteRequest write = WriteRequest.of(message, self());
    if (write != null) {
      write(write);
      return;
    }
    ReplayRequest replay = ReplayRequest.of(message);
    if (replay != null) {
      recovery = replay;
    }
    super.aroundReceive(receive, message);
  }

  /**
   * Pekko calls this method while it receives a request to replay, and calls the replay afterwards.
   */
  @Override
  public Future<Long> doAsyncReadHighestSequenceNr(String persistenceId, long fromSequenceNr) {
    ReplayRequest request = recovery;
    return ScalaFutures.of(
        Stopwatch.start(measurements, TimedOperation.RECOVERY)
            .stopAfter(recoveries.recover(PersistenceIds.checked(persistenceId), fromSequenceNr))
            .thenApply(
                highest -> {
                  if (request != null && request.persistenceId().equals(persistenceId)) {
                    replays.expect(request, highest);
                  }
                  return highest;
                }));
  }

  @Override
  public Future<Void> doAsyncReplayMessages(
      String persistenceId,
      long fromSequenceNr,
      long toSequenceNr,
      long max,
      Consumer<PersistentRepr> replay) {
    Replay running = replays.begin(persistenceId);
    if (max <= 0) {
      return ScalaFutures.of(CompletableFuture.completedFuture(null));
    }
    Stopwatch stopwatch = Stopwatch.start(measurements, TimedOperation.REPLAY);
    return ScalaFutures.of(
        stopwatch.stopAfter(
            writer
                .use(w -> w.current(persistenceId))
                .thenCompose(
                    stream -> {
                      long from = Math.max(Math.max(1, fromSequenceNr), stream.deletedTo() + 1);
                      long to = Math.min(toSequenceNr, stream.highestSequenceNr());
                      return storage.readEvents(
                          persistenceId,
                          new EventPages.Range(from, to, max, settings.replayPageSize(), false),
                          EventPages.Use.byNode(settings.replayPatience()));
                    })
                .thenCompose(pages -> eventReplay.run(pages, max, replay, running))));
  }

  @Override
  public Future<Void> doAsyncDeleteMessagesTo(String persistenceId, long toSequenceNr) {
    return ScalaFutures.of(
        Stopwatch.start(measurements, TimedOperation.DELETION)
            .stopAfter(
                writer.change(
                    w -> w.deleteTo(PersistenceIds.checked(persistenceId), toSequenceNr))));
  }
}
