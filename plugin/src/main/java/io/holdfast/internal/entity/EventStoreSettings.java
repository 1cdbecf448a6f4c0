// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.entity;

import com.typesafe.config.Config;
import io.holdfast.internal.failover.FailoverSettings;
import io.holdfast.internal.settings.BatchSettings;
import io.holdfast.internal.settings.ReadSettings;
import io.holdfast.internal.settings.Section;
import java.time.Duration;
import java.util.Comparator;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.ActorSystem;

/**
 * The section {@code event-store} of a store, parsed and checked once. {@code reference.conf}
 * explains its keys.
 *
 * @param store the path of the store's sections
 * @param journal the path of the journal's section
 * @param clusterTimeout how long requests wait after the start for a cluster and for nodes that
 *     host streams
 * @param recentIds how far back a stream knows the ids of its events
 * @param eventIndex what a stream remembers of its events for appends with conditions on them
 * @param maxWriteBytes the maximum size of the appends that share one write
 * @param keyCacheTime how long the key of a subject is used after it was read
 * @param journalTimeout how long the stream's actor waits for the journal; longer than all timeouts
 *     of the journal itself
 */
public record EventStoreSettings(
    String store,
    String journal,
    String entityType,
    String role,
    Duration clusterTimeout,
    int numberOfShards,
    Duration passivateAfter,
    NodeLimits node,
    int maxPendingAppends,
    int maxPendingBytes,
    StreamLimits limits,
    int maxWriteBytes,
    int maxReadEvents,
    ReadBytes readBytes,
    RecentIds.Window recentIds,
    EventIndex.Limits eventIndex,
    Duration appendTimeout,
    Duration readTimeout,
    Duration keyCacheTime,
    Duration journalTimeout,
    boolean failsOver) {
  /** Room in a message for paths, field names and the sharding envelope, which are not counted. */
  private static final int MESSAGE_OVERHEAD = 16 << 10;

  /**
   * The settings of the store {@code holdfast} of an actor system.
   *
   * @throws IllegalArgumentException if a value is out of range; the message names its path and the
   *     range
   */
  public static EventStoreSettings of(ActorSystem<?> system) {
    return of(system.settings().config());
  }

  /** The settings of the store {@code holdfast}. The root must include {@code reference.conf}. */
  public static EventStoreSettings of(Config root) {
    return of(root, Section.DEFAULT_STORE);
  }

  /** The settings of the store whose sections have this path. */
  public static EventStoreSettings of(Config root, String store) {
    return of(root, store, /* ofActors= */ false);
  }

  /** For a store that only reads actors' events: ids may be longer, and no batch is written. */
  public static EventStoreSettings ofActors(Config root, String store) {
    return of(root, store, /* ofActors= */ true);
  }

  private static EventStoreSettings of(Config root, String store, boolean ofActors) {
    Section section = Section.ofStore(root, store).section("event-store");
    String journalPath = journalPath(root, store, section);
    Section journal = Section.of(root, journalPath);
    int byteCap = ofActors ? Integer.MAX_VALUE : BatchSettings.maxBatchBytes(journal);
    return new EventStoreSettings(
        store,
        journalPath,
        entityType(section, store),
        section.text("role"),
        section.positiveTime("cluster-timeout"),
        section.integer("number-of-shards", 1, 10_000),
        section.time("passivate-after"),
        NodeLimits.of(section, store + ".event-store"),
        section.integer("max-pending-appends", 1, 1_000_000),
        section.bytes("max-pending-bytes", 1 << 10, 1 << 30),
        limits(root, store, section, journal, ofActors, byteCap),
        /* maxWriteBytes= */ section.bytes("max-batch-bytes", 1 << 10, byteCap),
        section.integer("max-read-events", 1, 1_000_000),
        ReadBytes.of(section, Section.of(root, store + ".cassandra")),
        recentIds(section),
        eventIndex(section),
        section.positiveTime("append-timeout"),
        section.positiveTime("read-timeout"),
        section.positiveTime("key-cache-time"),
        /* journalTimeout= */ journal.positiveTime("circuit-breaker.call-timeout").plusSeconds(5),
        section.flag("failover"));
  }

  private static String journalPath(Config root, String store, Section section) {
    String journalPath = Section.pluginOf(root, store, section.text("journal"));
    if (!root.hasPath(journalPath)) {
      throw section.refused(
          "journal", journalPath, "the section of a journal, as %s.journal is".formatted(store));
    }
    if (!Section.storeAround(root, journalPath).equals(store)) {
      throw section.refused(
          "journal",
          journalPath,
          "a journal of the same store, as %s.journal is: events would go to one keyspace and be read from another. To use another store, start one with EventStore.builder(system).config(…)"
              .formatted(store));
    }
    return journalPath;
  }

  /** Adds the store's path, so that two stores with copied sections do not share entities. */
  private static String entityType(Section section, String store) {
    String name = section.text("entity-type");
    if (name.isBlank()) {
      throw section.refused("entity-type", "'" + name + "'", "a name");
    }
    return store.equals(Section.DEFAULT_STORE) ? name : store + "-" + name;
  }

  /**
   * A warning if one try of an append ends before the wait for Cassandra does. An append's outcome
   * is then unknown while Cassandra cannot be reached at the start.
   */
  Optional<String> contradiction(Config root) {
    Section cassandra = Section.of(root, store + ".cassandra");
    Duration connectTimeout = cassandra.positiveTime("connect.timeout");
    return appendTryTimeout().compareTo(connectTimeout) >= 0
        ? Optional.empty()
        : Optional.of(
            "%s.event-store.append-timeout is %s, less than three times %s (%s): while Cassandra is not there at start, appends have an unknown outcome instead of being told so. Raise the former, or lower the latter"
                .formatted(
                    store, appendTimeout, cassandra.pathOf("connect.timeout"), connectTimeout));
  }

  /** The full path of the section. */
  public String section() {
    return store + ".event-store";
  }

  /** How long to wait for one answer to an append before the append is sent again. */
  Duration appendTryTimeout() {
    return appendTimeout.dividedBy(3);
  }

  /** A request to the journal may wait for its turn in a {@link CallQueue} for 2/3 of this time. */
  Duration turnTimeout() {
    return appendTimeout.compareTo(journalTimeout) < 0 ? appendTimeout : journalTimeout;
  }

  FailoverSettings failover() {
    return new FailoverSettings(
        failsOver,
        entityType,
        role,
        numberOfShards,
        passivateAfter,
        node.maxActiveStreams(),
        clusterTimeout,
        appendTryTimeout());
  }

  /** An append may be retried until its timeout, so its ids must still be known then. */
  private static RecentIds.Window recentIds(Section section) {
    return new RecentIds.Window(
        section.integer("deduplication-window", 1, 1_000_000),
        section.positiveTime("append-timeout").multipliedBy(2).toMillis());
  }

  private static EventIndex.Limits eventIndex(Section section) {
    return new EventIndex.Limits(
        section.integer("max-indexed-tags", 1, 10_000_000),
        section.integer("deduplication-window", 1, 1_000_000));
  }

  /** One of the settings that limit the number of events in a batch. */
  private record BatchBound(int events, String setting) {
    static BatchBound of(Section section, String key) {
      return new BatchBound(section.integer(key, 1, Integer.MAX_VALUE), section.pathOf(key));
    }
  }

  private static BatchBound lowestBatchBound(Section section, Section journal, Section cassandra) {
    return Stream.of(
            BatchBound.of(section, "max-batch-events"),
            new BatchBound(BatchSettings.maxBatchSize(journal), journal.pathOf("max-batch-size")),
            BatchBound.of(cassandra, "partition-size"))
        .min(Comparator.comparingInt(BatchBound::events))
        .orElseThrow();
  }

  /** The configured limits, lowered so that a batch fits the journal, a partition and a message. */
  private static StreamLimits limits(
      Config root, String store, Section section, Section journal, boolean ofActors, int byteCap) {
    BatchBound batch = lowestBatchBound(section, journal, Section.of(root, store + ".cassandra"));
    int maxIdLength = section.integer("max-id-length", 1, 10_000);
    int maxEventBytes = section.bytes("max-event-bytes", 1 << 10, byteCap);
    int maxBatchBytes = section.bytes("max-batch-bytes", 1 << 10, byteCap);
    String sizeSetting = section.pathOf("max-event-bytes") + " and max-batch-bytes"; // for errors
    Section artery = Section.of(root, "pekko.remote.artery.advanced");
    int messageRoom = artery.bytes("maximum-frame-size", 1, Integer.MAX_VALUE) - MESSAGE_OVERHEAD;
    if (messageRoom < Math.max(maxEventBytes, maxBatchBytes)) {
      sizeSetting = artery.pathOf("maximum-frame-size") + ", which bounds messages between nodes";
    }
    return new StreamLimits(
        store + ".event-store",
        ofActors ? 32 << 10 : maxIdLength, // The journal's limit for ids.
        Math.min(maxEventBytes, messageRoom),
        Math.min(maxBatchBytes, messageRoom),
        batch.events(),
        batch.setting(),
        sizeSetting);
  }

  /**
   * The most bytes of events in an event store's reads, from both settings {@code max-read-bytes}.
   *
   * @param page for a page that a stream's actor reads
   * @param largestPage for a page of {@code readStream}; at least {@code page}
   * @param result for all pages that one {@code readStream} joins; at least {@code largestPage}
   */
  public record ReadBytes(long page, long largestPage, long result) {
    public static final long AUTO_PAGE = 8 << 20;

    static ReadBytes of(Section eventStore, Section cassandra) {
      // Events count twice, as bytes and as objects. So a result takes up to the whole budget.
      long result = ReadSettings.maxReadBytes(cassandra) / 2;
      if (!eventStore.text("max-read-bytes").equals("auto")) {
        int bytes = eventStore.bytes("max-read-bytes", 1 << 10, 1 << 30);
        return new ReadBytes(bytes, bytes, Math.max(bytes, result));
      }
      return new ReadBytes(AUTO_PAGE, Math.max(AUTO_PAGE, result / 2), Math.max(AUTO_PAGE, result));
    }
  }
}
