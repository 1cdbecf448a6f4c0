// SPDX-License-Identifier: Apache-2.0
package io.holdfast.cli.mistakes;

import static io.holdfast.cli.Application.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.holdfast.cli.Application;
import io.holdfast.cli.Application.Total;
import io.holdfast.eventstore.AppendBatchInput;
import io.holdfast.eventstore.AppendBatchResult;
import io.holdfast.eventstore.AppendToStreams;
import io.holdfast.eventstore.NewEvent;
import io.holdfast.eventstore.StreamDomainEvent;
import io.holdfast.eventstore.decider.CommandService;
import io.holdfast.feed.FeedFilter;
import io.holdfast.feed.FeedOffset;
import io.holdfast.test.TcpRelay;
import io.holdfast.testkit.CassandraExtension;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.IntStream;
import org.apache.pekko.stream.javadsl.Sink;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/**
 * Seeded losses and remedies, with an oracle of the acknowledged events. Once a node has seen a
 * loss, all readers agree, and no version is acknowledged twice, except after an emptying or a
 * return to service. {@code -Dholdfast.test.seed=…} repeats a run, and {@code
 * -Dholdfast.test.rounds=30} makes it longer.
 */
@Tag("slow")
@Tag("cli")
class RandomLossesTest {
  @RegisterExtension static final CassandraExtension CASSANDRA = CassandraExtension.shared();

  private static final int ROUNDS =
      Integer.getInteger("holdfast.test.rounds", Loss.values().length);

  /** More than a node remembers, so that a wide loss also hits streams outside its sample. */
  private static final List<String> STREAMS =
      IntStream.range(0, 40).mapToObj(i -> "Account|" + i).toList();

  private static final String DELETE =
      "DELETE FROM KS.events WHERE persistence_id = ? AND partition_nr = 0";

  private enum Loss {
    LAST_BATCH,
    PARTITION_OF_BUSY_STREAM,
    TRANSACTION,
    MANY_STREAMS,
    TRUNCATED_EVENTS,
    EMPTIED_STORE
  }

  private final long seed = Long.getLong("holdfast.test.seed", System.nanoTime());
  private final Random random = new Random(seed);
  private final Scene scene = new Scene(CASSANDRA);

  /** By stream and version, the amounts that were acknowledged and not given up. */
  private final Map<String, NavigableMap<Long, Integer>> oracle = new TreeMap<>();

  private final Map<String, Long> highestAcknowledged = new HashMap<>();
  private final AtomicReference<Throwable> lastRefusal = new AtomicReference<>();
  private final TcpRelay relay =
      TcpRelay.start(CASSANDRA.contactPoint(), TcpRelay.Connection::plain);
  private Application node = scene.startBehind(relay);
  private CommandService<Integer, Integer, Total> accounts = Balance.on(node);

  @TempDir private Path saved = Path.of("");

  @Test
  void allReadersAgreeAndNoVersionIsUsedTwice() throws Exception {
    System.out.println("holdfast.test.seed=" + seed);
    List<Loss> losses = new ArrayList<>();
    while (losses.size() < ROUNDS) {
      losses.addAll(List.of(Loss.values()));
    }
    Collections.shuffle(losses, random);
    try (relay) {
      try {
        for (Loss loss : losses.subList(0, ROUNDS)) {
          System.out.println("Losing " + loss);
          for (String stream : STREAMS) {
            deposit(stream);
          }
          suffer(loss);
          for (String stream : STREAMS) {
            deposit(stream);
          }
          assertReadersAgree(node);
        }
        try (Application other = scene.start()) {
          assertReadersAgree(other);
        }
      } finally {
        node.close();
      }
    }
  }

  private void suffer(Loss loss) throws Exception {
    List<String> shuffled = new ArrayList<>(STREAMS);
    Collections.shuffle(shuffled, random);
    String first = shuffled.get(0);
    switch (loss) {
      case LAST_BATCH -> {
        deposit(first);
        loseLast(first);
        notice(first);
        accept(0, first);
      }
      case PARTITION_OF_BUSY_STREAM -> {
        deposit(first);
        scene.execute(DELETE, first);
        for (int i = random.nextInt(4); i > 0; i--) {
          tryDeposit(first);
        }
        eventsOf(first).clear();
        notice(first);
        accept(0, first);
      }
      case TRANSACTION -> {
        transfer(first, shuffled.get(1));
        scene.awaitCopy(first, eventsOf(first).lastKey());
        loseLast(first);
        notice(first);
        assertThat(accept(1, first)).contains("'" + shuffled.get(1) + "'");
      }
      case MANY_STREAMS -> {
        for (String stream : shuffled) {
          deposit(stream);
        }
        shuffled.stream().filter(stream -> random.nextInt(4) > 0).forEach(this::loseLast);
        notice("Account|unknown");
        for (String stream : STREAMS) {
          assertThat(tryDeposit(stream)).as(stream).isFalse();
        }
        scene.run(0, "streams accept-losses -y --save-to " + saved);
      }
      case TRUNCATED_EVENTS -> {
        scene.execute("TRUNCATE KS.events");
        node.close();
        Scene.assertRefused(scene.start(), "truncated");
        scene.run(0, "return-to-service --yes --force --save-to " + saved);
        forgetAll();
        start();
      }
      case EMPTIED_STORE -> {
        node.close();
        List.of("events", "streams", "transactions")
            .forEach(table -> scene.execute("TRUNCATE KS." + table));
        forgetAll();
        start();
      }
    }
  }

  private NavigableMap<Long, Integer> eventsOf(String stream) {
    return oracle.computeIfAbsent(stream, id -> new TreeMap<>());
  }

  private void loseLast(String stream) {
    scene.execute(DELETE + " AND seq_nr = ?", stream, eventsOf(stream).pollLastEntry().getKey());
  }

  private void forgetAll() {
    oracle.clear();
    highestAcknowledged.clear();
  }

  private void start() {
    node = scene.startBehind(relay);
    accounts = Balance.on(node);
  }

  /** The node looks for its writes when it reconnects. It may be restarted before the remedy. */
  private void notice(String refused) {
    relay.cut();
    await().until(() -> scene.isRefused(node, refused) && scene.hasRecordedLoss());
    if (random.nextInt(3) == 0) {
      node.close();
      start();
    }
  }

  private String accept(int code, String stream) {
    return scene
        .run(code, "stream accept-loss -y --save-to %s %s".formatted(saved, stream))
        .toString();
  }

  private void deposit(String stream) {
    await()
        .pollInSameThread()
        .pollDelay(Duration.ZERO)
        .until(() -> tryDeposit(stream) ? "stored" : lastRefusal.toString(), "stored"::equals);
  }

  private boolean tryDeposit(String stream) throws Exception {
    int amount = 1 + random.nextInt(1000);
    var decided =
        get(
            accounts
                .handle(stream, amount)
                .exceptionally(refused -> {
                  lastRefusal.set(refused);
                  return null;
                }));
    if (decided != null) {
      acknowledge(stream, decided.version(), amount);
      int sum = eventsOf(stream).values().stream().mapToInt(Integer::intValue).sum();
      assertThat(decided.state()).as("the balance of " + stream).isEqualTo(sum);
    }
    return decided != null;
  }

  private void transfer(String from, String to) throws Exception {
    var parts = AppendToStreams.of(batch(from, -1), batch(to, 1));
    Map<String, AppendBatchResult> results = get(node.store().appendAll(parts));
    acknowledge(from, results.get(from).currentVersion(), -1);
    acknowledge(to, results.get(to).currentVersion(), 1);
  }

  private static AppendBatchInput batch(String stream, int amount) {
    return AppendBatchInput.of(stream, List.of(NewEvent.of("Total", new Total(amount))));
  }

  private void acknowledge(String stream, long version, int amount) {
    assertThat(version).as(stream).isGreaterThan(highestAcknowledged.getOrDefault(stream, 0L));
    highestAcknowledged.put(stream, version);
    eventsOf(stream).put(version, amount);
  }

  private void assertReadersAgree(Application reader) throws Exception {
    List<String> expected = new ArrayList<>();
    List<String> ofStreams = new ArrayList<>();
    for (String stream : oracle.keySet()) {
      eventsOf(stream).forEach((version, amount) -> expected.add(line(stream, version, amount)));
      get(reader.store().readStream(stream)).events().forEach(event -> ofStreams.add(line(event)));
    }
    assertThat(ofStreams).isEqualTo(expected);
    assertThat(
            get(
                reader
                    .store()
                    .readAll(FeedFilter.all(), FeedOffset.beginning())
                    .map(item -> line(item.event()))
                    .runWith(Sink.seq(), reader.system())))
        .containsExactlyInAnyOrderElementsOf(expected);
  }

  private static String line(StreamDomainEvent<?> event) {
    return line(event.streamId(), event.version(), ((Total) event.payload()).events());
  }

  private static String line(String stream, long version, int amount) {
    return "%s %s: %s".formatted(stream, version, amount);
  }
}
