// SPDX-License-Identifier: Apache-2.0
package io.holdfast.cli.importing;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.holdfast.test.Patience;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletionStage;
import java.util.stream.IntStream;
import org.apache.pekko.Done;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.pattern.Patterns;
import org.apache.pekko.persistence.SnapshotSelectionCriteria;

/** A random history of one account. The same seed gives the same steps on both plugins. */
final class AccountHistory {
  private static final int STEPS = 14;

  /** The operations for which the plugins have different classes. */
  interface Plugin {
    CompletionStage<Done> deleteEventsTo(String id, long sequenceNr);

    CompletionStage<Done> cleanupBeforeSnapshot(String id, int snapshotsToKeep);

    CompletionStage<Done> deleteAllEvents(String id);

    CompletionStage<Done> deleteAllSnapshots(String id);

    CompletionStage<Done> deleteAll(String id);

    /** Waits for the plugin's background work on a tagged event. */
    default void awaitTagged(String id, long sequenceNr) {}
  }

  final String id;

  /** The steps and their answers. */
  final List<String> answers = new ArrayList<>();

  /** The tagged events. Each has its sequence number as its amount. */
  final List<Integer> tagged = new ArrayList<>();

  private final long seed;
  private int highest;
  private boolean isErased;

  AccountHistory(long seed) {
    this.seed = seed;
    this.id = "Account|" + seed;
  }

  /** A history that goes on from here, with no answers and no tagged events yet. */
  AccountHistory fork() {
    AccountHistory fork = new AccountHistory(seed);
    fork.highest = highest;
    fork.isErased = isErased;
    return fork;
  }

  void run(int round, ActorSystem system, Plugin plugin, Runnable beforeCleanup) throws Exception {
    SplittableRandom random = new SplittableRandom(seed * 100 + round);
    ActorRef actor = recover(system);
    for (int step = 0; step < STEPS; step++) {
      int sequenceNr = random.nextInt(highest + 1);
      switch (highest == 0 ? 0 : random.nextInt(10)) {
        // An erasure resets the peer's numbering of tagged events, so none follow it.
        case 0, 1, 2, 3 ->
            add(actor, 1 + random.nextInt(5), random.nextInt(4) > 0 && !isErased, plugin);
        case 4, 5 -> ask(actor, new Account.Save());
        case 6 -> ask(actor, new Account.Delete(sequenceNr == 0 ? Long.MAX_VALUE : sequenceNr));
        case 7 -> ask(actor, new Account.DeleteSnapshots(sequenceNr));
        default -> {
          stop(actor);
          beforeCleanup.run();
          Patience.get(cleanUp(random.nextInt(7), sequenceNr, plugin));
          actor = recover(system);
        }
      }
    }
    stop(actor);
  }

  private CompletionStage<Done> cleanUp(int kind, long sequenceNr, Plugin plugin) {
    answers.add("cleanup %s at %s".formatted(kind, sequenceNr));
    return switch (kind) {
      case 0 -> plugin.deleteEventsTo(id, sequenceNr);
      case 1, 2 -> plugin.cleanupBeforeSnapshot(id, kind);
      case 3 -> plugin.deleteAllEvents(id);
      case 4 -> plugin.deleteAllSnapshots(id);
      default -> completedFuture(Done.getInstance());
    };
  }

  /** Erases some accounts. Projections must have their events by now. */
  void endRound(int round, Plugin plugin) throws Exception {
    if (Math.floorMod(seed, 6) == round) {
      Patience.get(plugin.deleteAll(id));
      isErased = true;
    }
  }

  void read(ActorSystem system) throws Exception {
    stop(recover(system));
  }

  private void add(ActorRef actor, int events, boolean isTagged, Plugin plugin) throws Exception {
    List<Integer> amounts = IntStream.rangeClosed(highest + 1, highest + events).boxed().toList();
    highest += events;
    ask(actor, new Account.Add(amounts, isTagged));
    if (isTagged) {
      tagged.addAll(amounts);
      plugin.awaitTagged(id, highest);
    }
  }

  private ActorRef recover(ActorSystem system) throws Exception {
    ActorRef actor = Account.open(system, id, SnapshotSelectionCriteria.latest());
    ask(actor, new Account.Read());
    return actor;
  }

  private void ask(ActorRef actor, Object command) throws Exception {
    answers.add(command + ": " + Account.ask(actor, command));
  }

  private static void stop(ActorRef actor) throws Exception {
    Patience.get(Patterns.gracefulStop(actor, Patience.LIMIT));
  }
}
