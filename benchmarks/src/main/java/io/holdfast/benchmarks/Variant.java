// SPDX-License-Identifier: Apache-2.0
package io.holdfast.benchmarks;

import java.time.Duration;
import java.util.Locale;
import java.util.stream.Stream;

/** The variants that can be compared. Each runs in its own process. */
enum Variant {
  /** Typed persistent actors on Holdfast's journal. */
  HOLDFAST("lib", "#0969da"),
  /** The same of another build, which {@code --baseline} names. */
  HOLDFAST_BASELINE("lib", "#54aeff"),
  /** The same without the fence. */
  HOLDFAST_NO_FENCE("lib", "#54aeff"),
  /** The same with {@code holdfast.journal.feed = off}. */
  HOLDFAST_NO_FEED("lib", "#54aeff"),
  /** The same with neither. */
  HOLDFAST_NEITHER("lib", "#80ccff"),
  /** Holdfast's event store: its Java API, over sharded streams on one node. */
  HOLDFAST_API("lib", "#1b3a8a"),
  /** The same of another build, which {@code --baseline} names. */
  HOLDFAST_API_BASELINE("lib", "#4a5fc1"),
  /** The same with streams that are sharded over three nodes. */
  HOLDFAST_API_3("lib", "#4a5fc1"),
  /**
   * {@link #HOLDFAST_API} with stronger guarantees: an append expects that no event matches a
   * query, and events for two streams are stored in both or in none.
   */
  HOLDFAST_API_STRICT("lib", "#8250df"),
  /** Sharded entities that check expected versions, on Holdfast's journal. */
  HOLDFAST_ENTITY("lib", "#218bff"),
  /** Typed persistent actors on pekko-persistence-cassandra. */
  PEER("peer-lib", "#d4720b"),
  /** Sharded entities that check expected versions, on pekko-persistence-cassandra. */
  PEER_ENTITY("peer-lib", "#e69a4b"),
  /** Retired: Pekko's journal in memory. The name is still accepted. */
  MEMORY("lib", "#8c959f"),
  /** Retired: the bare driver. The name is still accepted. */
  BARE("lib", "#2da44e");

  private static final String FENCE_OFF =
      "holdfast.journal.class = io.holdfast.journal.UnfencedJournal\n";
  private static final String FEED_OFF = "holdfast.journal.feed = off\n";

  private final String libraries;
  private final String colour;

  Variant(String libraries, String colour) {
    this.libraries = libraries;
    this.colour = colour;
  }

  /** The colour of the bars of the variant with this {@link #toString} name, or of other bars. */
  static String colourOf(String name) {
    return Stream.of(values())
        .filter(variant -> variant.toString().equals(name))
        .findFirst()
        .orElse(HOLDFAST)
        .colour;
  }

  /** The folder with the libraries of its class path, beside this program's jar. */
  String libraries() {
    return libraries;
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
  Subject start(Contact cassandra, String keyspace) throws Exception {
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
      case MEMORY, BARE -> throw new IllegalStateException(this + " is in no case");
    };
  }

  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }
}
