// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.journal;

import static java.util.concurrent.CompletableFuture.completedFuture;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.holdfast.internal.async.Clocks;
import io.holdfast.internal.async.Clocks.Moment;
import io.holdfast.internal.fence.Adoption;
import io.holdfast.internal.fence.StreamInDoubt;
import io.holdfast.internal.fence.Writer;
import io.holdfast.internal.writerlog.SuspectedWriters;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Brings a batch into the feed that is stored although its write has failed here. Thread-safe.
 *
 * <ol>
 *   <li>The write of events 5–7 times out, but Cassandra stores them. The feed does not get them,
 *       and the writer lists the stream as a {@link StreamInDoubt}.
 *   <li>Usually the actor recovers soon. That claims the stream, which logs or clears the batch.
 *   <li>If the doubt lasts for {@link SuspectedWriters#TIMEOUT}, or the writer ends, this class has
 *       an {@link Adoption} make the claim.
 * </ol>
 */
public final class FailedWriteAdoption {
  private final Clocks clocks;
  private final Function<Predicate<UUID>, Adoption> adoptionFromWriters;
  private final boolean hasFeed;

  @GuardedBy("this")
  private final Map<StreamInDoubt, Moment> firstSeen = new HashMap<>();

  /** The writer keeps a stream in doubt until it recovers it, also after an adoption. */
  @GuardedBy("this")
  private final Set<StreamInDoubt> adopted = new HashSet<>();

  @GuardedBy("this")
  private boolean isAdopting;

  /** Without the feed, writers keep no logs, and nothing is adopted. */
  public FailedWriteAdoption(
      Clocks clocks, Function<Predicate<UUID>, Adoption> adoptionFromWriters, boolean hasFeed) {
    this.clocks = clocks;
    this.adoptionFromWriters = adoptionFromWriters;
    this.hasFeed = hasFeed;
  }

  /** Must be called every few seconds, with the current writer. */
  synchronized CompletionStage<Void> maintain(Writer<?> writer) {
    if (isAdopting) {
      return completedFuture(null);
    }
    Set<StreamInDoubt> doubts = writer.doubts();
    firstSeen.keySet().retainAll(doubts);
    adopted.retainAll(doubts);
    Moment now = clocks.now();
    List<StreamInDoubt> due = new ArrayList<>();
    for (StreamInDoubt doubt : doubts) {
      if (adopted.contains(doubt)) {
        continue;
      }
      Moment since = firstSeen.computeIfAbsent(doubt, unseen -> now);
      if (clocks.remaining(SuspectedWriters.TIMEOUT, since).isZero()) {
        due.add(doubt);
      }
    }
    isAdopting = true;
    return adopt(writer, due.stream().map(StreamInDoubt::persistenceId).toList())
        .whenComplete((done, failure) -> afterAdoption(due, failure));
  }

  private synchronized void afterAdoption(List<StreamInDoubt> due, @Nullable Throwable failure) {
    isAdopting = false;
    due.forEach(firstSeen::remove); // After a failure, they wait for the whole timeout again.
    if (failure == null) {
      adopted.addAll(due);
    }
  }

  /**
   * Ends a writer: stores its seal (the record of an orderly end), and then adopts its streams in
   * doubt. The seal may go first because it lists those streams; their claims may take longer than
   * the node has left. If the adoption fails, the writer is not retired. Its heartbeat stops, and
   * other nodes {@linkplain StreamSweep sweep}.
   */
  CompletionStage<Void> end(Writer<?> writer) {
    return writer.end(doubts -> writer.seal().thenCompose(stored -> adopt(writer, doubts)));
  }

  private CompletionStage<Void> adopt(Writer<?> writer, List<String> persistenceIds) {
    if (!hasFeed || persistenceIds.isEmpty()) {
      return completedFuture(null);
    }
    Adoption adoption = adoptionFromWriters.apply(writer.id()::equals);
    return adoption.inspectDoubts(persistenceIds).thenCompose(done -> adoption.finish());
  }
}
