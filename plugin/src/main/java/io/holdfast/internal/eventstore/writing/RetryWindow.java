// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.eventstore.writing;

import io.holdfast.internal.async.Clocks;
import io.holdfast.internal.async.Clocks.Moment;
import io.holdfast.internal.entity.Streams;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * The time budget for retrying a write, together with the streams to which it is sent. Immutable.
 *
 * @param timeout the remaining time in which a retry may start
 * @param limit the caller's own timeout for the whole call, if it has set one. It then gets an
 *     answer as soon as {@code timeout} ends. {@code null} if it also waits for the last attempt's
 *     reply
 */
public record RetryWindow(
    Streams streams, Clocks clocks, Duration timeout, @Nullable Duration limit) {
  /** The same window, shortened by the time that has passed since {@code began}. */
  RetryWindow since(Moment began) {
    return new RetryWindow(streams, clocks, clocks.remaining(timeout, began), limit);
  }
}
