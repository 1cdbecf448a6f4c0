// SPDX-License-Identifier: Apache-2.0
package io.holdfast.cli.restore;

import io.holdfast.cli.restore.FoundStream.Batch;
import io.holdfast.cli.restore.FoundStream.Logged;
import io.holdfast.cli.restore.FoundStream.Outcome;
import io.holdfast.cli.restore.FoundStream.Part;
import io.holdfast.internal.fence.StreamOwnership;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.UUID;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Makes a random history, backs each partition up at a moment of its own, and checks what {@link
 * CutRule} keeps. It leaves out takeovers, snapshots and replicas, which the live tests have.
 */
final class CutSimulation {
  /** Each withholds one kind of evidence from the rule. */
  enum Bug {
    NONE,
    KEEPS_ALL_THAT_IS_THERE,
    IGNORES_THE_TIME_OF_COMMITS,
    TRUSTS_THE_TIMES_OF_EVENTS,
    IGNORES_A_CLOCKS_LEAD,
    IGNORES_CAUSES,
    DECIDES_EACH_STREAM_ALONE,
    IGNORES_THE_AGE_OF_STREAMS,
    IGNORES_THE_TIME_OF_DELETIONS
  }

  private static final long CUT = 3_000;
  private static final int WRITERS = 3;
  private static final int STREAMS = 9;

  /** All times are true ones. An event is visible once it is stored and committed. */
  private static final class Event {
    int stream;
    long version;
    long sent;
    long stored;
    long logged;
    long acknowledged;
    long committed;
    @Nullable UUID transaction;
    @Nullable Event cause;
    boolean namesCause;

    String id() {
      return stream + "-" + version;
    }
  }

  private record Deletion(long to, long recorded, long removed) {}

  private final Random random;
  private final Bug bug;
  private final List<Event> events = new ArrayList<>();
  private final Map<Integer, Deletion> deletions = new HashMap<>();

  /** The lead is measured but for a request's time, and a small lag is not measured at all. */
  private final long[] skew = new long[WRITERS];

  private final long measuringError;
  private final long applicationSkew;
  private final long began;

  CutSimulation(long seed, Bug bug) {
    this.random = new Random(seed);
    this.bug = bug;
    boolean hasExactClocks = random.nextBoolean();
    Arrays.setAll(skew, writer -> hasExactClocks ? 0 : random.nextInt(801) - 400);
    this.measuringError = hasExactClocks ? 0 : random.nextInt(20);
    this.applicationSkew = random.nextInt(4) == 0 ? random.nextInt(2_001) - 1_000 : 0;
    this.began = CUT + (hasExactClocks ? 0 : 400);
    makeHistory();
  }

  private void makeHistory() {
    long[] busyUntil = new long[STREAMS];
    long[] versions = new long[STREAMS];
    Arrays.setAll(busyUntil, stream -> random.nextInt(4) == 0 ? CUT + random.nextInt(300) : 0);
    for (long now = 1; now < CUT + 1_000; now += 1 + random.nextInt(30)) {
      long time = now;
      List<Integer> free =
          new ArrayList<>(
              IntStream.range(0, STREAMS).filter(it -> busyUntil[it] < time).boxed().toList());
      Collections.shuffle(free, random);
      List<Integer> chosen = free.subList(0, Math.min(free.size(), 1 + random.nextInt(2)));
      List<Event> visible =
          events.stream().filter(it -> Math.max(it.stored, it.committed) < time).toList();
      UUID transaction = chosen.size() > 1 ? new UUID(0, now) : null;
      long committed = now + 45 + random.nextInt(40);
      for (int stream : chosen) {
        Event event = new Event();
        event.stream = stream;
        event.version = ++versions[stream];
        event.sent = now + random.nextInt(20);
        event.stored = event.sent + 1 + random.nextInt(20);
        event.transaction = transaction;
        event.committed = transaction == null ? 0 : committed;
        event.logged = transaction == null ? event.sent + random.nextInt(10) : committed + 1;
        event.acknowledged = Math.max(event.stored, event.logged) + 1 + random.nextInt(10);
        event.cause =
            visible.isEmpty()
                ? null
                : visible.get(visible.size() - 1 - random.nextInt(Math.min(3, visible.size())));
        event.namesCause = random.nextBoolean();
        events.add(event);
        busyUntil[stream] = event.acknowledged;
        if (random.nextInt(60) == 0 && !deletions.containsKey(stream)) {
          busyUntil[stream] += 20;
          deletions.put(
              stream, new Deletion(event.version, event.acknowledged + 5, busyUntil[stream]));
        }
      }
    }
  }

  private long moment() {
    return began + random.nextInt(600);
  }

  private static UUID writerOf(int stream) {
    return new UUID(1, stream % WRITERS);
  }

  private long clock(int stream, long time) {
    return time + skew[stream % WRITERS];
  }

  /** The true times of a log's rows: one for each entry, and one that settles it. */
  private List<Long> rowsOf(int stream) {
    return events.stream()
        .filter(it -> writerOf(it.stream).equals(writerOf(stream)))
        .flatMap(it -> Stream.of(it.logged, it.acknowledged + 1))
        .distinct()
        .sorted()
        .toList();
  }

  private static long nextPosition(List<Long> rows, long time) {
    return 1 + rows.stream().filter(made -> made < time).count();
  }

  /**
   * The violated guarantee, if there is one. A refusal violates one only if all clocks are exact.
   */
  Optional<String> run() {
    Timeline timeline =
        new Timeline(Instant.ofEpochMilli(bug == Bug.KEEPS_ALL_THAT_IS_THERE ? 2 * CUT : CUT));
    for (int writer = 0; writer < WRITERS; writer++) {
      long lead = bug == Bug.IGNORES_A_CLOCKS_LEAD ? 0 : Math.max(0, skew[writer] - measuringError);
      timeline.addClock(writerOf(writer), lead);
      List<Long> rows = rowsOf(writer);
      long moment = moment();
      for (int i = 0; i < rows.size() && rows.get(i) <= moment; i++) {
        timeline.addRow(
            writerOf(writer),
            i + 1,
            settledTo(writer, rows, rows.get(i)),
            clock(writer, rows.get(i)));
      }
    }
    Map<UUID, Long> commitMoments = new HashMap<>();
    List<FoundStream> found =
        IntStream.range(0, STREAMS).mapToObj(it -> backUp(it, timeline, commitMoments)).toList();
    List<StreamCut> cuts =
        bug == Bug.DECIDES_EACH_STREAM_ALONE
            ? found.stream()
                .flatMap(it -> CutRule.apply(List.of(it), timeline.cut()).stream())
                .toList()
            : CutRule.apply(found, timeline.cut());
    Optional<String> doubt = cuts.stream().flatMap(cut -> cut.doubts().stream()).findFirst();
    if (doubt.isPresent() && bug != Bug.KEEPS_ALL_THAT_IS_THERE) {
      return doubt
          .filter(any -> bug == Bug.NONE && began == CUT && applicationSkew == 0)
          .map(it -> "refused: " + it);
    }
    return events.stream().flatMap(event -> check(event, cuts).stream()).findFirst();
  }

  private long settledTo(int writer, List<Long> rows, long time) {
    return events.stream()
        .filter(it ->
            writerOf(it.stream).equals(writerOf(writer))
                && it.logged <= time
                && it.acknowledged >= time)
        .mapToLong(it -> nextPosition(rows, it.logged))
        .min()
        .orElse(nextPosition(rows, time));
  }

  private FoundStream backUp(int stream, Timeline timeline, Map<UUID, Long> commitMoments) {
    List<Event> own = events.stream().filter(it -> it.stream == stream).toList();
    List<Long> rows = rowsOf(stream);
    Deletion deletion = deletions.getOrDefault(stream, new Deletion(0, 0, 0));
    long moment = moment();
    List<Batch> batches = new ArrayList<>();
    Logged logged = Logged.NOTHING;
    for (Event event : own) {
      logged =
          logged.plus(
              Logged.of(
                  event.version,
                  timeline.ofAcknowledgement(writerOf(stream), nextPosition(rows, event.logged))));
      if (event.stored <= moment
          && (event.version > deletion.to() || deletion.removed() > moment)) {
        long position = bug == Bug.TRUSTS_THE_TIMES_OF_EVENTS ? 0 : nextPosition(rows, event.sent);
        Age age =
            timeline.ofBatch(
                writerOf(stream), position, clock(stream, event.sent) + applicationSkew);
        Optional<Part> part =
            Optional.ofNullable(event.transaction)
                .map(id ->
                    new Part(
                        id,
                        outcome(
                            event, timeline, commitMoments.computeIfAbsent(id, any -> moment()))));
        Set<String> causes =
            event.cause != null && event.namesCause && bug != Bug.IGNORES_CAUSES
                ? Set.of(event.cause.id())
                : Set.of();
        batches.add(
            new Batch(
                event.version,
                event.version,
                1,
                /* isWhole= */ true,
                /* endsPartition= */ false,
                age,
                /* isTimed= */ true,
                part,
                Set.of(event.id()),
                causes));
      }
    }
    return new FoundStream(
        "S|" + stream, rowOf(stream, own, deletion, timeline), batches, logged, List.of());
  }

  private Outcome outcome(Event event, Timeline timeline, long moment) {
    if (event.committed > moment) {
      return Outcome.UNDECIDED;
    }
    return switch (timeline.of(event.committed)) {
      case OLD -> Outcome.COMMITTED_LONG_BEFORE;
      case RECENT -> Outcome.COMMITTED;
      case LATE ->
          bug == Bug.IGNORES_THE_TIME_OF_COMMITS ? Outcome.COMMITTED : Outcome.COMMITTED_LATER;
    };
  }

  private Optional<FoundStream.Row> rowOf(
      int stream, List<Event> own, Deletion deletion, Timeline timeline) {
    long moment = moment();
    if (own.isEmpty() || own.get(0).sent - 1 > moment) {
      return Optional.empty();
    }
    boolean hasDeletion = deletion.recorded() <= moment;
    Age born = timeline.byWriter(writerOf(stream), clock(stream, own.get(0).sent - 1));
    Age changed =
        hasDeletion && bug != Bug.IGNORES_THE_TIME_OF_DELETIONS
            ? timeline.of(deletion.recorded())
            : Age.OLD;
    var owner = new StreamOwnership(writerOf(stream), 1, 0, hasDeletion ? deletion.to() : 0, null);
    return Optional.of(
        new FoundStream.Row(
            owner,
            bug == Bug.IGNORES_THE_AGE_OF_STREAMS ? Age.OLD : born,
            born,
            changed,
            /* isCut= */ false));
  }

  private Optional<String> check(Event event, List<StreamCut> cuts) {
    StreamCut cut = cuts.get(event.stream);
    boolean isKept = event.version <= cut.head() && event.version > cut.deletedTo();
    boolean isExact = began == CUT && applicationSkew == 0;
    Deletion deletion = deletions.get(event.stream);
    boolean isDeleted =
        deletion != null && event.version <= deletion.to() && deletion.recorded() <= CUT;
    // An event's own time counts only until its log has the next row.
    long margin = 2 * measuringError + (applicationSkew == 0 ? 1 : 200);
    if (event.acknowledged < CUT - margin && !isKept && !isDeleted && cut.loss().isEmpty()) {
      return Optional.of("lost in silence: " + event.id());
    } else if (isExact
        && event.version == 1
        && event.sent - 1 > CUT
        && (cut.exists() || cut.loss().isPresent())) {
      return Optional.of("a younger stream exists: " + event.id());
    } else if (!isKept) {
      return Optional.empty();
    } else if (event.transaction != null
        && events.stream()
            .anyMatch(it -> event.transaction.equals(it.transaction) && isRemoved(it, cuts))) {
      return Optional.of("half a transaction: " + event.id());
    }
    Event cause = event.cause;
    boolean isLinked =
        cause != null
            && event.namesCause
            && cuts.get(cause.stream).removed().stream().anyMatch(it -> it.last() == cause.version);
    return cause != null
            && (isExact || (isLinked && applicationSkew == 0))
            && isRemoved(cause, cuts)
        ? Optional.of("decided on a removed event: " + event.id())
        : Optional.empty();
  }

  private static boolean isRemoved(Event event, List<StreamCut> cuts) {
    return event.version > cuts.get(event.stream).head() && cuts.get(event.stream).loss().isEmpty();
  }
}
