// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.eventstore;

import static java.util.Objects.requireNonNull;

import io.holdfast.eventstore.EventStore;
import io.holdfast.eventstore.ForwardingEventStore;
import io.holdfast.eventstore.ProxyTargets;
import java.lang.reflect.Method;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.ServiceLoader;
import java.util.Set;
import java.util.stream.Stream;

/** Follows wrappers to the store of Holdfast, and refuses those that break the rule for them. */
public final class Delegates {
  private static final Set<String> APPENDS =
      Set.of("append", "appendBatch", "appendAll", "tryAppend", "tryAppendAll");

  private static final List<ProxyTargets> PROXIES =
      ServiceLoader.load(ProxyTargets.class, ProxyTargets.class.getClassLoader()).stream()
          .map(ServiceLoader.Provider::get)
          .toList();

  /** The methods are not final, because a framework's proxy by subclass would lose its advice. */
  private static final ClassValue<List<String>> OVERRIDDEN_APPENDS =
      new ClassValue<>() {
        @Override
        protected List<String> computeValue(Class<?> wrapper) {
          return Stream.of(wrapper.getMethods())
              .filter(method -> method.getDeclaringClass() != ForwardingEventStore.class)
              .filter(Delegates::isAppend)
              .map(Method::getName)
              .distinct()
              .sorted()
              .toList();
        }
      };

  private Delegates() {}

  private static boolean isAppend(Method method) {
    return APPENDS.contains(method.getName())
        && Stream.of(EventStore.class.getMethods())
            .filter(own -> own.getName().equals(method.getName()))
            .anyMatch(own -> Arrays.equals(own.getParameterTypes(), method.getParameterTypes()));
  }

  /**
   * The store behind any wrappers.
   *
   * @throws IllegalArgumentException if a wrapper does not extend {@link ForwardingEventStore}, or
   *     overrides an append method
   */
  static StreamEventStore ownStore(EventStore store) {
    return (StreamEventStore) innermost(store);
  }

  static StoreInternals innermost(EventStore store) {
    EventStore last = checkOverrides(requireNonNull(store, "store"));
    if (last instanceof StoreInternals own) {
      return own;
    }
    throw new IllegalArgumentException(
        "%s is neither a store of Holdfast nor a ForwardingEventStore. Let a wrapper extend ForwardingEventStore, and see appends in onAppend. In place of a mock, use InMemoryEventStore"
            .formatted(last.getClass().getName()));
  }

  /**
   * Follows proxies and subclasses of {@link ForwardingEventStore}, and returns the first other
   * store, which may be a mock.
   *
   * @throws IllegalArgumentException if a subclass overrides an append method
   */
  public static EventStore checkOverrides(EventStore store) {
    EventStore target = behindProxies(store);
    if (!(target instanceof ForwardingEventStore wrapper)) {
      return target;
    }
    List<String> overridden = OVERRIDDEN_APPENDS.get(wrapper.getClass());
    if (!overridden.isEmpty()) {
      throw new IllegalArgumentException(
          "the wrapper %s overrides %s, which not every append passes. Move that code to ForwardingEventStore.onAppend, which sees all appends"
              .formatted(wrapper.getClass().getName(), String.join(", ", overridden)));
    }
    EventStore delegate = wrapper.delegate();
    return delegate == null ? wrapper : checkOverrides(delegate); // A mock has none.
  }

  static EventStore behindProxies(EventStore store) {
    for (ProxyTargets proxies : PROXIES) {
      Optional<EventStore> target = proxies.targetOf(store);
      if (target.isPresent()) {
        return behindProxies(target.get());
      }
    }
    return store;
  }
}
