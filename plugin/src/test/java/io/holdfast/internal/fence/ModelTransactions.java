// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.fence;

import io.holdfast.internal.search.Model.Choice;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * The transactions in which the stream takes part, and whoever else has to do with them.
 *
 * <p>The coordinator, the other streams and their owners can do one thing to this stream: decide a
 * transaction. They can abort it at any time, and commit it once all parts are prepared, this one
 * included. So one stream stands for any number of them, if others may do so in every state: all of
 * its transactions that are committed are in its history from that moment on, and none of the
 * others ever is. If that holds of each stream, a transaction is in all of them or in none.
 *
 * <p>That others abort a transaction before this stream is prepared makes no difference: nobody
 * could commit it then.
 */
final class ModelTransactions {
  /**
   * A part that is prepared.
   *
   * @param version the stream's version before it
   * @param events none, if the stream is only checked
   * @param told the decision as the stream's owner hears it
   */
  private record Part(long version, List<String> events, CompletableFuture<Decision> told) {
    String name() {
      return events.isEmpty() ? "the check" : events.toString();
    }
  }

  private final World world;
  private final Fault fault;
  private final TreeMap<UUID, Part> prepared = new TreeMap<>();

  /**
   * Committed events that nobody has been told of: the caller gets its answer when each stream has
   * logged its part.
   */
  private final TreeSet<Long> unanswered = new TreeSet<>();

  ModelTransactions(World world, Fault fault) {
    this.world = world;
    this.fault = fault;
  }

  /** Completes with the decision when the owner hears of it, or fails when it waits no longer. */
  CompletionStage<Decision> prepared(UUID transaction, long version, List<String> events) {
    Part part = new Part(version, events, new CompletableFuture<>());
    prepared.put(transaction, part);
    if (fault == Fault.PREPARED_TAKEN_FOR_COMMITTED) {
      part.told.complete(Decision.COMMIT);
    }
    return part.told;
  }

  void addChoices(List<Choice> choices) {
    prepared.forEach((transaction, part) -> addChoices(choices, transaction, part));
  }

  private void addChoices(List<Choice> choices, UUID transaction, Part part) {
    Decision decision = world.storage.decision(transaction);
    if (decision == null) {
      choices.add(
          new Choice(() -> "others commit " + part.name(), () -> commit(transaction, part)));
      choices.add(
          new Choice(
              () -> "others abort " + part.name(),
              () -> world.storage.decideAtOnce(transaction, Decision.ABORT)));
      if (!part.told.isDone()) {
        choices.add(
            new Choice(
                () -> "the owner waits no longer for " + part.name(),
                () -> part.told.completeExceptionally(new IllegalStateException("late"))));
      }
    } else if (!part.told.isDone()) {
      choices.add(
          new Choice(
              () -> "the owner hears " + decision + " of " + part.name(),
              () -> part.told.complete(decision)));
    }
  }

  private void commit(UUID transaction, Part part) {
    world.storage.decideAtOnce(transaction, Decision.COMMIT);
    if (part.events.isEmpty()) {
      if (world.acknowledged() > part.version) {
        world.violate(
            "a transaction that depends on version %s is committed after %s events were acknowledged"
                .formatted(part.version, world.acknowledged()));
      }
      return;
    }
    // From now on, whoever sees another part of the transaction expects to see this one.
    world.acknowledge(part.version + 1, part.events);
    for (int i = 1; i <= part.events.size() && fault != Fault.ANSWER_BEFORE_LOG; i++) {
      unanswered.add(part.version + i);
    }
  }

  /** The stream's owner has answered that it has everything up to there, and has logged it. */
  void answer(long version) {
    unanswered.headSet(version, true).clear();
  }

  boolean isAnswered(long sequenceNr) {
    return !unanswered.contains(sequenceNr);
  }

  /** The acknowledged events without those that nobody has been told of. */
  List<@Nullable String> answered(List<@Nullable String> acknowledged) {
    List<@Nullable String> answered = new ArrayList<>(acknowledged);
    unanswered.forEach(sequenceNr -> answered.set(sequenceNr.intValue() - 1, null));
    return answered;
  }

  void describe(StringBuilder state) {
    prepared.forEach((transaction, part) -> {
      boolean open = world.storage.decision(transaction) == null;
      if (open || !part.told.isDone()) {
        state.append("|T").append(part.version).append(part.events).append(part.told.isDone());
      }
    });
    state.append(unanswered);
  }
}
