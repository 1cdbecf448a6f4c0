// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.entity;

import static java.util.Objects.requireNonNull;

import io.holdfast.eventstore.protocol.StreamCommand;
import io.holdfast.internal.Stages;
import io.holdfast.internal.attempt.Attempt;
import io.holdfast.internal.fitness.Outsiders;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.actor.NoSerializationVerificationNeeded;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the requests of {@link Outsiders} to one stream, in order, until their member has proved
 * its store. The stream has not looked at them, so they are like requests on a slow network. Not
 * thread-safe.
 */
final class HeldRequests {
  /** The member's proof has come, unless there is a {@code refusal}. */
  record Decided(String address, @Nullable Throwable refusal)
      implements NoSerializationVerificationNeeded {}

  private final ActorContext<Object> stream;
  private final int maxPerMember;
  private final Map<String, List<Object>> byAddress = new HashMap<>();

  HeldRequests(ActorContext<Object> stream, int maxPerMember) {
    this.stream = stream;
    this.maxPerMember = maxPerMember;
  }

  /** Returns whether it has taken the message. The stream then gets a {@link Decided}. */
  boolean hold(Object message, Map<String, ? extends CompletionStage<Void>> proofs) {
    if ((proofs.isEmpty() && byAddress.isEmpty())
        || message instanceof StreamCommand.EndTransaction) {
      return false;
    }
    String address =
        MessageGate.callerOf(commandOf(message))
            .map(caller -> caller.path().address().toString())
            .orElse("");
    CompletionStage<Void> proof = proofs.get(address);
    if (proof != null && byAddress.putIfAbsent(address, new ArrayList<>()) == null) {
      stream.pipeToSelf(proof, (listed, refusal) -> new Decided(address, refusal));
    }
    List<Object> waiting = byAddress.get(address);
    if (waiting == null) {
      return false;
    } else if (waiting.size() < maxPerMember) {
      waiting.add(message);
    } else {
      MessageGate.refuse(
          commandOf(message),
          "%s requests of member %s already wait until the table 'nodes' lists it (max-pending-appends); try again"
              .formatted(maxPerMember, address));
    }
    return true;
  }

  /** Returns the member's requests if they may be served, and otherwise refuses them. */
  List<Object> release(Decided decided) {
    List<Object> waiting = requireNonNull(byAddress.remove(decided.address()));
    Throwable refusal = decided.refusal();
    if (refusal == null) {
      return waiting;
    }
    String reason = String.valueOf(Stages.unwrap(refusal).getMessage());
    waiting.forEach(message -> MessageGate.refuse(commandOf(message), reason));
    return List.of();
  }

  /** Refuses the application's messages. An event store retries a request that gets no answer. */
  void close() {
    byAddress.values().stream()
        .flatMap(List::stream)
        .filter(message -> !(message instanceof Attempt || message instanceof SizedQuery))
        .forEach(
            message -> MessageGate.refuse(message, "the stream has moved or stopped; try again"));
  }

  private static Object commandOf(Object message) {
    return message instanceof Attempt attempt
        ? attempt.command()
        : message instanceof SizedQuery query ? query.command() : message;
  }
}
