// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.journal;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.holdfast.internal.pekko.ReplayRequest;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.pekko.actor.ActorIdentity;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.Identify;
import org.jspecify.annotations.Nullable;

/**
 * Prevents a replay from running ahead of its actor, whose mailbox would otherwise hold the whole
 * stream. After each page, the journal asks the actor to identify itself. Every actor answers this
 * request automatically and in the order of its mailbox, so the answer shows that the actor has
 * taken the page. The next page is sent only then.
 *
 * <p>Pekko does not tell a journal for which actor it replays, or that a replay is not needed after
 * all. So this class has to watch the requests. If two actors with the same id recover at the same
 * time, both are replayed at the pace of one. Thread-safe.
 */
public final class ReplayBackpressure {
  /** Correlates an actor's answer with a page. */
  private record PageTaken(CompletableFuture<Void> taken) {}

  private final ActorRef journal;
  private final Map<String, ActorRef> expected = new ConcurrentHashMap<>();

  public ReplayBackpressure(ActorRef journal) {
    this.journal = journal;
  }

  /**
   * Remembers the actor of a request before its replay begins, unless there is nothing to replay.
   */
  public void expect(ReplayRequest request, long highestSequenceNr) {
    long to = Math.min(request.toSequenceNr(), highestSequenceNr);
    if (to > 0 && request.fromSequenceNr() <= to) {
      expected.put(request.persistenceId(), request.actor());
    }
  }

  public Replay begin(String persistenceId) {
    return new Replay(persistenceId, expected.remove(persistenceId));
  }

  public static void onIdentity(ActorIdentity answer) {
    if (answer.correlationId() instanceof PageTaken page) {
      if (answer.getActorRef().isPresent()) {
        page.taken().complete(null);
      } else {
        page.taken()
            .completeExceptionally(
                new IllegalStateException("the actor stopped before its recovery was complete"));
      }
    }
  }

  /** One replay. Not thread-safe. */
  public final class Replay {
    final String persistenceId;
    private final @Nullable ActorRef actor;

    private Replay(String persistenceId, @Nullable ActorRef actor) {
      this.persistenceId = persistenceId;
      this.actor = actor;
    }

    /**
     * Sends a page. Completes when the actor has taken the page; fails if the actor has stopped.
     */
    CompletableFuture<Void> send(Runnable page) {
      page.run();
      if (actor == null) {
        return completedFuture(null);
      }
      CompletableFuture<Void> taken = new CompletableFuture<>();
      actor.tell(new Identify(new PageTaken(taken)), journal);
      return taken;
    }
  }
}
