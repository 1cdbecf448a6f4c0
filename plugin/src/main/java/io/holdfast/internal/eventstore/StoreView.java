// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.eventstore;

import io.holdfast.eventstore.AppendBatchInput;
import io.holdfast.eventstore.AppendBatchResult;
import io.holdfast.eventstore.EventStore;
import io.holdfast.eventstore.NewEvent;
import io.holdfast.internal.entity.Streams;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * One caller's {@link EventStore}, taken apart so that a command service can merge the appends of
 * several callers. For example, two commands to one stream come from two traces. Each passes its
 * events through its own {@code tracing}, and so keeps its span. Then one {@code sender} appends
 * them all. Callers with different timeouts are not merged; see {@link #sendsLike}.
 *
 * @param store the whole store, which serves the caller on any thread
 * @param sender the store without the caller's tracing
 * @param tracing adds that tracing to an append
 * @param streams the backend, which all views of one store share; {@code null} if the application
 *     has wrapped the store in a class of its own
 */
public record StoreView(
    EventStore store,
    EventStore sender,
    UnaryOperator<Append> tracing,
    Duration timeout,
    @Nullable Streams streams) {
  /** The default of {@code append-timeout}, for stores that do not tell theirs. */
  private static final Duration DEFAULT_TIMEOUT = Duration.ofSeconds(30);

  private static final Map<Class<?>, Function<EventStore, StoreView>> DECORATORS =
      new ConcurrentHashMap<>();

  public interface Append extends Function<AppendBatchInput, CompletionStage<AppendBatchResult>> {}

  /** Lets the tracing store give its view, without a method in the public API. */
  public static <T extends EventStore> void register(Class<T> type, Function<T, StoreView> view) {
    DECORATORS.put(type, store -> view.apply(type.cast(store)));
  }

  /** Call it on the caller's thread, from which a tracing store takes the parent span. */
  public static StoreView of(EventStore store) {
    if (store instanceof StreamEventStore own) {
      return own.view();
    }
    Function<EventStore, StoreView> decorator = DECORATORS.get(store.getClass());
    return decorator != null
        ? decorator.apply(store)
        : new StoreView(store, store, UnaryOperator.identity(), DEFAULT_TIMEOUT, null);
  }

  /** Whether it makes no difference which of the two senders sends an append. */
  @SuppressWarnings("ReferenceEquality") // Equal wrappers of a store may still send differently.
  public boolean sendsLike(StoreView other) {
    return sender == other.sender
        || (streams != null && streams == other.streams && timeout.equals(other.timeout));
  }

  /**
   * Whether this store would encrypt an event and the other one would not. A transaction that the
   * other one sends must then be rejected, because it would store personal data in clear.
   */
  @SuppressWarnings("ReferenceEquality")
  public boolean aloneEncrypts(NewEvent<?> event, StoreView other) {
    return streams != other.streams
        && sender instanceof StreamEventStore own
        && other.sender instanceof StreamEventStore theirs
        && own.subjectOf(event).isPresent()
        && theirs.subjectOf(event).isEmpty();
  }
}
