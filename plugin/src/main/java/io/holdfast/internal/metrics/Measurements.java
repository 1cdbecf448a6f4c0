// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.metrics;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.apache.pekko.actor.AbstractExtensionId;
import org.apache.pekko.actor.ClassicActorSystemProvider;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.Extension;
import org.apache.pekko.actor.ExtensionIdProvider;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Passes the measurements of an actor system's journal, snapshot store and event store to the bound
 * recorders, and remembers the latest problems. While no recorder is bound, a measurement costs the
 * read of one field. An exception from a registry does not fail the measured operation. For
 * Holdfast's own packages; applications use {@code HoldfastMetrics}. Thread-safe.
 */
public final class Measurements implements Extension {
  private static final Logger LOG = LoggerFactory.getLogger(Measurements.class);

  private final AtomicBoolean hasWarned = new AtomicBoolean();

  @GuardedBy("this")
  private final Set<Object> bound = new HashSet<>();

  @GuardedBy("this")
  private final Map<List<String>, SubscriptionMeters> subscriptions = new HashMap<>();

  private final RecentProblems problems = new RecentProblems(System::nanoTime);
  private volatile List<Recorder> recorders = List.of();

  /** Measurements that belong to no actor system; see {@link #get}. */
  public Measurements() {}

  public static Measurements get(ClassicActorSystemProvider system) {
    return Id.INSTANCE.get(system);
  }

  /** Whether a recorder is bound. Ask this before computing a value that is expensive to find. */
  public boolean isBound() {
    return !recorders.isEmpty();
  }

  public void completed(TimedOperation operation, OperationOutcome outcome, long nanos) {
    for (Recorder recorder : recorders) {
      try {
        recorder.completed(operation, outcome, nanos);
      } catch (RuntimeException e) {
        warnOnce(e);
      }
    }
  }

  public void add(Quantity quantity, long amount) {
    for (Recorder recorder : recorders) {
      try {
        recorder.add(quantity, amount);
      } catch (RuntimeException e) {
        warnOnce(e);
      }
    }
  }

  /** Reports a problem. Must be repeated at least once a minute while the problem lasts. */
  public void report(Problem problem, String text) {
    problems.add(problem, text);
    for (Recorder recorder : recorders) {
      try {
        recorder.reported(problem);
      } catch (RuntimeException e) {
        warnOnce(e);
      }
    }
  }

  /** The problems of the last two minutes: their latest texts, by their names. */
  public Map<String, String> recentProblems() {
    return problems.texts();
  }

  /** The meters of a durable subscription, which the first call registers. */
  public synchronized SubscriptionMeters subscription(String store, String name) {
    return subscriptions.computeIfAbsent(
        List.of(store, name),
        key -> {
          SubscriptionMeters meters = new SubscriptionMeters(store, name);
          recorders.forEach(recorder -> watch(recorder, meters));
          return meters;
        });
  }

  private void watch(Recorder recorder, SubscriptionMeters meters) {
    try {
      recorder.watch(meters);
    } catch (RuntimeException e) {
      warnOnce(e);
    }
  }

  private void warnOnce(RuntimeException failure) {
    if (hasWarned.compareAndSet(false, true)) {
      LOG.warn("A meter registry fails, and misses measurements. This is logged once", failure);
    }
  }

  /** Binds a recorder, unless the target has one already. */
  public synchronized void bind(Object target, Supplier<Recorder> recorder) {
    if (bound.add(target)) {
      List<Recorder> all = new ArrayList<>(recorders);
      Recorder added = recorder.get();
      subscriptions.values().forEach(meters -> watch(added, meters));
      all.add(added);
      recorders = List.copyOf(all);
    }
  }

  private static final class Id extends AbstractExtensionId<Measurements>
      implements ExtensionIdProvider {
    static final Id INSTANCE = new Id();

    @Override
    public Measurements createExtension(ExtendedActorSystem system) {
      return new Measurements();
    }

    @Override
    public Id lookup() {
      return this;
    }
  }

  /**
   * The problems of the last two minutes. A problem is reported again at least once a minute while
   * it lasts, so nobody has to say when it is over. Thread-safe.
   */
  static final class RecentProblems {
    static final Duration RECENT = Duration.ofMinutes(2);

    private record Report(String text, long nanoTime) {}

    private final LongSupplier nanoTime;
    private final Map<Problem, Report> latest = new ConcurrentHashMap<>();

    RecentProblems(LongSupplier nanoTime) {
      this.nanoTime = nanoTime;
    }

    void add(Problem problem, String text) {
      latest.put(problem, new Report(text, nanoTime.getAsLong()));
    }

    /** The latest report of each problem, by the problem's name. */
    Map<String, String> texts() {
      long now = nanoTime.getAsLong();
      Map<String, String> texts = new TreeMap<>();
      latest.forEach((problem, report) -> {
        if (now - report.nanoTime() < RECENT.toNanos()) {
          texts.put(problem.id(), report.text());
        }
      });
      return texts;
    }
  }

  /** Receives measurements. Thread-safe; no method blocks. */
  public interface Recorder {
    void completed(TimedOperation operation, OperationOutcome outcome, long nanos);

    void add(Quantity quantity, long amount);

    void reported(Problem problem);

    /** Registers the meters of a subscription. */
    default void watch(SubscriptionMeters meters) {}
  }
}
