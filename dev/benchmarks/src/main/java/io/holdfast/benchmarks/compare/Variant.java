// SPDX-License-Identifier: Apache-2.0
package io.holdfast.benchmarks.compare;

import io.holdfast.benchmarks.database.Contact;
import io.holdfast.benchmarks.harness.Worker;
import io.holdfast.benchmarks.subject.EntitySubject;
import io.holdfast.benchmarks.subject.EventStoreSubject;
import io.holdfast.benchmarks.subject.HoldfastNode;
import io.holdfast.benchmarks.subject.PeerNode;
import io.holdfast.benchmarks.subject.StrictSubject;
import io.holdfast.benchmarks.subject.Subject;
import java.time.Duration;
import java.util.Locale;
import java.util.stream.Stream;

/** The variants that can be compared. Each runs in its own process. */
enum Variant {
  /** Typed persistent actors on Holdfast's journal. */
  HOLDFAST,
  /** The same of another build, which {@code --baseline} names. */
  HOLDFAST_BASELINE,
  /** The same without the fence. */
  HOLDFAST_NO_FENCE,
  /** The same with {@code holdfast.journal.feed = off}. */
  HOLDFAST_NO_FEED,
  /** The same with neither. */
  HOLDFAST_NEITHER,
  /** Holdfast's event store: its Java API, over sharded streams on one node. */
  HOLDFAST_API,
  /** The same of another build, which {@code --baseline} names. */
  HOLDFAST_API_BASELINE,
  /** The same with streams that are sharded over three nodes. */
  HOLDFAST_API_3,
  /**
   * {@link #HOLDFAST_API} with stronger guarantees: an append expects that no event matches a
   * query, and events for two streams are stored in both or in none.
   */
  HOLDFAST_API_STRICT,
  /** Sharded entities that check expected versions, on Holdfast's journal. */
  HOLDFAST_ENTITY,
  /** Typed persistent actors on pekko-persistence-cassandra. */
  PEER,
  /** Sharded entities that check expected versions, on pekko-persistence-cassandra. */
  PEER_ENTITY;

  /** A variant as a worker. Other builds read its JSON, so the names must stay. */
  record Start(Variant variant, Contact cassandra, String keyspace) implements Worker<Subject> {
    @Override
    public Subject start() throws Exception {
      return variant.start(cassandra, keyspace);
    }
  }

  private static final String FENCE_OFF =
      "holdfast.journal.class = io.holdfast.journal.UnfencedJournal\n";
  private static final String FEED_OFF = "holdfast.journal.feed = off\n";

  /** The folder with the libraries of its class path, beside this program's jar. */
  String libraries() {
    return this == PEER || this == PEER_ENTITY ? "peer-lib" : "lib";
  }

  /** This variant, followed by that of another build if there can be one. */
  Stream<Variant> withBaseline() {
    return switch (this) {
      case HOLDFAST -> Stream.of(this, HOLDFAST_BASELINE);
      case HOLDFAST_API -> Stream.of(this, HOLDFAST_API_BASELINE);
      default -> Stream.of(this);
    };
  }

  /** The variant under the name that its own build has for it. */
  Variant inItsBuild() {
    return switch (this) {
      case HOLDFAST_BASELINE -> HOLDFAST;
      case HOLDFAST_API_BASELINE -> HOLDFAST_API;
      default -> this;
    };
  }

  /** Whether another build runs it. */
  boolean isBaseline() {
    return inItsBuild() != this;
  }

  /** The longest pause between the writes that it makes after a load has ended; zero for none. */
  Duration lateWritesPause() {
    return this == PEER || this == PEER_ENTITY
        ? Duration.ofSeconds(PeerNode.SCANNING_FLUSH_SECONDS)
        : Duration.ZERO;
  }

  /** Starts the variant in this JVM. */
  private Subject start(Contact cassandra, String keyspace) throws Exception {
    return switch (this) {
      case HOLDFAST, HOLDFAST_BASELINE -> HoldfastNode.actors(cassandra, keyspace, "");
      case HOLDFAST_NO_FENCE -> HoldfastNode.actors(cassandra, keyspace, FENCE_OFF);
      case HOLDFAST_NO_FEED -> HoldfastNode.actors(cassandra, keyspace, FEED_OFF);
      case HOLDFAST_NEITHER -> HoldfastNode.actors(cassandra, keyspace, FENCE_OFF + FEED_OFF);
      case HOLDFAST_API, HOLDFAST_API_BASELINE -> EventStoreSubject.start(cassandra, keyspace, 1);
      case HOLDFAST_API_3 -> EventStoreSubject.start(cassandra, keyspace, 3);
      case HOLDFAST_API_STRICT -> StrictSubject.start(cassandra, keyspace);
      case HOLDFAST_ENTITY ->
          new EntitySubject(
              HoldfastNode.start(cassandra, keyspace, EntitySubject.SETTINGS),
              "holdfast.snapshot-store",
              EntitySubject.SNAPSHOTS);
      case PEER -> PeerNode.actors(cassandra, keyspace);
      case PEER_ENTITY ->
          new EntitySubject(
              PeerNode.start(cassandra, keyspace, EntitySubject.SETTINGS),
              "pekko.persistence.cassandra.snapshot",
              EntitySubject.SNAPSHOTS);
    };
  }

  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }
}
