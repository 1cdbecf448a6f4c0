// SPDX-License-Identifier: Apache-2.0
package io.holdfast.cli.common;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.holdfast.cli.keyspace.KeyspaceReader;
import io.holdfast.internal.async.Clocks;
import io.holdfast.internal.cassandra.CassandraStorage;
import io.holdfast.internal.cassandra.SnapshotStorage;
import io.holdfast.internal.cassandra.events.EventRow;
import io.holdfast.internal.entity.EventStoreSettings;
import io.holdfast.internal.entity.StreamLimits;
import io.holdfast.internal.fence.SettledStream;
import io.holdfast.internal.fence.Writer;
import io.holdfast.internal.fence.WriterListener;
import io.holdfast.internal.fence.WriterSettings;
import io.holdfast.internal.writerlog.LogProof;
import io.holdfast.internal.writerlog.LogProof.PreviousOwner;
import io.holdfast.internal.writerlog.StoredBatch;
import io.holdfast.internal.writerlog.WriterList;
import io.holdfast.internal.writerlog.WriterLog;
import java.time.Duration;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/**
 * A {@link LocalNode} with a {@link Writer}, for commands that change streams exactly as nodes do.
 * The writer has a log of its own, and is on the list of writers once it has logged something.
 * Thread-safe.
 */
public final class WritingNode implements AutoCloseable {
  /** About as many requests as a change takes. */
  private static final int REQUESTS_PER_CHANGE = 10;

  /** The most events of a batch, unless the partitions are smaller. */
  private static final int MAX_BATCH_SIZE = 100;

  /** How many streams the writer remembers. More than are in use at a time. */
  private static final int STREAMS = 1_000;

  /** If Cassandra does not answer in this time, nodes will end the writer's log after some days. */
  private static final Duration LOG_END_TIMEOUT = Duration.ofMinutes(1);

  private final LocalNode node;
  private final Reads reads;
  private final CassandraStorage storage;
  private final SnapshotStorage snapshots;
  private final Writer<EventRow> writer;

  private WritingNode(
      LocalNode node, Reads reads, UUID writerId, WriterListener listener, boolean trustsSeals) {
    this.node = node;
    this.reads = reads;
    this.storage = node.storage();
    this.snapshots = node.snapshots();
    this.writer =
        new Writer<>(
            writerId,
            storage,
            Clocks.system(),
            new WriterSettings(
                /* maxOverlappingFenceReads= */ 2,
                /* maxOpenLogRows= */ reads.keyspace().hasFeed() ? 2 : 0,
                maxBatchSize(reads.keyspace()),
                STREAMS,
                trustsSeals,
                WriterLog.MIN_VOID_DELAY),
            listener);
  }

  public static WritingNode start(Reads reads) {
    return start(reads, CassandraStorage.newWriterId(), WriterListener.NONE);
  }

  /** Starts a node whose writer has the given id, a fresh time UUID. */
  public static WritingNode start(Reads reads, UUID writerId, WriterListener listener) {
    return new WritingNode(
        LocalNode.start(reads.keyspace()), reads, writerId, listener, /* trustsSeals= */ true);
  }

  /** Starts a node that makes only full claims: a damaged keyspace may contradict its seals. */
  public static WritingNode startForRepair(Reads reads) {
    return new WritingNode(
        LocalNode.start(reads.keyspace()),
        reads,
        CassandraStorage.newWriterId(),
        WriterListener.NONE,
        /* trustsSeals= */ false);
  }

  /** The writer's maximum number of sequence numbers per batch. */
  public static int maxBatchSize(KeyspaceReader keyspace) {
    return Math.min(MAX_BATCH_SIZE, keyspace.partitions().size());
  }

  /** The limits of appends, as the given configuration sets them for nodes. */
  public static StreamLimits limits(KeyspaceReader keyspace) {
    // The tool sends no events to nodes, so the size of their messages does not limit it.
    Config frames =
        ConfigFactory.parseString("pekko.remote.artery.advanced.maximum-frame-size = 1 GiB");
    return EventStoreSettings.of(frames.withFallback(keyspace.config()), keyspace.store()).limits();
  }

  /** The node without the writer. */
  public LocalNode node() {
    return node;
  }

  public Reads reads() {
    return reads;
  }

  public CassandraStorage storage() {
    return storage;
  }

  public SnapshotStorage snapshots() {
    return snapshots;
  }

  public Writer<EventRow> writer() {
    return writer;
  }

  public WriterList writers() {
    return new WriterList(storage);
  }

  /**
   * Sends a write or a read at the limited rate, and waits for its answer. A failed request is
   * retried, so it must be idempotent. {@link Reads#stop} does not cancel a request in flight.
   */
  public <T> T change(Supplier<CompletionStage<T>> request) {
    reads.count(REQUESTS_PER_CHANGE);
    return reads.get(keyspace -> request.get());
  }

  /**
   * Whether the feed has a stream's last batch. A command that failed or was killed may have stored
   * the batch without logging it. A takeover of the stream then logs it.
   */
  public boolean isLogged(String id, SettledStream found) {
    if (!reads.keyspace().hasFeed() || found.sequenceNr() == found.deletedTo()) {
      return true;
    }
    Optional<StoredBatch> last = Answers.get(storage.readBatch(id, found.sequenceNr()));
    return last.isEmpty()
        || Answers.get(
                new LogProof(storage)
                    .search(new PreviousOwner(last.get().writer(), found.deletedTo()), last))
            .unproved()
            .isEmpty();
  }

  /** Must be called every few seconds. Tells the readers of the log that the writer is alive. */
  public void maintain() {
    // If it fails, the next call tries again.
    writer.maintain().exceptionally(failure -> null);
  }

  /** Also ends the writer's log, if it has one. */
  @Override
  public void close() {
    try (node) {
      Answers.get(writer.end().thenCompose(ended -> writer.seal()), LOG_END_TIMEOUT);
    } finally {
      writer.close(); // retries nothing any more
    }
  }
}
