// SPDX-License-Identifier: Apache-2.0
package io.holdfast.cli.upgrade;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.stream.Collectors.joining;

import io.holdfast.eventstore.AppendBatchInput;
import io.holdfast.eventstore.EventStore;
import io.holdfast.eventstore.NewEvent;
import io.holdfast.eventstore.StreamDomainEvent;
import io.holdfast.eventstore.UnavailableException;
import io.holdfast.eventstore.subscription.DurableSubscription;
import io.holdfast.feed.FeedFilter;
import io.holdfast.feed.FeedOffset;
import io.holdfast.journal.HoldfastHealthCheck;
import io.holdfast.serialization.JsonEvent;
import io.holdfast.serialization.JsonEventSerializer;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.locks.LockSupport;
import org.apache.pekko.actor.CoordinatedShutdown;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.cluster.Cluster;
import org.apache.pekko.cluster.sharding.ClusterSharding;
import org.apache.pekko.cluster.sharding.ShardRegion;
import org.apache.pekko.pattern.Patterns;
import org.apache.pekko.stream.javadsl.Sink;

/**
 * The program of a node. It is also compiled against the latest release, so it uses only the API
 * that both have. It answers each line of its input with one line that begins with {@code answer}.
 */
public final class NodeProgram {
  private static final int CLIENTS = 4;
  public static final int STREAMS = 40;

  private final ActorSystem<Void> system = ActorSystem.create(Behaviors.empty(), "upgrade");
  private final EventStore store = EventStore.builder(system).serializer(splitting()).start();
  private final CompletableFuture<DurableSubscription> subscription = new CompletableFuture<>();
  private final List<Thread> clients = new ArrayList<>();
  private volatile boolean isLoading = true;

  private NodeProgram() {}

  /** Reads an event of the type {@code Pair} as two. */
  public static JsonEventSerializer splitting() {
    return JsonEventSerializer.lossless()
        .upcaster(
            "Pair",
            1,
            Set.of("Bad", "Slow"),
            pair ->
                List.of(
                    new JsonEvent("Bad", 1, pair.payload()),
                    new JsonEvent("Slow", 1, pair.payload())))
        .build();
  }

  public static void main(String[] arguments) throws IOException {
    NodeProgram node = new NodeProgram();
    BufferedReader input = new BufferedReader(new InputStreamReader(System.in, UTF_8));
    for (String line = input.readLine(); line != null; line = input.readLine()) {
      try {
        System.out.println("answer " + node.run(line.split(" ", -1)));
      } catch (RuntimeException | InterruptedException e) {
        System.out.println("answer failed: " + e);
      }
    }
    Runtime.getRuntime().halt(0);
  }

  private Object run(String[] words) throws InterruptedException {
    return switch (words[0]) {
      case "status" -> Cluster.get(system).selfMember().status();
      case "ready" -> done(store.ready());
      case "shards" -> countShards();
      case "append" -> done(store.appendBatch(event(words[1], words[2], UUID.randomUUID())));
      case "problems" -> new HoldfastHealthCheck(system.classicSystem()).recentProblems().keySet();
      case "read" ->
          get(store.readStream(words[1])).events().stream()
              .map(NodeProgram::describe)
              .collect(joining(","));
      case "feed" ->
          String.join(
              ",",
              get(
                  store
                      .readAll(FeedFilter.all(), FeedOffset.beginning())
                      .map(item -> describe(item.event()))
                      .runWith(Sink.seq(), system)));
      case "subscribe" ->
          done(
              DurableSubscription.named("all")
                  .instances(2)
                  .start(store, item -> handle(item.event()))
                  .started()
                  .thenAccept(subscription::complete));
      case "parked" -> get(get(subscription).parked()).size();
      case "load" -> startLoad();
      case "rest" -> stopLoad();
      case "stop" ->
          done(CoordinatedShutdown.get(system).runAll(CoordinatedShutdown.jvmExitReason()));
      default -> throw new IllegalArgumentException(words[0]);
    };
  }

  private static CompletionStage<Boolean> handle(StreamDomainEvent<?> event) {
    System.out.println("handled " + describe(event));
    return completedFuture(true);
  }

  private String startLoad() {
    for (int client = 0; client < CLIENTS; client++) {
      int first = client * STREAMS / CLIENTS;
      clients.add(new Thread(() -> load(first)));
    }
    clients.forEach(Thread::start);
    return "done";
  }

  /** Never retries, so each id may be stored only once. */
  private void load(int first) {
    for (int i = first; isLoading; i++) {
      // At full speed, the clients leave a starting node too little CPU time.
      LockSupport.parkNanos(Duration.ofMillis(100).toNanos());
      String stream = "Load|" + (i % STREAMS);
      UUID id = UUID.randomUUID();
      try {
        long version = get(store.appendBatch(event(stream, "Counted", id))).currentVersion();
        System.out.println("stored " + stream + "/" + version + "/" + id);
      } catch (RuntimeException e) {
        System.out.println(
            (e.getCause() instanceof UnavailableException ? "refused " : "unknown ") + e);
      }
    }
  }

  private String stopLoad() throws InterruptedException {
    isLoading = false;
    for (Thread client : clients) {
      client.join();
    }
    return "done";
  }

  private static AppendBatchInput event(String stream, String type, UUID id) {
    return AppendBatchInput.of(
        stream, List.of(NewEvent.of(type, Map.of("n", 1)).withId(id.toString())));
  }

  private static String describe(StreamDomainEvent<?> event) {
    return event.streamId() + "/" + event.version() + "/" + event.id();
  }

  private int countShards() {
    var region = ClusterSharding.get(system).shardRegion("holdfast-stream");
    Object stats =
        get(Patterns.ask(region, ShardRegion.getRegionStatsInstance(), Duration.ofSeconds(10)));
    return ((ShardRegion.ShardRegionStats) stats).getStats().size();
  }

  private static String done(CompletionStage<?> stage) {
    return get(stage.thenApply(result -> "done"));
  }

  /** The test limits its wait for each answer. */
  private static <T> T get(CompletionStage<T> stage) {
    return stage.toCompletableFuture().join();
  }
}
