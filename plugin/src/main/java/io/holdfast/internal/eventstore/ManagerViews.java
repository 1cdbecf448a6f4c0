// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.eventstore;

import io.holdfast.eventstore.EventStore;
import io.holdfast.internal.metrics.Measurements;
import io.holdfast.internal.metrics.Problem;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.apache.pekko.actor.AbstractExtensionId;
import org.apache.pekko.actor.ClassicActorSystemProvider;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.Extension;

/**
 * Shows the process managers of an actor system to the console and the health check. Thread-safe.
 */
public final class ManagerViews implements Extension {
  private static final AbstractExtensionId<ManagerViews> ID =
      new AbstractExtensionId<>() {
        @Override
        public ManagerViews createExtension(ExtendedActorSystem system) {
          return new ManagerViews();
        }
      };

  /**
   * The facts about a manager that are not in its streams.
   *
   * @param waitsFor tells what its overdue deadlines wait for, without a request
   */
  public record View(
      EventStore store, String storedName, Supplier<Optional<String>> waitsFor, States states) {}

  /** Computes the states of a manager's processes. */
  @FunctionalInterface
  public interface States {
    /** Reads only from {@code source}. Empty if the process has no state. */
    CompletionStage<Optional<Object>> at(EventStore source, String processId, long version);
  }

  private final Map<Object, View> byManager = new ConcurrentHashMap<>();

  private ManagerViews() {}

  public static ManagerViews of(ClassicActorSystemProvider system) {
    return ID.get(system);
  }

  /** Repeat this at least once a minute while the deadlines are held back. */
  public static void reportHeldDeadlines(ClassicActorSystemProvider system, String text) {
    Measurements.get(system).report(Problem.DEADLINES_HELD, text);
  }

  public void add(Object manager, View view) {
    byManager.put(manager, view);
  }

  public void remove(Object manager) {
    byManager.remove(manager);
  }

  /** Finds a manager of the store whose sections have the path {@code config}. */
  public Optional<View> find(String config, String storedName) {
    return byManager.values().stream()
        .filter(view ->
            view.storedName().equals(storedName)
                && Destination.internalsOf(view.store()).config().equals(config))
        .findAny();
  }
}
