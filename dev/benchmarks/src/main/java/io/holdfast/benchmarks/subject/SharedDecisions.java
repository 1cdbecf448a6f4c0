// SPDX-License-Identifier: Apache-2.0
package io.holdfast.benchmarks.subject;

import io.holdfast.benchmarks.harness.Figures;
import io.holdfast.benchmarks.harness.Measurement;
import io.holdfast.benchmarks.load.ClosedLoop;
import io.holdfast.benchmarks.load.Load;
import io.holdfast.benchmarks.load.StreamEvent;
import io.holdfast.eventstore.AppendBatchInput;
import io.holdfast.eventstore.Blocking;
import io.holdfast.eventstore.EventQuery;
import io.holdfast.eventstore.EventStore;
import io.holdfast.eventstore.NewEvent;
import io.holdfast.eventstore.decider.CommandService;
import io.holdfast.eventstore.decider.DecisionModel;
import io.holdfast.eventstore.decider.ModelDecider;
import io.holdfast.eventstore.decider.StatePolicy;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.stream.IntStream;

/**
 * Measures decisions on shared streams. Each stream is new to the node, so the first decision reads
 * all its events. The later ones are about other courses, as long as the stream has some.
 */
final class SharedDecisions {
  private static final String FIRST = "first decision µs";

  /** The events of a course. They are spread evenly over the stream. */
  private static final int STUDENTS = 29;

  /** The decisions on one stream after the first. Each adds an event. */
  private static final int DECISIONS = 100;

  private static final StreamEvent.Written EVENT =
      (StreamEvent.Written) StreamEvent.written(1).get(0).payload();

  /** Its own events belong to no course, so that all decisions read equally many. */
  private static final class Enrolment
      implements ModelDecider<String, Integer, StreamEvent.Written> {
    @Override
    public DecisionModel<Integer> model(String course) {
      return DecisionModel.of(
          EventQuery.types("Written").withTags(course),
          StreamEvent.Written.class,
          0,
          (students, event) -> students + 1,
          StatePolicy.immutable());
    }

    @Override
    public List<StreamEvent.Written> decide(String course, Integer students) {
      if (students < STUDENTS) {
        throw new IllegalStateException("%s has only %s events".formatted(course, students));
      }
      return List.of(EVENT);
    }

    @Override
    public Set<String> tags(StreamEvent.Written event) {
      return Set.of("course:none");
    }
  }

  private SharedDecisions() {}

  /** Stores and uses one stream after the other, until the time is over. */
  static Figures measure(EventStore store, int events, Duration window) throws Exception {
    var service = CommandService.of(store, new Enrolment());
    int courses = events / STUDENTS;
    Measurement.Recorder first = new Measurement.Recorder();
    Measurement.Recorder later = new Measurement.Recorder();
    long began = System.nanoTime();
    do {
      String stream = "School|" + UUID.randomUUID();
      store(store, stream, new Load.StoredStreams(1, events), courses);
      for (int i = 0; i <= DECISIONS; i++) {
        long start = System.nanoTime();
        Blocking.await(service.handle(stream, "course:" + i % courses));
        (i == 0 ? first : later).record(System.nanoTime() - start);
      }
    } while (System.nanoTime() - began < window.toNanos());
    Map<String, Double> values = new LinkedHashMap<>(Figures.ofLatencies(later.close()).values());
    values.put(FIRST, first.close().percentile(50));
    return new Figures(values);
  }

  /** Each event has the tag of its course, and one of its own. */
  private static void store(EventStore store, String stream, Load.StoredStreams size, int courses)
      throws Exception {
    ClosedLoop.send(
        size.chunks(),
        chunk -> {
          int from = chunk * size.chunkEvents(0);
          List<NewEvent<StreamEvent.Written>> events =
              IntStream.range(from, from + size.chunkEvents(chunk))
                  .mapToObj(n -> NewEvent.of(EVENT).withTags("course:" + n % courses, "own:" + n))
                  .toList();
          return store.appendBatch(AppendBatchInput.of(stream, events));
        });
  }
}
