// SPDX-License-Identifier: Apache-2.0
package io.holdfast.benchmarks.subject;

import io.holdfast.benchmarks.harness.Figures;
import io.holdfast.benchmarks.harness.Measurement;
import io.holdfast.benchmarks.harness.UsedHeap;
import io.holdfast.benchmarks.load.ClosedLoop;
import io.holdfast.benchmarks.load.EventWriter;
import io.holdfast.benchmarks.load.Load;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.persistence.query.javadsl.CurrentEventsByPersistenceIdQuery;
import org.apache.pekko.stream.javadsl.Sink;

/**
 * Typed persistent actors on a journal. They are told what to persist and are never asked for their
 * state.
 */
final class ActorSubject implements Subject {
  private final WriterSystem system;
  private final CurrentEventsByPersistenceIdQuery queries;
  private final Set<Load.StoredStreams> prepared = new HashSet<>();
  private int occupations;

  /**
   * @param system is closed with this subject
   * @param queries of the journal
   */
  ActorSubject(WriterSystem system, CurrentEventsByPersistenceIdQuery queries) {
    this.system = system;
    this.queries = queries;
  }

  @Override
  public void prepare(Load load) throws Exception {
    if (load instanceof Load.Recover recover) {
      store(recover.stored());
    } else if (load instanceof Load.Read read) {
      store(read.stored());
    }
  }

  private void store(Load.StoredStreams stored) throws Exception {
    if (!prepared.add(stored)) {
      return;
    }
    Map<String, ActorRef<EventWriter.Write>> writers = new LinkedHashMap<>();
    stored.store((id, events) ->
        write(writers.computeIfAbsent(id, absent -> system.writer(id, Set.of())), events));
    stop(new ArrayList<>(writers.values()));
  }

  private static CompletionStage<?> write(ActorRef<EventWriter.Write> writer, int events) {
    CompletableFuture<Long> written = new CompletableFuture<>();
    writer.tell(new EventWriter.Write(events, written::complete));
    return written;
  }

  private void stop(List<ActorRef<EventWriter.Write>> writers) throws Exception {
    ClosedLoop.send(writers.size(), writer -> system.stop(writers.get(writer)));
    writers.clear();
  }

  @Override
  public Figures measure(Load load, Duration window) throws Exception {
    return switch (load) {
      case Load.Append append -> Figures.of(system.measure(append, window), append.events());
      case Load.Recover recover ->
          Figures.of("actors/s", system.measure(load, window), recover.stored().events());
      case Load.Read read -> read(read, window);
      case Load.Occupy occupy -> occupy(occupy.streams());
      default -> throw Subject.cannot(this, load);
    };
  }

  private Figures read(Load.Read read, Duration window) throws Exception {
    Load.StoredStreams stored = read.stored();
    Measurement measurement =
        stored.inTurn(read.inFlight(), system.recorder(window), stream -> readAll(stored, stream));
    return Figures.of("streams/s", measurement, stored.events());
  }

  private CompletionStage<?> readAll(Load.StoredStreams stored, int stream) {
    return queries
        .currentEventsByPersistenceId(stored.id(stream), 0, Long.MAX_VALUE)
        .runWith(Sink.fold(0, (count, event) -> count + 1), system.system())
        .thenAccept(count -> stored.requireAll(stream, count));
  }

  private Figures occupy(int count) throws Exception {
    String name = "occupy-" + occupations++ + "-";
    long before = UsedHeap.bytes();
    List<ActorRef<EventWriter.Write>> writers = new ArrayList<>();
    ClosedLoop.send(
        count,
        number -> {
          writers.add(system.writer(name + number, Set.of()));
          return write(writers.get(number), 1);
        });
    long active = UsedHeap.bytes();
    stop(writers);
    return Figures.ofMemory(count, active - before, UsedHeap.bytes() - before);
  }

  @Override
  public void close() {
    system.close();
  }
}
