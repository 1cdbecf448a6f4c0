// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.eventstore;

import io.holdfast.eventstore.EventStore;
import io.holdfast.eventstore.ForwardingEventStore;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * One caller's {@link EventStore}, taken apart so that a command service can merge the appends of
 * several callers. For example, two commands to one stream come from two traces. Each passes its
 * events through its own {@code wrappers}, and so keeps its span. Then one {@code sender} appends
 * them all. Nothing is merged through a wrapper that has not allowed it, because the wrapper could
 * fail all commands for the sake of one.
 *
 * @param store the whole store, which serves the caller on any thread
 * @param wrappers those above the sender, the innermost first
 * @param sender {@code null} if each command needs an append of its own
 */
public record StoreView(
    EventStore store, List<ForwardingEventStore> wrappers, @Nullable EventStore sender) {

  /** Call it on the caller's thread, from which a tracing store takes the parent span. */
  public static StoreView of(EventStore given) {
    EventStore store = forCaller(given);
    List<ForwardingEventStore> wrappers = new ArrayList<>();
    EventStore sender = store;
    while (sender instanceof ForwardingEventStore wrapper && wrapper.allowsSharedAppends()) {
      wrappers.add(0, wrapper);
      sender = wrapper.delegate();
    }
    boolean shares =
        allowsSharedAppends(store)
            && !(Delegates.behindProxies(sender) instanceof ForwardingEventStore);
    return new StoreView(store, wrappers, shares ? sender : null);
  }

  private static boolean allowsSharedAppends(EventStore store) {
    return store instanceof ForwardingEventStore wrapper
        ? wrapper.allowsSharedAppends()
        : store instanceof StreamEventStore;
  }

  @SuppressWarnings("ReferenceEquality")
  private static EventStore forCaller(EventStore store) {
    if (!(store instanceof ForwardingEventStore wrapper)) {
      return store;
    }
    ForwardingEventStore bound = wrapper.forCaller();
    EventStore inner = forCaller(bound.delegate());
    EventStore copy = inner == bound.delegate() ? bound : bound.withDelegate(inner);
    // A copy of another class would lack overrides, such as those of a framework's proxy.
    return copy.getClass() == bound.getClass() ? copy : bound;
  }

  /** The wrapper because of which there is no sender. Those above it may only repeat its answer. */
  public EventStore obstacle() {
    EventStore found = wrappers.isEmpty() ? store : wrappers.get(0).delegate();
    while (found instanceof ForwardingEventStore wrapper
        && !allowsSharedAppends(wrapper.delegate())) {
      found = wrapper.delegate();
    }
    return found;
  }

  /** Whether both have a sender, and it makes no difference which one sends an append. */
  @SuppressWarnings("ReferenceEquality") // Equal wrappers of a store may still send differently.
  public boolean sendsLike(StoreView other) {
    return sender instanceof StreamEventStore own
        ? own.equals(other.sender) && timeout().equals(other.timeout())
        : sender != null && sender == other.sender;
  }

  /** The timeout of the sender's appends; empty unless the sender is a store of Holdfast. */
  public Optional<Duration> timeout() {
    return sender instanceof StreamEventStore own
        ? Optional.of(own.appendTimeout())
        : Optional.empty();
  }
}
