// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.journal;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.holdfast.internal.Clocks;
import io.holdfast.internal.Clocks.Moment;
import io.holdfast.internal.Stages;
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
 * Completes takeovers whose claimer may have died. Once a claimer has revoked an owner, readers
 * cannot tell whether the stream's last batch will stay, and wait for the claim. If nobody uses the
 * stream again, they would wait for ever. So they report it, and this class claims it after a
 * delay. The delay only spares a slow claimer: a claim is safe at any time. Thread-safe.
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
