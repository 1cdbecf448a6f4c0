// SPDX-License-Identifier: Apache-2.0
package io.holdfast.it.restart;

import static org.awaitility.Awaitility.await;

import io.holdfast.internal.pekko.EndedActors;
import io.holdfast.it.restart.Counter.Snapshots;
import io.holdfast.it.restart.Witness.Point;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.ActorSystem;

/**
 * The seeded life of one persistence id on two nodes. Each step plans a fault in one handler, and
 * sends commands around an interruption. It ends when an actor stores events again.
 */
final class Life {
  private static final int STEPS = 8;
  private static final List<Integer> BACKOFF_MILLIS = List.of(0, 0, 1, 20);

  private enum Interruption {
    THROW,
    RESTART,
    STOP,
    /** A second actor starts on the other node, while the first one still works. */
    MOVE
  }

  private final List<ActorSystem> nodes;
  private final Random random;
  private final Counter counter;
  private final List<String> story = new ArrayList<>();

  /** The actors that run. The last one gets the commands. */
  private final List<ActorRef> actors = new CopyOnWriteArrayList<>();

  private int node;

  Life(List<ActorSystem> nodes, long seed) {
    this.nodes = nodes;
    this.random = new Random(new Random(seed).nextLong() ^ seed << 20); // Spreads close seeds.
    this.counter =
        new Counter(
            "Counter|" + seed,
            /* isTyped= */ random.nextInt(3) > 0,
            Duration.ofMillis(any(BACKOFF_MILLIS)),
            any(List.of(Snapshots.values())),
            new Witness());
  }

  private <T> T any(List<T> choices) {
    return choices.get(random.nextInt(choices.size()));
  }

  /** Returns how many planned faults have happened. */
  int run() {
    int faults = 0;
    try {
      actors.add(counter.start(nodes.get(node)));
      awaitWrite(List.of(Counter.add(current(), Counter.SNAPSHOT_EVERY - 10)));
      for (int step = 0; step < STEPS; step++) {
        faults += step() ? 1 : 0;
        counter.witness().assertNoWrongState();
      }
      interrupt(Interruption.STOP, current()); // The last snapshot must be right, too.
      stopAllBut(0);
      awaitWrite();
      counter.witness().assertNoWrongState();
      return faults;
    } catch (AssertionError | RuntimeException e) {
      throw new AssertionError(counter + "\n" + String.join("\n", story), e);
    } finally {
      actors.forEach(this::stop);
    }
  }

  private boolean step() {
    Point point = random.nextBoolean() ? Point.EVENT_REPLAYED : any(List.of(Point.values()));
    int pass = point == Point.EVENT_REPLAYED ? 1 + random.nextInt(60) : 1;
    Interruption inHandler = any(List.of(Interruption.values()));
    Interruption fromOutside = any(List.of(Interruption.values()).subList(1, 4));
    story.add("%s, with %s at %s %s".formatted(fromOutside, inHandler, point, pass));
    Consumer<ActorRef> fault = actor -> interrupt(inHandler, actor);
    counter.witness().at(point, pass, fault);

    ActorRef actor = current();
    List<CompletableFuture<Void>> adds = new ArrayList<>();
    for (int i = 0; i < 4; i++) {
      adds.add(Counter.add(actor, 1 + random.nextInt(40)));
    }
    CompletableFuture<Void> cue = any(adds);
    if (random.nextBoolean()) {
      CompletableFuture<Void> later = Counter.add(actor, 1); // A fault may lose the cue.
      awaitWrite(List.of(cue, later));
    }
    interrupt(fromOutside, actor);
    if (fromOutside == Interruption.STOP) {
      stopAllBut(0);
    }
    awaitWrite();
    boolean hasHappened = counter.witness().disarm();
    stopAllBut(1);
    awaitWrite();
    return hasHappened;
  }

  private void interrupt(Interruption interruption, ActorRef actor) {
    switch (interruption) {
      case THROW -> Witness.fail(actor);
      case RESTART -> counter.restart(actor);
      case STOP -> stop(actor);
      case MOVE -> move();
    }
  }

  private synchronized void move() {
    node = 1 - node;
    actors.add(counter.start(nodes.get(node)));
  }

  private void stop(ActorRef actor) {
    nodes.stream()
        .filter(system -> system.name().equals(actor.path().address().system()))
        .forEach(system -> system.stop(actor));
  }

  private void stopAllBut(int newest) {
    List<ActorRef> all = List.copyOf(actors);
    List<ActorRef> older = all.subList(0, Math.max(0, all.size() - newest));
    older.forEach(this::stop);
    actors.removeAll(older);
  }

  /** Starts the actor again if it has stopped, as Cluster Sharding does for a command. */
  private synchronized ActorRef current() {
    actors.removeIf(EndedActors::hasEnded);
    if (actors.isEmpty()) {
      actors.add(counter.start(nodes.get(node)));
    }
    return actors.get(actors.size() - 1);
  }

  private void awaitWrite() {
    awaitWrite(List.of());
  }

  /**
   * Repeats a command until one is acknowledged, because a restart may lose commands. The pauses
   * double: at a fixed rate, slow writes would leave each wait a longer queue than the last one.
   */
  private void awaitWrite(List<CompletableFuture<Void>> sent) {
    List<CompletableFuture<Void>> adds = new ArrayList<>(sent);
    AtomicInteger polls = new AtomicInteger();
    await()
        .pollInSameThread()
        .pollDelay(Duration.ZERO)
        .pollInterval(Duration.ofMillis(15))
        .until(() -> {
          boolean isStored = adds.stream().anyMatch(CompletableFuture::isDone);
          if (!isStored && Integer.bitCount(polls.incrementAndGet()) == 1) {
            adds.add(Counter.add(current(), 1));
          }
          return isStored;
        });
  }
}
