// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.entity;

import static java.util.Objects.requireNonNull;

import io.holdfast.eventstore.ExpectedVersion;
import io.holdfast.eventstore.ReadConsistency;
import io.holdfast.eventstore.protocol.AppendAll.Part;
import io.holdfast.eventstore.protocol.StreamChange;
import io.holdfast.eventstore.protocol.StreamCommand;
import io.holdfast.eventstore.protocol.StreamReply;
import io.holdfast.internal.async.Stages;
import io.holdfast.internal.attempt.AttemptReply;
import io.holdfast.internal.attempt.AttemptSender;
import io.holdfast.internal.attempt.Call;
import io.holdfast.internal.attempt.Ticket;
import io.holdfast.internal.cassandra.CassandraStorage;
import io.holdfast.internal.cassandra.SubjectKeyStorage;
import io.holdfast.internal.errors.StorageException;
import io.holdfast.internal.failover.Failover;
import io.holdfast.internal.failover.Readiness;
import io.holdfast.internal.failover.ReroutedException;
import io.holdfast.internal.failover.Route;
import io.holdfast.internal.fence.Decision;
import io.holdfast.internal.fitness.Agreement;
import io.holdfast.internal.fitness.Contact;
import io.holdfast.internal.fitness.Fitness;
import io.holdfast.internal.fitness.Fitness.Access;
import io.holdfast.internal.query.StoredStreams;
import io.holdfast.internal.query.StreamReader;
import io.holdfast.internal.serialization.SerializedSnapshot;
import io.holdfast.internal.serialization.SubjectKeyStore;
import io.holdfast.serialization.EventData;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.cluster.sharding.ShardCoordinator.ShardAllocationStrategy;
import org.jspecify.annotations.Nullable;

/**
 * The caller's access to streams in a cluster. Each stream has one actor, which Cluster Sharding
 * places on some node. Writes and queries for a stream's version go to that actor, through {@link
 * StreamRequests}. Events, snapshots and encryption keys are read directly from Cassandra. This is
 * the only class of its package that may use Cassandra, so the node's readiness checks are here,
 * too.
 *
 * <p>Each write method sends one attempt; the caller does the retrying. An attempt carries a {@link
 * Ticket}, a token that the stream can invalidate. If an attempt's outcome is uncertain, its ticket
 * is recorded in the {@link Call}. The retry then asks the stream to invalidate that ticket, so
 * that at most one attempt takes effect.
 */
public final class ShardedStreams implements Streams {
  /** A query divides the read timeout among this many attempts. */
  private static final int QUERY_ATTEMPTS = 3;

  private static final Duration BASE_PROBE_TIMEOUT = Duration.ofMillis(400);

  private final StreamHost host;
  private final Failover failover;
  private final StreamRequests requests;
  private final StreamAccess access;
  private final CassandraStorage storage;
  private final StreamReader reader;
  private final SubjectKeyStore subjectKeys;
  private final InstantSource machineClock;
  private final Duration attemptTimeout;
  private final Duration readTimeout;

  /**
   * @param machineClock gives the time at which event ids were generated, which nodes of earlier
   *     releases need. The store's own clock is unsuitable, because an application may freeze it
   */
  public ShardedStreams(StreamHost host, EventStoreSettings settings, InstantSource machineClock) {
    this.host = host;
    this.failover = host.failover();
    this.requests = host.requests();
    this.access = host.access();
    this.storage = CassandraStorage.of(host.system(), settings.store());
    this.reader = new StreamReader(host.system(), settings.store(), access::untilEnd);
    this.subjectKeys = new SubjectKeyStorage(host.system(), settings.store());
    this.machineClock = machineClock;
    this.attemptTimeout = settings.appendTryTimeout();
    this.readTimeout = settings.readTimeout();
  }

  @Override
  public CompletionStage<StreamReply.ToAppend> append(
      String streamId,
      List<EventData> events,
      ExpectedVersion expectedVersion,
      boolean freshIds,
      Call call) {
    OptionalLong idsMadeAt = nowIfFresh(freshIds);
    AttemptSender.UsableTickets usableTickets =
        PendingAppend.createsStream(events, expectedVersion)
            ? AttemptSender.UsableTickets.ANY_OR_FIRST // Saves the round trip for a ticket.
            : AttemptSender.UsableTickets.ANY;
    return requests.attempt(
        streamId,
        StreamReply.ToAppend.class,
        replyTo ->
            events.size() == 1
                ? new StreamCommand.Append(events.get(0), expectedVersion, idsMadeAt, replyTo)
                : new StreamCommand.AppendBatch(events, expectedVersion, idsMadeAt, replyTo),
        new StreamRequests.Write(
            call,
            events.size(),
            /* writes= */ !events.isEmpty(),
            usableTickets,
            /* onUncertain= */ ticket -> call.addUnanswered(streamId, ticket)),
        attemptTimeout);
  }

  private OptionalLong nowIfFresh(boolean freshIds) {
    return freshIds ? OptionalLong.of(machineClock.millis()) : OptionalLong.empty();
  }

  @Override
  public CompletionStage<Map<String, StreamReply.ToAppend>> appendAll(
      List<Part> parts, UUID transaction, boolean freshIds, Call call) {
    TransactionAccess transactionAccess = new TransactionAccess(nowIfFresh(freshIds), call);
    return awaitTables()
        .thenCompose(done ->
            new StreamTransaction(transactionAccess, parts, transaction, attemptTimeout).run())
        .thenCompose(transactionAccess::unlessRerouted);
  }

  /**
   * Waits while the node is still creating tables, and never fails. The call's timeout allows three
   * attempts, but a transaction needs only one, so it may wait here for the time of two.
   */
  private CompletionStage<Void> awaitTables() {
    Duration twoThirds = attemptTimeout.multipliedBy(2);
    return storage.unfinishedStart().isEmpty()
        ? CompletableFuture.completedFuture(null)
        : Stages.within(twoThirds, Stages.unwrapped(storage.connect()), timeout -> timeout)
            .handle((tables, failure) -> null);
  }

  /** A participant of a transaction that has prepared, and the route by which it was reached. */
  private record RoutedStream(String streamId, Route route) {}

  /**
   * Sends the requests of one two-phase commit, which {@link StreamTransaction} coordinates:
   * prepare each participating stream, store the decision, and tell the participants.
   */
  private final class TransactionAccess implements StreamTransaction.Access {
    private final OptionalLong idsMadeAt;
    private final Call call;
    private final long beganNanos = System.nanoTime();

    /**
     * By stream id. They are added to the call only at the commit; until then nothing takes effect.
     */
    private final Map<String, Ticket> tickets = new ConcurrentHashMap<>();

    /** The participants that have voted "prepared", and wait for the decision. */
    private final Map<ActorRef<StreamCommand>, RoutedStream> waiting = new ConcurrentHashMap<>();

    /** Set if a request to prepare has failed because its stream has moved. */
    private volatile @Nullable ReroutedException rerouted;

    /** Whether an earlier participant may be blocked by this transaction. A dry run blocks none. */
    private volatile boolean holdsStream;

    TransactionAccess(OptionalLong idsMadeAt, Call call) {
      this.call = call;
      this.idsMadeAt = idsMadeAt;
    }

    @Override
    public CompletionStage<StreamReply.ToPrepare> prepare(
        Part part, Optional<UUID> transaction, Duration timeout, @Nullable Runnable onReserved) {
      ActorRef<AttemptReply.Reserved> reservedTo =
          onReserved == null
              ? null
              : requests.listener(
                  part.streamId(),
                  host.system().ignoreRef(),
                  timeout,
                  AttemptReply.Reserved.class,
                  reserved -> onReserved.run());
      Duration probeTimeout = transaction.isPresent() ? probeTimeout() : null;
      holdsStream = transaction.isPresent(); // Later participants are asked while this one is held.
      RoutedStream target = new RoutedStream(part.streamId(), failover.routeOf(part.streamId()));
      CompletableFuture<StreamReply.ToPrepare> answer =
          requests.attempt(
              part.streamId(),
              StreamReply.ToPrepare.class,
              replyTo ->
                  new StreamCommand.Prepare(
                      part.events(), part.expectedVersion(), idsMadeAt, transaction, replyTo),
              new StreamRequests.Write(
                  call,
                  part.events().size(),
                  /* writes= */ false, // Only the commit changes the stream.
                  AttemptSender.UsableTickets.ANY,
                  /* onUncertain= */ ticket -> tickets.put(part.streamId(), ticket),
                  probeTimeout,
                  lateReply -> transaction.ifPresent(id -> release(id, lateReply)),
                  reservedTo),
              timeout);
      return answer.whenComplete((reply, failure) -> {
        if (reply instanceof StreamReply.Prepared prepared && prepared.stream() != null) {
          waiting.put(prepared.stream(), target); // A dry run's reply names no stream.
        } else if (failure != null && Stages.unwrap(failure) instanceof ReroutedException e) {
          rerouted = e;
        }
      });
    }

    /**
     * How long the next participant's shard may be unresponsive; null for no limit.
     *
     * <p>A prepared stream blocks the hand-off of its shard to another node, and the next
     * participant may be waiting for that very hand-off. The limit breaks this deadlock. It grows
     * with the time spent so far, to allow for a slow node.
     */
    private @Nullable Duration probeTimeout() {
      return holdsStream ? BASE_PROBE_TIMEOUT.plusNanos(System.nanoTime() - beganNanos) : null;
    }

    /**
     * Releases a stream whose "prepared" arrived after the coordinator had stopped waiting for it.
     */
    private void release(UUID transaction, Object reply) {
      if (reply instanceof StreamReply.Prepared prepared && prepared.stream() != null) {
        ActorRef<StreamCommand> stream = prepared.stream();
        ActorRef<StreamReply.ToAppend> nobody = host.system().ignoreRef();
        var _ =
            decide(transaction, /* commit= */ false)
                .thenApply(
                    committed -> new StreamCommand.EndTransaction(transaction, committed, nobody))
                .thenAccept(stream::tell);
      }
    }

    /**
     * If a stream refused because it has moved to another node, fails so that the caller retries.
     */
    CompletionStage<Map<String, StreamReply.ToAppend>> unlessRerouted(
        Map<String, StreamReply.ToAppend> replies) {
      ReroutedException failure = rerouted;
      return failure != null
              && replies.values().stream().anyMatch(StreamReply.Unavailable.class::isInstance)
          ? CompletableFuture.failedFuture(failure)
          : CompletableFuture.completedFuture(replies);
    }

    /**
     * Stores the decision. A commit becomes an abort if the caller has already timed out: it may
     * since have read a stream without the events, so they must not appear later. A timeout after
     * this check is harmless. All participants have stored their events by then, so a linearizable
     * read waits for the decision, or makes it.
     */
    @Override
    public CompletionStage<Boolean> decide(UUID transaction, boolean commit) {
      boolean commits = commit && !call.hasEnded();
      if (commits) {
        tickets.forEach(call::addUnanswered);
      }
      return fromStorage(
          storage
              .decide(transaction, commits ? Decision.COMMIT : Decision.ABORT)
              .thenApply(Decision.COMMIT::equals));
    }

    @Override
    public CompletionStage<StreamReply.ToAppend> tell(
        ActorRef<StreamCommand> stream, UUID transaction, boolean committed) {
      RoutedStream target = requireNonNull(waiting.get(stream));
      return requests.tell(
          target.streamId(),
          target.route(),
          stream,
          StreamReply.ToAppend.class,
          replyTo -> new StreamCommand.EndTransaction(transaction, committed, replyTo),
          attemptTimeout);
    }
  }

  @Override
  public CompletionStage<StreamReply.ToChange> change(
      String streamId, StreamChange change, ExpectedVersion expectedVersion, Call call) {
    return requests.attempt(
        streamId,
        StreamReply.ToChange.class,
        replyTo -> new StreamCommand.Change(change, expectedVersion, replyTo),
        // A change has no id. With an old ticket, its retry could take another call's change for
        // its own.
        new StreamRequests.Write(
            call,
            /* events= */ 0,
            /* writes= */ true,
            AttemptSender.UsableTickets.FRESH,
            /* onUncertain= */ ticket -> call.addUnanswered(streamId, ticket)),
        attemptTimeout);
  }

  @Override
  public CompletionStage<StreamReply.ToGetInfo> info(String streamId, ReadConsistency consistency) {
    return sizedInfo(streamId, consistency, readTimeout, /* onPreview= */ null)
        .thenApply(SizedQuery.Answer::reply);
  }

  /** Queries in flight are lost when a node stops, so they are retried. */
  @Override
  public CompletionStage<SizedQuery.Answer> sizedInfo(
      String streamId,
      ReadConsistency consistency,
      Duration timeLeft,
      @Nullable Consumer<SizedQuery.Answer> onPreview) {
    Duration share = readTimeout.dividedBy(QUERY_ATTEMPTS);
    long began = System.nanoTime();
    Duration timeout = timeLeft.compareTo(share) < 0 ? timeLeft : share;
    CompletableFuture<SizedQuery.Answer> answer =
        onPreview == null
            ? requests.query(streamId, consistency, timeout, /* previewTo= */ null)
            : queryWithPreview(streamId, consistency, timeout, onPreview);
    return answer.exceptionallyCompose(failure -> {
      Duration left = timeLeft.minusNanos(System.nanoTime() - began);
      return left.toMillis() > 0 && Stages.unwrap(failure) instanceof TimeoutException
          ? sizedInfo(streamId, consistency, left, /* onPreview= */ null)
          : CompletableFuture.failedFuture(failure);
    });
  }

  private CompletableFuture<SizedQuery.Answer> queryWithPreview(
      String streamId,
      ReadConsistency consistency,
      Duration timeout,
      Consumer<SizedQuery.Answer> onPreview) {
    ActorRef<SizedQuery.Answer> previewTo =
        requests.listener(
            streamId, host.system().ignoreRef(), timeout, SizedQuery.Answer.class, onPreview);
    return requests
        .query(streamId, consistency, timeout, previewTo)
        .whenComplete((answer, failure) -> {
          if (previewTo != null && (failure != null || !answer.isPreviewSettled())) {
            StreamRequests.dismiss(previewTo); // No preview may ever come.
          }
        });
  }

  /** Takes or releases the advisory lock. Returns the stream's version, or 0 without an answer. */
  @Override
  public CompletionStage<Long> lock(String streamId, long owner, boolean wanted, Duration timeout) {
    return requests
        .askOnce(
            streamId,
            replyTo -> {
              var query = new StreamCommand.GetInfo(ReadConsistency.OWNER, replyTo.narrow());
              return new AdvisoryLock.Request(query, owner, wanted);
            },
            timeout)
        .handle((reply, failure) -> reply instanceof StreamReply.Info info ? info.version() : 0L);
  }

  @Override
  public CallQueue calls() {
    return host.calls();
  }

  @Override
  public StoredStreams stored() {
    return reader;
  }

  @Override
  public CompletionStage<Optional<SerializedSnapshot>> readSnapshot(SerializedSnapshot.Key key) {
    return fromStorage(storage.with(tables -> tables.streamSnapshots().read(key)));
  }

  @Override
  public CompletionStage<Void> saveSnapshot(SerializedSnapshot snapshot) {
    return fromStorage(storage.with(tables -> tables.streamSnapshots().save(snapshot)));
  }

  @Override
  public SubjectKeyStore subjectKeys() {
    return subjectKeys;
  }

  @Override
  public <T> CompletionStage<T> blocking(Callable<T> call) {
    return access.untilEnd(Stages.call(host.blocking(), call));
  }

  /** Completes when requests need not wait for the cluster any more: they are sent, or refused. */
  @Override
  public CompletionStage<Void> reachable() {
    return access.isOpen() ? CompletableFuture.completedFuture(null) : access.whenOpenOrRefused();
  }

  @Override
  public CompletionStage<Void> ready() {
    if (access.isLeaving()) {
      return CompletableFuture.failedFuture(new IllegalStateException(access.reason()));
    } else if (storage.fitness().isShutOut()) {
      return CompletableFuture.failedFuture(
          new IllegalStateException(storage.fitness().refusal().orElse(null)));
    } else if (storage.fitness().refusal(Access.STREAM_WRITE, Fitness.ANY_STREAM).isPresent()) {
      return fromStorage(admitAnyStream()) // The problem may just have been resolved.
          .exceptionally(refusal -> {
            throw new IllegalStateException(Stages.unwrap(refusal).getMessage());
          })
          .thenCompose(ended -> ready());
    }
    return access
        .whenOpenOrRefused()
        .thenCompose(openOrRefused ->
            access.isOpen()
                ? fromStorage(
                    storage
                        .probe(readTimeout)
                        .thenCompose(time -> storage.agreement().toHost())
                        .thenCompose(agreed -> admitAnyStream()))
                : CompletableFuture.failedFuture(new TimeoutException(access.reason())));
  }

  @Override
  public CompletionStage<Long> era() {
    return storage.recentEra();
  }

  @Override
  public CompletionStage<Void> requireServed(Predicate<String> isSelected) {
    return fromStorage(
        storage
            .admitStream(Fitness.ANY_STREAM, /* isWrite= */ false) // Renews stale findings.
            .thenCompose(era ->
                Stages.oneByOne(
                    storage.fitness().refusedStreams().stream().filter(isSelected).toList(),
                    id -> storage.admitStream(id, /* isWrite= */ false))));
  }

  private CompletionStage<Void> admitAnyStream() {
    return storage.admitStream(Fitness.ANY_STREAM, /* isWrite= */ true).thenApply(era -> null);
  }

  @Override
  public Optional<StorageException> unfinishedStart() {
    return storage.unfinishedStart();
  }

  @Override
  public long schemaChanges() {
    return storage.schemaChanges();
  }

  static Agreement agreement(ActorSystem<?> system, EventStoreSettings settings) {
    return CassandraStorage.of(system, settings.store()).agreement();
  }

  static Contact contact(ActorSystem<?> system, EventStoreSettings settings) {
    return CassandraStorage.of(system, settings.store()).contact();
  }

  /** Completes if this node may host streams: it has passed its checks, and reaches Cassandra. */
  static CompletionStage<Void> mayHost(ActorSystem<?> system, EventStoreSettings settings) {
    CassandraStorage storage = CassandraStorage.of(system, settings.store());
    return storage
        .agreement()
        .toHost()
        .thenRun(() -> {
          storage.contact().probeIfIdle(() -> storage.probe(/* timeout= */ null));
          if (storage.contact().isLost()) {
            throw new StorageException(
                "Cassandra does not answer this node", StorageException.Effect.NONE);
          }
        });
  }

  /** Keeps shards away from the nodes that cannot use the keyspace. */
  static ShardAllocationStrategy allocation(ActorSystem<?> system, EventStoreSettings settings) {
    return Readiness.start(
        system.classicSystem(), settings.failover(), () -> mayHost(system, settings));
  }

  @Override
  public ActorSystem<?> system() {
    return host.system();
  }

  @Override
  public boolean hasEnded() {
    return access.hasEnded();
  }

  /** Keeps the application's callbacks off the driver's threads. Fails if the system ends. */
  private <T> CompletableFuture<T> fromStorage(CompletionStage<T> stage) {
    return access.untilEnd(Stages.on(host.executor(), stage).toCompletableFuture());
  }
}
