// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.cassandra.log;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import com.datastax.oss.driver.api.core.ProtocolVersion;
import com.datastax.oss.driver.api.core.type.codec.TypeCodecs;
import io.holdfast.internal.writerlog.LogEntry;
import io.holdfast.internal.writerlog.LogRow;
import io.holdfast.internal.writerlog.MergedLogs;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.BiConsumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * A row with two lanes and its marker, cell by cell on three replicas, in every order of writes,
 * reads and repairs. The search of the fence takes a log row that a reader has passed for durable.
 * This search shows that it is: every quorum can then read it whole.
 *
 * <p>Rows are decoded and merged by the code of production. The second read of {@code
 * EntryVerdicts} is modelled; {@code ReaderCostsTest} tests it live.
 */
class LanesSearchTest {
  enum Bug {
    NONE,
    /** A reader settles a row of which it has read only some lanes. */
    PART_SETTLED,
    /** A read of all lanes accepts a row that lacks one. */
    MISSING_LANE_IGNORED,
    /** The writer makes a row final before a quorum has it. */
    FINAL_BEFORE_QUORUM
  }

  private static final UUID WRITER = new UUID(0, 1);
  private static final int[][] QUORUMS = {{0, 1}, {0, 2}, {1, 2}};

  // A replica has a bit for each cell. The streams "A" and "a" are in the lanes 2 and 3.
  private static final int HEADER = 1;
  private static final int MARKER = 2;
  private static final int ENTRIES = 0b1100;
  private static final int WHOLE = HEADER | ENTRIES;
  private static final List<Lanes> READERS =
      Stream.of(0b100, 0b1000, ENTRIES, 0b10000).map(Lanes::new).toList();
  private static final LogRow ROW = row(1, "A", "a");

  /**
   * @param answered a bit for each replica that has answered the write of the row
   * @param held the row that a reader is about to settle, if any
   * @param passed how many rows some offset has passed
   */
  private record State(List<Integer> replicas, int answered, List<LogRow> held, long passed) {
    State store(int cells, int... targets) {
      List<Integer> changed = new ArrayList<>(replicas);
      for (int target : targets) {
        changed.set(target, changed.get(target) | cells);
      }
      return new State(changed, answered, held, passed);
    }

    int select(int[] quorum, Lanes lanes) {
      return (replicas.get(quorum[0]) | replicas.get(quorum[1])) & (HEADER | MARKER | lanes.bits());
    }

    State reading(List<LogRow> unsettled, long taken) {
      return new State(replicas, answered, unsettled, Math.max(passed, taken));
    }
  }

  private static LogRow row(long position, String... streams) {
    List<LogEntry> entries =
        Stream.of(streams).map(id -> new LogEntry(id, 1, 1, 1, Set.of(), Set.of())).toList();
    return new LogRow(position, entries, position, Map.of(), Map.of(), List.of(), 1, Instant.EPOCH);
  }

  private static List<LogRow> decode(int found, Lanes required) {
    LaneEntries stored = LaneEntries.encode(ROW);
    Map<Long, ByteBuffer> map = new TreeMap<>(stored.cells());
    IntStream.of(2, 3)
        .filter(lane -> !new Lanes(found).has(lane))
        .forEach(lane -> map.remove(Lanes.key(lane, 0)));
    Cells cells =
        new Cells(
            List.of(
                requireNonNull(
                    TypeCodecs.mapOf(TypeCodecs.BIGINT, TypeCodecs.BLOB)
                        .encode(map, ProtocolVersion.V4))));
    LaneHeader header = LaneHeader.decode(LaneHeader.encode(ROW, stored.order()));
    if ((found & HEADER) == 0 || !header.isComplete(cells, required)) {
      return List.of();
    }
    LogRow first = header.with(cells, WRITER);
    return (found & MARKER) == 0 ? List.of(first) : List.of(first, row(2));
  }

  private static void write(State state, Bug bug, BiConsumer<String, State> next) {
    for (int replica = 0; replica < 3; replica++) {
      next.accept(
          "the row reaches " + replica,
          new State(
                  state.replicas(), state.answered() | (1 << replica), state.held(), state.passed())
              .store(WHOLE, replica));
      if (Integer.bitCount(state.answered()) >= 2 || bug == Bug.FINAL_BEFORE_QUORUM) {
        next.accept("the marker reaches " + replica, state.store(MARKER, replica));
      }
    }
  }

  /** A read repairs only the cells that it selects. It may fail after one replica. */
  private static void read(State state, int[] quorum, Lanes lanes, BiConsumer<String, State> next) {
    String label = "a read of %s on %s".formatted(lanes, Arrays.toString(quorum));
    int found = state.select(quorum, lanes);
    for (int replica : quorum) {
      next.accept(label + " repairs " + replica, state.store(found, replica));
    }
    MergedLogs merged = new MergedLogs(_ -> false);
    merged.add(WRITER, LogRow.FIRST_POSITION);
    merged.read(WRITER, decode(found, lanes));
    long taken = Stream.generate(merged::take).takeWhile(Optional::isPresent).count();
    next.accept(
        label,
        state.store(found, quorum).reading(merged.undecided(WRITER).stream().toList(), taken));
  }

  private static State settle(State state, int[] quorum, Bug bug) {
    if (Lanes.ALL.areIn(state.held()) || bug == Bug.PART_SETTLED) {
      return state.reading(List.of(), 1);
    }
    int found = state.select(quorum, Lanes.ALL);
    List<LogRow> rows = decode(found, bug == Bug.MISSING_LANE_IGNORED ? Lanes.NONE : Lanes.ALL);
    return state.store(found, quorum).reading(List.of(), rows.isEmpty() ? 0 : 1);
  }

  /** A shortest trace to a violation, if there is one. */
  private static Optional<String> search(Bug bug) {
    State first = new State(List.of(0, 0, 0), 0, List.of(), 0);
    Map<State, String> traces = new HashMap<>(Map.of(first, ""));
    Deque<State> open = new ArrayDeque<>(List.of(first));
    while (!open.isEmpty()) {
      State state = open.remove();
      BiConsumer<String, State> next =
          (step, later) -> {
            if (traces.putIfAbsent(later, traces.get(state) + step + "\n") == null) {
              open.add(later);
            }
          };
      write(state, bug, next);
      for (int[] quorum : QUORUMS) {
        if (decode(state.select(quorum, Lanes.ALL), Lanes.ALL).size() < state.passed()) {
          return Optional.of(
              traces.get(state) + "=> a passed row is not on " + Arrays.toString(quorum));
        }
        READERS.forEach(lanes -> read(state, quorum, lanes, next));
        if (!state.held().isEmpty()) {
          next.accept(
              "the reader settles on " + Arrays.toString(quorum), settle(state, quorum, bug));
        }
      }
    }
    assertThat(traces.keySet()).extracting(State::passed).contains(1L, 2L);
    return Optional.empty();
  }

  @ParameterizedTest
  @EnumSource(Bug.class)
  void aPassedRowIsLostOnlyWithAPlantedBug(Bug bug) {
    Optional<String> trace = search(bug);
    System.out.println(bug + "\n" + trace.orElse("nothing found"));

    assertThat(trace.isPresent()).as("%s", trace).isEqualTo(bug != Bug.NONE);
  }
}
