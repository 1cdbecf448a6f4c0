// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.subscription.handler;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/**
 * The events that a handler has stored to finish them later, as a process manager does. The
 * subscription moves past them, but {@code awaitHandled} waits for them. Implementations must be
 * thread-safe and must not block.
 */
@FunctionalInterface
public interface DeferredEvents {
  /**
   * Waits until no event in a range of versions is deferred. It is called on the waiting node,
   * after the subscription has passed these events.
   *
   * @param toVersion inclusive
   * @param timeout may be zero; look at least once
   * @return empty if all are finished. Otherwise, after the timeout, a sentence that says why not
   */
  CompletionStage<Optional<String>> await(
      String streamId, long fromVersion, long toVersion, Duration timeout);
}
