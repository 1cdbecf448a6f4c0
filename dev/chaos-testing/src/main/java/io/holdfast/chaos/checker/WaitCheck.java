// SPDX-License-Identifier: Apache-2.0
package io.holdfast.chaos.checker;

import io.holdfast.chaos.history.Operation;
import io.holdfast.chaos.history.Outcome;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/**
 * Finds streams that go on waiting when nothing is broken that could keep them from answering.
 *
 * <p>A stream <em>waits</em> while calls to it follow each other, and all end as unavailable or
 * unknown. Only the time without a fault that could affect the stream counts. That is each fault of
 * an application or of its links, except a wrong clock, and each fault of a replica that leaves no
 * quorum of sound ones.
 */
public final class WaitCheck {
  /** The key in a header's settings that says whether the machine could bear the run's load. */
  public static final String LIGHT = "light";

  /** The longest wait that a light run accepts. */
  public static final Duration LIMIT = Duration.ofSeconds(30);

  /** Nothing is known of a stream that nobody has called for longer than this. */
  private static final long GAP_NANOS = Duration.ofSeconds(5).toNanos();

  /** A time in which a stream answered no call, and had no fault as a reason. */
  public record Wait(String stream, long from, long to) {
    public long nanos() {
      return to - from;
    }

    public String text() {
      return String.format(Locale.ROOT, "%.1f s, from second %.0f on", nanos() / 1e9, from / 1e9);
    }
  }

  private record Span(long from, long to) {}

  private final RecordedHistory history;
  private final List<Span> disturbances;

  public WaitCheck(RecordedHistory history) {
    this.history = history;
    this.disturbances =
        history.faults().stream()
            .filter(this::couldAffectStreams)
            .map(fault -> new Span(fault.from(), fault.to()))
            .toList();
  }

  /** The longest wait of all streams; none if each failed call had a fault as its reason. */
  public Optional<Wait> longest() {
    return history.streams().stream()
        .flatMap(stream -> longestOf(stream).stream())
        .max(Comparator.comparingLong(Wait::nanos));
  }

  /** Finds none in a run that overloads its machine, because such a run measures the machine. */
  List<Violation> check() {
    List<Violation> violations = new ArrayList<>();
    if (Boolean.parseBoolean(history.header().settings().get(LIGHT))) {
      for (StreamHistory stream : history.streams()) {
        longestOf(stream)
            .filter(wait -> wait.nanos() > LIMIT.toNanos())
            .ifPresent(wait -> violations.add(violation(stream, wait)));
      }
    }
    return violations;
  }

  private static Violation violation(StreamHistory stream, Wait wait) {
    List<Evidence> calls =
        stream.ops().stream()
            .filter(op -> isUnanswered(op) && op.from() < wait.to() && op.to() > wait.from())
            .sorted(Comparator.comparingLong(Op::invokedAt))
            .map(Evidence.class::cast)
            .toList();
    return new Violation(
        ViolationKind.STILL_WAITING,
        stream.id(),
        "it answered no call for " + wait.text(),
        List.of(calls.get(0), calls.get(calls.size() - 1)),
        1);
  }

  private Optional<Wait> longestOf(StreamHistory stream) {
    List<Span> unanswered = new ArrayList<>();
    List<Span> interruptions = new ArrayList<>(disturbances);
    for (Op op : stream.ops()) {
      if (isUnanswered(op)) {
        unanswered.add(new Span(op.from(), Math.min(op.to(), history.lastAt())));
      } else if (asksTheStream(op)) {
        interruptions.add(new Span(op.to(), op.to()));
      }
    }
    interruptions.sort(Comparator.comparingLong(Span::from));
    return joined(unanswered).stream()
        .flatMap(span -> without(span, interruptions).stream())
        .map(span -> new Wait(stream.id(), span.from(), span.to()))
        .max(Comparator.comparingLong(Wait::nanos));
  }

  private static List<Span> joined(List<Span> spans) {
    List<Span> joined = new ArrayList<>();
    for (Span span : spans.stream().sorted(Comparator.comparingLong(Span::from)).toList()) {
      int last = joined.size() - 1;
      if (last >= 0 && span.from() - joined.get(last).to() <= GAP_NANOS) {
        Span earlier = joined.get(last);
        joined.set(last, new Span(earlier.from(), Math.max(earlier.to(), span.to())));
      } else {
        joined.add(span);
      }
    }
    return joined;
  }

  /** What remains of a span between these others, which are in the order of their beginnings. */
  private static List<Span> without(Span span, List<Span> others) {
    List<Span> rest = new ArrayList<>();
    long from = span.from();
    for (Span other : others) {
      if (other.from() > from && from < span.to()) {
        rest.add(new Span(from, Math.min(other.from(), span.to())));
      }
      from = Math.max(from, other.to());
    }
    if (from < span.to()) {
      rest.add(new Span(from, span.to()));
    }
    return rest;
  }

  private static boolean isUnanswered(Op op) {
    return asksTheStream(op)
        && (op.outcome() instanceof Outcome.Unavailable || op.outcome() instanceof Outcome.Unknown);
  }

  private static boolean asksTheStream(Op op) {
    return !(op.operation() instanceof Operation.AwaitHandled
        || op.operation() instanceof Operation.AwaitCaughtUp);
  }

  private boolean couldAffectStreams(Fault fault) {
    if (!isOfReplica(fault)) {
      return !fault.kind().equals("clock");
    }
    Map<String, String> settings = history.header().settings();
    return fault.where().equals("cassandra-*")
        || Integer.parseInt(settings.getOrDefault("replicas", "3")) < 3
        || history.faults().stream()
            .filter(other -> isOfReplica(other) && !other.where().equals(fault.where()))
            .anyMatch(other -> other.from() < fault.to() && other.to() > fault.from());
  }

  private static boolean isOfReplica(Fault fault) {
    return fault.where().startsWith("cassandra-");
  }
}
