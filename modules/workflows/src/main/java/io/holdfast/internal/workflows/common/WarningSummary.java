// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.workflows.common;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Logs one kind of warning at most once per minute, and counts the others. Thread-safe. */
public final class WarningSummary {
  /** The one logger of all workflows. */
  public static final Logger LOG = LoggerFactory.getLogger("io.holdfast.workflows.Workflows");

  private static final long INTERVAL_NANOS = TimeUnit.MINUTES.toNanos(1);

  @GuardedBy("this")
  private long loggedNanos = System.nanoTime() - INTERVAL_NANOS;

  @GuardedBy("this")
  private long omitted;

  public synchronized void warn(String message, @Nullable Throwable failure) {
    Throwable cause = failure == null ? null : StageFailures.unwrap(failure);
    if (System.nanoTime() - loggedNanos < INTERVAL_NANOS) {
      omitted++;
      LOG.debug(message, cause);
      return;
    }
    String others = omitted == 0 ? "" : " (and %s like it since the last one)".formatted(omitted);
    LOG.warn(message + others, cause);
    loggedNanos = System.nanoTime();
    omitted = 0;
  }
}
