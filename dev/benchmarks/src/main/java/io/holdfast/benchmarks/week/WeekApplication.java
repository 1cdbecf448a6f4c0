// SPDX-License-Identifier: Apache-2.0
package io.holdfast.benchmarks.week;

import static java.util.stream.Collectors.joining;

import io.holdfast.benchmarks.harness.Worker;
import io.holdfast.benchmarks.subject.HoldfastNode;
import io.holdfast.benchmarks.subject.WriterSystem;
import io.holdfast.benchmarks.week.WeekConsumers.Due;
import io.holdfast.benchmarks.week.WeekConsumers.Fired;
import io.holdfast.benchmarks.week.WeekEntry.Kind;
import io.holdfast.benchmarks.week.WeekLoad.Sent;
import io.holdfast.eventstore.AppendBatchInput;
import io.holdfast.eventstore.AppendToStreams;
import io.holdfast.eventstore.Blocking;
import io.holdfast.eventstore.EventStore;
import io.holdfast.eventstore.NewEvent;
import io.holdfast.eventstore.ReadStreamOptions;
import io.holdfast.eventstore.StreamDomainEvent;
import io.holdfast.eventstore.decider.CommandService;
import io.holdfast.eventstore.decider.StatePolicy;
import io.holdfast.eventstore.decider.StreamDecider;
import io.holdfast.workflows.WorkflowEvent;
import java.io.IOException;
import java.util.List;
import java.util.Random;
import org.apache.pekko.NotUsed;
import org.apache.pekko.persistence.query.Offset;
import org.apache.pekko.stream.javadsl.Sink;
import org.apache.pekko.stream.javadsl.Source;

/** An application node of {@code ./benchmark week}, with the default settings of Holdfast. */
public final class WeekApplication implements WeekNode {
  static final String KEYSPACE = "holdfast";
  static final int CONTENDED_STREAMS = 12;

  private static final int STREAMS = 100;
  private static final int MAX_READY_CALLS = 5;

  record Noted(String name) {}

  private static final class Notes implements StreamDecider<String, Long, Noted> {
    @Override
    public Long initialState() {
      return 0L;
    }

    @Override
    public StatePolicy<Long> statePolicy() {
      return StatePolicy.immutable();
    }

    @Override
    public List<Noted> decide(String name, Long count) {
      return List.of(new Noted(name));
    }

    @Override
    public Long evolve(Long count, Noted event) {
      return count + 1;
    }
  }

  private final String name;
  private final WriterSystem node;
  private final EventStore store;
  private final WeekLoad load;
  private final WeekActors actors;
  private final WeekConsumers consumers;

  private WeekApplication(WeekLoad.Start start, List<String> managers) throws IOException {
    name = start.name();
    load = new WeekLoad(start);
    node = WriterSystem.start(start.cassandra(), "week", settings(start));
    store = EventStore.of(node.system(), Noted.class, WorkflowEvent.class, Due.class, Fired.class);
    actors = new WeekActors(node.system(), load, name, Kind.STOPPED_ACTOR);
    consumers = new WeekConsumers(store, load, managers);
    CommandService<String, Long, Noted> commands =
        CommandService.of(store, new Notes(), Noted.class);
    Random random = new Random(name.hashCode());
    load.add(Kind.APPEND, 4, call -> append("Order|" + random.nextInt(STREAMS)));
    load.add(
        Kind.NEW_STREAM,
        managers.size(),
        call -> append("%s|%s-%s".formatted(managers.get(call % managers.size()), name, call)));
    load.add(Kind.CONTENDED_APPEND, 0, call -> append("Hot|" + call % CONTENDED_STREAMS));
    ReadStreamOptions latest = ReadStreamOptions.all().reversed().limit(10);
    load.add(
        Kind.READ,
        4,
        call -> new Sent(store.readStream("Order|" + random.nextInt(STREAMS), latest)));
    load.add(
        Kind.COMMAND,
        2,
        call -> {
          String stream = "Cart|" + random.nextInt(STREAMS);
          String event = load.event(stream);
          return new Sent(commands.handle(stream, event), event);
        });
    load.add(Kind.TRANSACTION, 1, this::transfer);
    load.add(Kind.PERSIST, 4, actors::persist);
    load.add(Kind.ACTOR_START, 1, actors::start);
    load.add(Kind.DURABLE_STATE, 2, actors::writeState);
  }

  record Start(WeekLoad.Start process, List<String> managers) implements Worker<WeekNode> {
    @Override
    public WeekNode start() throws IOException {
      return new WeekApplication(process, managers);
    }
  }

  private static String settings(WeekLoad.Start start) {
    return WriterSystem.CLUSTER
        + """
        holdfast.cassandra.schema.replication { class = NetworkTopologyStrategy, %s = %s }
        pekko {
          persistence.journal.plugin = "holdfast.journal"
          persistence.snapshot-store.plugin = "holdfast.snapshot-store"
          persistence.state.plugin = "holdfast.durable-state-store"
          remote.artery.canonical.port = %s
          cluster.seed-nodes = [%s]
          # Pekko's defaults, which the other benchmarks change.
          loglevel = INFO
          coordinated-shutdown.run-by-jvm-shutdown-hook = on
          jvm-shutdown-hooks = on
        }
        """
            .formatted(
                start.cassandra().datacenter(),
                start.cassandra().replicas(),
                start.port(),
                start.seeds().stream()
                    .map(port -> "\"%s\"".formatted(address(port)))
                    .collect(joining(", ")));
  }

  static String address(int port) {
    return "pekko://week@127.0.0.1:" + port;
  }

  static String nameOf(StreamDomainEvent<?> event) {
    return event.payloadAs(Noted.class).name();
  }

  private static AppendBatchInput batch(String event) {
    return AppendBatchInput.of(WeekEntry.streamOf(event), List.of(NewEvent.of(new Noted(event))));
  }

  private Sent append(String stream) {
    String event = load.event(stream);
    return new Sent(store.appendBatch(batch(event)), event);
  }

  /** Each node has its own accounts, so that no transaction is right to report a conflict. */
  private Sent transfer(int call) {
    String debit = load.event("Debit|%s-%s".formatted(name, call % 20));
    String credit = load.event("Credit|%s-%s".formatted(name, call % 20));
    return new Sent(
        store.appendAll(AppendToStreams.of(batch(debit), batch(credit))), debit, credit);
  }

  @Override
  public void getReady(boolean isFirstStart) {
    if (isFirstStart) {
      load.burst(List.of(Kind.PERSIST), WeekActors.RESIDENT, 0);
    }
    awaitReady();
    // A cold JVM without cores of its own would fall behind the steady load.
    load.oneByOne(isFirstStart ? 5 : 1);
  }

  @Override
  public void inherit(String from) {
    actors.inherit(from);
  }

  @Override
  public List<String> instances() {
    return consumers.instances();
  }

  @Override
  public void steady(boolean on) throws Exception {
    load.steady(on);
  }

  @Override
  public void burst(List<Kind> kinds, int callers, long millis) {
    load.burst(kinds, callers, millis);
  }

  @Override
  public void awaitCalls() throws Exception {
    load.awaitCalls();
  }

  /** Asks again after a failure, so that the run goes on. Each failure counts. */
  private void awaitReady() {
    for (int call = 0; call < MAX_READY_CALLS; call++) {
      if (load.record(Kind.READY, System.currentTimeMillis(), new Sent(store.ready())).join()) {
        return;
      }
    }
    throw new IllegalStateException("ready() has failed %s times".formatted(MAX_READY_CALLS));
  }

  @Override
  public WeekReport.Found inspect(List<String> streams) {
    consumers.awaitDeliveries();
    return new WeekReport.Found(
        all(Source.from(streams).flatMapMerge(16, this::eventsOf)),
        all(
            HoldfastNode.readJournal(node)
                .<String>currentEventsBySlices(WeekActors.TYPE, 0, 1_023, Offset.noOffset())
                .map(envelope -> envelope.event())));
  }

  private Source<String, NotUsed> eventsOf(String stream) {
    return stream.startsWith(WeekActors.TYPE)
        ? HoldfastNode.readJournal(node)
            .currentEventsByPersistenceId(stream, 1, Long.MAX_VALUE)
            .map(envelope -> (String) envelope.event())
        : store.streamEvents(stream, ReadStreamOptions.all()).map(WeekApplication::nameOf);
  }

  private List<String> all(Source<String, NotUsed> events) {
    return Blocking.await(events.runWith(Sink.seq(), node.system()));
  }
}
