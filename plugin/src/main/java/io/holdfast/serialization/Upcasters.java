// SPDX-License-Identifier: Apache-2.0
package io.holdfast.serialization;

import io.holdfast.internal.serialization.ErrorsAsExceptions;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Upcasters by event type and schema version. They run one after the other until no upcaster takes
 * the event. Immutable.
 */
final class Upcasters {
  private static final Logger LOG = LoggerFactory.getLogger(Upcasters.class);

  /** More steps for one stored event mean that the upcasters form an endless loop. */
  private static final int MAX_STEPS = 1_000;

  private record Source(String type, int schemaVersion) {
    static Source of(JsonEvent event) {
      return new Source(event.type(), event.schemaVersion());
    }

    @Override
    public String toString() {
      return "event type '%s', schema version %s".formatted(type, schemaVersion);
    }
  }

  /** The upcaster that is known to return no event. */
  enum Drop implements Upcaster {
    ALL;

    @Override
    public List<JsonEvent> upcast(JsonEvent event) {
      return List.of();
    }
  }

  private record Step(TypeChange change, Upcaster upcaster) {}

  private final Map<Source, Step> upcasters;

  private Upcasters(Map<Source, Step> upcasters) {
    this.upcasters = Map.copyOf(upcasters);
  }

  static Upcasters none() {
    return new Upcasters(Map.of());
  }

  Upcasters with(TypeChange change, Upcaster upcaster) {
    Source source = new Source(change.type(), change.schemaVersion());
    Map<Source, Step> more = new HashMap<>(upcasters);
    if (more.put(source, new Step(change, upcaster)) != null) {
      throw new IllegalArgumentException("%s has an upcaster already".formatted(source));
    }
    return new Upcasters(more);
  }

  List<TypeChange> typeChanges() {
    return upcasters.values().stream().map(Step::change).toList();
  }

  /** Queries trust the declarations, so a misspelled one hides events without any failed read. */
  void warnOfUnknownResults(Set<String> registered) {
    Set<String> known = new HashSet<>(registered);
    upcasters.keySet().forEach(source -> known.add(source.type()));
    for (TypeChange change : typeChanges()) {
      for (String result : change.produces()) {
        if (!known.contains(result)) {
          LOG.warn(
              "The upcaster of '{}' declares the type '{}', which has neither a class nor an upcaster. If it returns another type, queries and filters miss these events; declare that type",
              change.type(),
              result);
        }
      }
    }
  }

  /** Whether an upcaster is registered for such events. */
  boolean take(String type, int schemaVersion) {
    return upcasters.containsKey(new Source(type, schemaVersion));
  }

  /**
   * Whether such an event is certainly read as no event. Only the declarations of the upcasters
   * decide, because an erased event has no payload to run them on.
   *
   * @param hasClass whether events of a type can reach a registered class
   */
  boolean drop(String type, int schemaVersion, Predicate<String> hasClass) {
    Step step = upcasters.get(new Source(type, schemaVersion));
    return step != null
        && (step.upcaster() instanceof Drop || !mayBeRead(type, hasClass, new HashSet<>()));
  }

  /**
   * Whether a chain of upcasters may turn this type into an event. An upcaster may raise only the
   * version without declaring that, so those of all versions count. In doubt the answer is yes: for
   * a type without upcasters, or a cycle back to a type in {@code path}.
   */
  private boolean mayBeRead(String type, Predicate<String> hasClass, Set<String> path) {
    List<TypeChange> changes =
        typeChanges().stream().filter(change -> change.type().equals(type)).toList();
    if (changes.isEmpty() || hasClass.test(type) || !path.add(type)) {
      return true;
    }
    for (TypeChange change : changes) {
      if (change.produces().stream().anyMatch(next -> mayBeRead(next, hasClass, path))) {
        return true;
      }
    }
    path.remove(type);
    return false;
  }

  List<JsonEvent> upcast(JsonEvent stored) {
    List<JsonEvent> done = new ArrayList<>();
    Deque<JsonEvent> pending = new ArrayDeque<>();
    pending.push(stored);
    int steps = 0;
    while (!pending.isEmpty()) {
      JsonEvent event = pending.pop();
      Step step = upcasters.get(Source.of(event));
      if (step == null) {
        done.add(event);
        continue;
      }
      steps++;
      if (steps > MAX_STEPS) {
        throw SerializationException.withSummary(
            String.format(
                Locale.ROOT,
                "%s was upcast %,d times and has come to %s; upcasters must not lead in a circle",
                Source.of(stored),
                MAX_STEPS,
                Source.of(event)));
      }
      List<JsonEvent> results = run(step, event);
      for (int i = results.size() - 1; i >= 0; i--) {
        pending.push(results.get(i));
      }
    }
    return done;
  }

  private static List<JsonEvent> run(Step step, JsonEvent event) {
    Source source = Source.of(event);
    List<JsonEvent> results;
    try {
      results = ErrorsAsExceptions.call(() -> List.copyOf(step.upcaster().upcast(event)));
    } catch (Exception e) { // any exception of an upcaster
      throw SerializationException.withSummary(
          "the upcaster of %s failed".formatted(source), e.getMessage(), e);
    }
    results.forEach(result -> checkResult(step, source, result));
    return results;
  }

  private static void checkResult(Step step, Source source, JsonEvent result) {
    if (Source.of(result).equals(source)) {
      throw SerializationException.withSummary(
          "the upcaster of %s returned the same type and version; it must change one of them"
              .formatted(source));
    }
    Set<String> declared = step.change().produces();
    boolean keepsType = result.type().equals(source.type());
    if (!keepsType && !declared.contains(result.type())) {
      throw SerializationException.withSummary(
          "the upcaster of %s returned type '%s', but declares only %s; add the type where the upcaster is registered"
              .formatted(source, result.type(), new TreeSet<>(declared)));
    }
  }
}
