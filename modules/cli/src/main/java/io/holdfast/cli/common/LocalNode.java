// SPDX-License-Identifier: Apache-2.0
package io.holdfast.cli.common;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.holdfast.cli.keyspace.KeyspaceReader;
import io.holdfast.internal.async.Clocks;
import io.holdfast.internal.cassandra.CassandraStorage;
import io.holdfast.internal.cassandra.DurableStateStorage;
import io.holdfast.internal.cassandra.LockHolder;
import io.holdfast.internal.cassandra.ReadOnlyUse;
import io.holdfast.internal.cassandra.SnapshotStorage;
import io.holdfast.internal.cassandra.SubjectKeyStorage;
import io.holdfast.internal.errors.StorageException;
import io.holdfast.internal.fence.SettledReads;
import io.holdfast.internal.fence.SettledStream;
import io.holdfast.internal.fitness.Fitness;
import io.holdfast.internal.query.QuerySettings;
import io.holdfast.internal.query.SettledEvents;
import io.holdfast.internal.query.StreamReader;
import io.holdfast.internal.query.ToolSystems;
import io.holdfast.internal.serialization.SubjectKeyStore;
import io.holdfast.internal.settings.Section;
import io.holdfast.internal.subscription.operations.SubscriptionOperations;
import io.holdfast.internal.subscriptionstore.CassandraSubscriptions;
import io.holdfast.internal.subscriptionstore.SubscriptionStore;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.actor.setup.Setup;

/**
 * An actor system with the parts of a node that read settled events and change subscriptions, for
 * commands that must do this exactly as nodes do. It belongs to no cluster and has no journal. So
 * it owns no stream and is on no list of writers, unless a command makes a writer on its {@link
 * #storage}. Only {@link #setUp} creates tables.
 */
public final class LocalNode implements AutoCloseable {
  /** How often to look at a stream that is being taken over. */
  private static final int ATTEMPTS = 3;

  /** How long a read waits while other reads hold all the memory for reads. */
  private static final Duration READ_MEMORY_TIMEOUT = Duration.ofMinutes(1);

  private final ActorSystem system;
  private final Reads reads;
  private final String store;

  private LocalNode(ActorSystem system, Reads reads) {
    this.system = system;
    this.reads = reads;
    this.store = reads.keyspace().store();
  }

  /**
   * Starts the actor system, with a session of its own.
   *
   * @throws IllegalArgumentException if no node was started on the keyspace yet. The first one
   *     stores settings for all others
   */
  public static LocalNode start(KeyspaceReader keyspace) {
    return start(keyspace, keyspace.config());
  }

  /** Like {@link #start(KeyspaceReader)}, for a command that only reads: any Cassandra will do. */
  public static LocalNode startToRead(KeyspaceReader keyspace) {
    var unchecked = Map.of(keyspace.store() + ".cassandra.require-commitlog-sync", "off");
    return start(keyspace, ConfigFactory.parseMap(unchecked).withFallback(keyspace.config()));
  }

  private static LocalNode start(KeyspaceReader keyspace, Config config) {
    Optional<UUID> lock = keyspace.usableLock();
    if (!keyspace.isInUse()) {
      throw new IllegalArgumentException(
          "Keyspace '%s' is not in use yet: start a node of this version first."
              .formatted(keyspace.keyspace()));
    }
    Config withoutCreation =
        ConfigFactory.parseMap(Map.of(keyspace.store() + ".cassandra.schema.create", "off"));
    return new LocalNode(
        startSystem(withoutCreation.withFallback(config), lock), new Reads(keyspace));
  }

  /** Starts one whose connection writes nothing, not even its row in {@code nodes}. */
  public static LocalNode startReadOnly(KeyspaceReader keyspace) {
    return new LocalNode(
        startSystem(keyspace.config(), keyspace.usableLock(), new ReadOnlyUse()),
        new Reads(keyspace));
  }

  /** Creates the keyspace and its tables, and stores its settings, as the first node does. */
  public static void setUp(Config config, String store) {
    ActorSystem system = startSystem(config, Optional.empty());
    try {
      Answers.get(CassandraStorage.of(system, store).connect());
    } finally {
      stop(system);
    }
  }

  /** Starts an actor system, which may use a keyspace whose lock has this generation. */
  public static ActorSystem startSystem(Config given, Optional<UUID> lock, Setup... uses) {
    List<Setup> all = new ArrayList<>(List.of(uses));
    lock.map(LockHolder::new).ifPresent(all::add);
    return ToolSystems.start(given, all);
  }

  /** Waits, so that the next command does not take this node for a running one. */
  private static void stop(ActorSystem system) {
    system.terminate();
    Answers.get(system.getWhenTerminated());
  }

  public ActorSystem system() {
    return system;
  }

  public CassandraStorage storage() {
    return CassandraStorage.of(system, store);
  }

  /** The snapshots of persistent actors, as nodes use them. */
  public SnapshotStorage snapshots() {
    return new SnapshotStorage(system, store, READ_MEMORY_TIMEOUT);
  }

  public DurableStateStorage states() {
    return new DurableStateStorage(system, store);
  }

  public SubjectKeyStore subjectKeys() {
    return new SubjectKeyStorage(system, store);
  }

  /** Reads the keyspace directly. */
  public Reads reads() {
    return reads;
  }

  /**
   * How far a stream is settled. If it is being taken over, the answer is still incomplete after a
   * few seconds. A suspected loss fails as damage, so that no copy silently lacks a batch.
   */
  public SettledStream settled(String streamId) {
    return settledPart(streamId).requireNoSuspectedLoss();
  }

  /** Like {@link #settled}, but ends before a suspected loss. */
  public SettledStream settledPart(String streamId) {
    SettledReads settledReads = new SettledReads(storage());
    SettledStream stream = Answers.get(settledReads.read(streamId));
    for (int i = 1; i < ATTEMPTS && !stream.complete(); i++) {
      reads.waitAMoment();
      stream = Answers.get(settledReads.read(streamId));
    }
    return stream;
  }

  /**
   * Why nodes refuse a stream, such as a recorded loss of its last events; empty if they serve it.
   * Reads of its rows succeed all the same.
   */
  public Optional<StorageException> refusalOf(String streamId) {
    return fitness().refusal(Fitness.Access.STREAM_READ, streamId);
  }

  /** The start of the connection reads the recorded losses. */
  private Fitness fitness() {
    Answers.get(storage().connect());
    return storage().fitness();
  }

  /** Why nodes refuse one of the selected streams. A scan would miss those without a row. */
  public Optional<StorageException> refusalAmong(Predicate<String> isSelected) {
    return refusalOf(
        fitness().refusedStreams().stream()
            .filter(isSelected)
            .findFirst()
            .orElse(Fitness.ANY_STREAM));
  }

  /** The settled events of single streams. */
  public SettledEvents events() {
    return new SettledEvents(
        system,
        storage(),
        QuerySettings.of(Section.ofStore(system.settings().config(), store)),
        Clocks.system());
  }

  /** The events of all streams and persistent actors. */
  public StreamReader feed() {
    return StreamReader.ofAll(system, store, CompletableFuture::toCompletableFuture);
  }

  public SubscriptionOperations operations() {
    return SubscriptionOperations.of(system, store);
  }

  public SubscriptionStore subscriptions() {
    return new CassandraSubscriptions(system, store);
  }

  @Override
  public void close() {
    stop(system);
  }
}
