// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.eventstore;

import io.holdfast.internal.async.Clocks;
import io.holdfast.internal.async.Clocks.Moment;
import io.holdfast.internal.entity.Streams;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * How long requests to streams are retried. Thread-safe.
 *
 * @param timeout after which a request is not sent again
 * @param limit the time of the whole call, if the caller gets an answer by the end of the timeout.
 *     {@code null} if it also waits for the answer to the last attempt
 */
record RetryWindow(Streams streams, Clocks clocks, Duration timeout, @Nullable Duration limit) {
  /** The attempts that are left of those that began at a moment. */
  RetryWindow since(Moment began) {
    return new RetryWindow(streams, clocks, clocks.remaining(timeout, began), limit);
  }
}
