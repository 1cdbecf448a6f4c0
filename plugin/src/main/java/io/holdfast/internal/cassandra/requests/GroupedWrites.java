// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.cassandra.requests;

import com.datastax.oss.driver.api.core.cql.BoundStatement;
import com.datastax.oss.driver.api.core.metadata.Node;
import io.holdfast.internal.async.DeferredActions;
import io.holdfast.internal.async.Stages;
import io.holdfast.internal.cassandra.session.CassandraSettings;
import io.holdfast.internal.errors.StorageException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Combines the writes of different streams into one unlogged batch if their rows {@linkplain
 * RequestGroups have the same replicas}. This saves CPU time on both sides, because a request costs
 * more than a row.
 *
 * <p>Each write is in one partition, and Cassandra applies it completely or not at all. But it may
 * apply only some writes of a request, so an uncertain answer leaves the outcome of each unknown.
 * If a request was refused before it was applied, each of its writes is sent again alone, so that
 * no write is refused because of another one. Thread-safe.
 */
public final class GroupedWrites {
  /** Cassandra counts this for each cell's timestamp, time to live and deletion time. */
  private static final int CELL_BYTES = 20;

  /** The rows of one stream, all in one partition. */
  private record Write(
      List<BoundStatement> rows, Supplier<String> operation, CompletableFuture<Void> result) {}

  private final Requests requests;
  private final CassandraSettings settings;
  private final RequestGroups<Write> groups;
  private final DiskPace pace; // sizes the groups if Cassandra syncs each write to disk

  public GroupedWrites(Requests requests, CassandraSettings settings) {
    this.pace = new DiskPace(requests::waitsForDisk, System.nanoTime());
    this.requests = requests;
    this.settings = settings;
    this.groups = new RequestGroups<>(settings, this::maxWrites, this::send);
  }

  private int maxWrites() {
    return Math.min(settings.maxRequestPartitions(), pace.groupSize(System.nanoTime()));
  }

  /**
   * Writes rows of one partition together.
   *
   * @param operation describes the write in error messages, after "the request to"
   */
  public CompletionStage<Void> write(List<BoundStatement> rows, Supplier<String> operation) {
    Write write = new Write(rows, operation, new CompletableFuture<>());
    if (requests.waitsForDisk()) {
      pace.began(write.result); // The more writes are in flight, the larger groups may be.
    }
    Set<Node> replicas = requests.replicas(rows.get(0).getRoutingKey());
    if (replicas.isEmpty()) { // The driver does not know them.
      sendAlone(write);
    } else {
      int bytes = 0;
      for (BoundStatement row : rows) {
        bytes += sizeInBytes(row);
      }
      groups.add(replicas, write, bytes);
    }
    return write.result;
  }

  private void send(List<Write> writes, Runnable reportAnswered) {
    long sent = System.nanoTime();
    BiConsumer<@Nullable Object, @Nullable Throwable> onAnswer =
        (stored, failure) -> {
          if (failure == null) {
            pace.stored(writes.size(), sent, System.nanoTime());
          }
          reportAnswered.run();
        };
    if (writes.size() == 1) {
      sendAlone(writes.get(0)).whenComplete(onAnswer);
      return;
    }
    List<BoundStatement> rows = new ArrayList<>();
    writes.forEach(write -> rows.addAll(write.rows));
    requests
        .write(rows, /* partitions= */ true, () -> "write to %s streams".formatted(writes.size()))
        .whenComplete((stored, failure) -> {
          onAnswer.accept(stored, failure);
          // The writes' follow-up requests are deferred until all are finished, so that they
          // can be grouped, too.
          DeferredActions.runAfter(() -> writes.forEach(write -> finish(write, failure)));
        });
  }

  /** Completes a write, or sends it again alone if its group was refused. */
  private void finish(Write write, @Nullable Throwable failure) {
    if (failure != null && StorageException.hasNoEffect(failure)) {
      sendAlone(write);
    } else {
      Stages.complete(write.result, null, failure);
    }
  }

  private CompletionStage<Void> sendAlone(Write write) {
    requests
        .write(write.rows, /* partitions= */ false, write.operation)
        .whenComplete((stored, failure) -> Stages.complete(write.result, null, failure));
    return write.result;
  }

  /** An upper estimate of the row's size that Cassandra counts when it limits batches. */
  private static int sizeInBytes(BoundStatement row) {
    int size = 0;
    List<ByteBuffer> values = row.getValues();
    boolean isEvent = values.size() > 3; // A write to `streams` has at most three values.
    int firstCounted = isEvent ? 2 : 0; // The two values of an event's partition key do not count.
    for (int i = firstCounted; i < values.size(); i++) {
      ByteBuffer value = values.get(i);
      if (value != null && row.isSet(i)) {
        size += CELL_BYTES + value.remaining();
      }
    }
    return size;
  }
}
