// SPDX-License-Identifier: Apache-2.0
package io.holdfast.benchmarks.subject;

import static io.holdfast.eventstore.Blocking.await;

import io.holdfast.benchmarks.harness.Figures;
import io.holdfast.benchmarks.harness.Measurement;
import io.holdfast.benchmarks.load.Load;
import io.holdfast.benchmarks.load.Requests;
import io.holdfast.benchmarks.load.StreamEvent;
import io.holdfast.eventstore.EventStore;
import io.holdfast.eventstore.decider.CommandService;
import io.holdfast.eventstore.decider.StatePolicy;
import io.holdfast.eventstore.decider.StateSnapshots;
import io.holdfast.eventstore.decider.StreamDecider;
import io.holdfast.eventstore.protocol.StreamCommand;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.AskPattern;
import org.apache.pekko.cluster.sharding.ShardRegion.CurrentShardRegionState;
import org.apache.pekko.cluster.sharding.typed.GetShardRegionState;
import org.apache.pekko.cluster.sharding.typed.javadsl.ClusterSharding;
import org.apache.pekko.cluster.sharding.typed.javadsl.EntityTypeKey;

/** Commands to streams, through a {@link CommandService} with snapshots. */
public final class Commands {
  private static final Duration ANSWER = Duration.ofSeconds(60);

  /** Counts events. A command says how many to add. */
  private static final class Count implements StreamDecider<Integer, Long, StreamEvent.Written> {
    @Override
    public Long initialState() {
      return 0L;
    }

    @Override
    public StatePolicy<Long> statePolicy() {
      return StatePolicy.immutable();
    }

    @Override
    public List<StreamEvent.Written> decide(Integer added, Long count) {
      return StreamEvent.written(added).stream()
          .map(event -> (StreamEvent.Written) event.payload())
          .toList();
    }

    @Override
    public Long evolve(Long count, StreamEvent.Written event) {
      return count + 1;
    }
  }

  private final ActorSystem<?> system;
  private final EventStore store;
  private final EntityTypeKey<StreamCommand> streams;
  private final CommandService<Integer, Long, StreamEvent.Written> remembering;

  /**
   * @param system hosts streams of the store
   */
  Commands(ActorSystem<?> system, EventStore store, EntityTypeKey<StreamCommand> streams) {
    this.system = system;
    this.store = store;
    this.streams = streams;
    this.remembering = newService();
  }

  private CommandService<Integer, Long, StreamEvent.Written> newService() {
    return CommandService.of(store, new Count(), StreamEvent.Written.class)
        .withSnapshots(StateSnapshots.of("count", 1, Long.class));
  }

  /** Handles a command that adds nothing, as a node does that has just started. */
  void decide(Load.StoredStreams stored, int stream) {
    handle(newService(), stored, stream, 0);
  }

  private static void handle(
      CommandService<Integer, Long, StreamEvent.Written> service,
      Load.StoredStreams stored,
      int stream,
      int added) {
    stored.requireAll(stream, await(service.handle(stored.id(stream), added)).state());
  }

  /**
   * @param window opens the window of the measurement
   */
  Figures measure(Load.Handle load, Supplier<Measurement.Recorder> window) throws Exception {
    List<Integer> chosen = streams(load);
    return Requests.measure(
        chosen, window.get(), stream -> handle(remembering, load.stored(), stream, 1));
  }

  /** The streams that live where the load wants them. Loads the states of all. */
  private List<Integer> streams(Load.Handle load) {
    Load.StoredStreams stored = load.stored();
    for (int stream : stored.numbers()) {
      handle(remembering, stored, stream, 0);
    }
    if (load.place() == Load.Place.ANY) {
      return stored.numbers();
    }
    Set<String> here = streamsOn(system, streams);
    boolean isHere = load.place() == Load.Place.SAME_NODE;
    return stored.numbers().stream()
        .filter(stream -> here.contains(stored.id(stream)) == isHere)
        .toList();
  }

  /** The streams whose actors run on a node. */
  public static Set<String> streamsOn(ActorSystem<?> system) {
    String type = system.settings().config().getString("holdfast.event-store.entity-type");
    return streamsOn(system, EntityTypeKey.create(StreamCommand.class, type));
  }

  private static Set<String> streamsOn(
      ActorSystem<?> system, EntityTypeKey<StreamCommand> streams) {
    CompletionStage<CurrentShardRegionState> region =
        AskPattern.ask(
            ClusterSharding.get(system).shardState(),
            replyTo -> new GetShardRegionState(streams, replyTo),
            ANSWER,
            system.scheduler());
    return await(region).getShards().stream()
        .flatMap(shard -> shard.getEntityIds().stream())
        .collect(Collectors.toSet());
  }
}
