// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.journal;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.holdfast.internal.async.Clocks;
import io.holdfast.internal.async.Clocks.Moment;
import io.holdfast.internal.async.Stages;
import io.holdfast.internal.cassandra.UnsettledStream;
import io.holdfast.internal.fence.Adoption;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Completes takeovers (claims) whose claimer may have died. Thread-safe.
 *
 * <ol>
 *   <li>Writer B revokes the owner A, whose last event is 5, and dies before it takes the stream.
 *   <li>A reader cannot tell whether B will keep event 5, and waits. If nobody uses the stream
 *       again, it would wait for ever. So it publishes an {@link UnsettledStream}.
 *   <li>The journal passes that to {@link #add}. After {@link #DELAY}, an {@link Adoption} claims
 *       the stream, unless B or another node takes it first. The delay only spares a slow claimer:
 *       a claim is safe at any time.
 * </ol>
 */
public final class CutOffClaims {
  private static final Logger LOG = LoggerFactory.getLogger(CutOffClaims.class);
  private static final Duration DELAY = Duration.ofSeconds(10);

  private final String store;
  private final Clocks clocks;
  private final Supplier<Adoption> adoptions;

  @GuardedBy("this")
  private final Map<UnsettledStream, Moment> waitingSince = new HashMap<>();

  @GuardedBy("this")
  private boolean claiming;

  public CutOffClaims(String store, Clocks clocks, Supplier<Adoption> adoptions) {
    this.store = store;
    this.clocks = clocks;
    this.adoptions = adoptions;
  }

  /** Ignores the streams of other stores. */
  public synchronized void add(UnsettledStream stream) {
    if (stream.store().equals(store)) {
      waitingSince.putIfAbsent(stream, clocks.now());
    }
  }

  /** Must be called every few seconds. */
  public synchronized void maintain() {
    List<UnsettledStream> due =
        waitingSince.entrySet().stream()
            .filter(one -> clocks.remaining(DELAY, one.getValue()).isZero())
            .map(Map.Entry::getKey)
            .toList();
    if (claiming || due.isEmpty()) {
      return;
    }
    claiming = true;
    Map<String, Long> epochs = new HashMap<>();
    due.forEach(stream -> epochs.merge(stream.persistenceId(), stream.epoch(), Math::max));
    Adoption adoption = adoptions.get();
    adoption
        .inspectRevoked(epochs)
        .thenCompose(done -> adoption.finish())
        .whenComplete((done, failure) -> ended(due, failure));
  }

  /** After a failure, the next reader reports the stream again. */
  private synchronized void ended(List<UnsettledStream> due, @Nullable Throwable failure) {
    claiming = false;
    due.forEach(waitingSince::remove);
    if (failure != null) {
      LOG.warn(
          "Readers wait for a takeover that was cut off, and this node could not complete it: {}",
          Stages.unwrap(failure).toString());
    }
  }
}
