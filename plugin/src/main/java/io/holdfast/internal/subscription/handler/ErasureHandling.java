// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.subscription.handler;

import static java.util.Objects.requireNonNull;
import static java.util.concurrent.CompletableFuture.completedFuture;

import io.holdfast.eventstore.ErasedPayload;
import io.holdfast.eventstore.EventStore;
import io.holdfast.eventstore.FeedEvent;
import io.holdfast.eventstore.StreamDomainEvent;
import io.holdfast.eventstore.subscription.FeedBatch.OffsetChange;
import io.holdfast.internal.async.Stages;
import io.holdfast.internal.eventstore.Destination;
import io.holdfast.internal.eventstore.StoreSubjects;
import io.holdfast.internal.eventstore.encryption.SubjectKeys;
import io.holdfast.internal.serialization.ErasureLog;
import io.holdfast.internal.subscription.handler.LedgerStore.OutageException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * The application's callback for erasures. Thread-safe.
 *
 * <p>An instance may decrypt an event before its subject is erased, and handle it after the
 * callback has cleaned up. That would write the data back. So each instance reads the {@link
 * ErasureLog} between its events; its cursor is the last erasure that it has handled. It keeps one
 * invariant: <b>an event takes effect in clear only while the instance's cursor is before its
 * erasure.</b>
 *
 * <ul>
 *   <li>An instance that moves its cursor drops the key, and the events that it has decrypted with
 *       it.
 *   <li>With transactions, the cursor is a part of the offset. A late transaction expects the
 *       former offset, and fails. A restore takes the cursor back together with the data.
 *   <li>A replay {@linkplain #requireUnerased reads the key} after it has read or locked the
 *       offset.
 *   <li>Without transactions, nothing can stop a late call. {@code LateEffects} calls back after
 *       it.
 * </ul>
 *
 * <p>A lost cursor is harmless, because the callback then runs again for each erasure. But that
 * takes long in an old store. So a rescale gives all new instances the earliest cursor, and with
 * {@code skipsEarlier}, a rebuild keeps each stored one. Neither passes an erasure whose callback
 * has not run.
 *
 * @param forgetKeys removes keys from the cache of the store
 * @param skipsEarlier whether the handler has no personal data before its first start
 */
public record ErasureHandling(
    ErasureLog log,
    Consumer<Predicate<String>> forgetKeys,
    Callback callback,
    boolean skipsEarlier) {
  /** Gets an offset exactly if the handler is transactional. */
  public interface Callback {
    CompletionStage<?> onErased(String subject, Optional<OffsetChange> offset) throws Exception;
  }

  /** Whether the store's readers get the payloads of subjects in clear. */
  public static boolean decrypts(EventStore store) {
    return Destination.ownSubjects(store).isPresent();
  }

  /** Throws an {@link IllegalStateException} if the store encrypts nothing for subjects. */
  public static ErasureHandling of(EventStore store, Callback callback, boolean skipsEarlier) {
    Optional<StoreSubjects> subjects = Destination.ownSubjects(store);
    if (subjects.isEmpty()) {
      throw new IllegalStateException(
          "onErased needs a store that encrypts for subjects: start it with EventStoreBuilder.encryption");
    }
    SubjectKeys keys = subjects.get().encryption().keys();
    return new ErasureHandling(keys.erasures(), keys::forget, callback, skipsEarlier);
  }

  /** Whether an event has the decrypted payload of a subject. */
  public static boolean isInClear(StreamDomainEvent<?> event) {
    return event.subject() != null
        && !event.isRedacted()
        && !(event.payload() instanceof ErasedPayload);
  }

  /** Whether an event is in clear, but erased by now. If so, drops the cached key. */
  public CompletionStage<Boolean> areStale(List<FeedEvent> parts) {
    if (parts.isEmpty() || !isInClear(parts.get(0).event())) {
      return completedFuture(false);
    }
    String subject = requireNonNull(parts.get(0).event().subject());
    return log.isErased(subject)
        .thenApply(isErased -> {
          if (isErased) {
            forgetKeys.accept(subject::equals);
          }
          return isErased;
        });
  }

  /** Fails with an {@link OutageException} if the parts may be {@linkplain #areStale stale}. */
  CompletionStage<Void> requireUnerased(List<FeedEvent> parts) {
    return areStale(parts)
        .handle((isStale, failure) -> {
          if (failure != null || isStale) {
            throw new OutageException(
                failure == null
                    ? "its subject was erased during the replay; replay it again"
                    : FailureText.of(Stages.unwrap(failure)),
                null);
          }
          return null;
        });
  }
}
