// SPDX-License-Identifier: Apache-2.0
package io.holdfast.sample.http;

import io.holdfast.journal.HoldfastHealthCheck;
import io.holdfast.query.HoldfastReadJournal;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.persistence.query.PersistenceQuery;

/**
 * Reads from Cassandra every few seconds, and remembers when it last answered. It is used for
 * {@code /ready} and for the page. Public because Pekko Management creates it by name; configure
 * it, do not call it. Thread-safe.
 */
public final class CassandraCheck implements Supplier<CompletionStage<Boolean>> {
  private static final Duration INTERVAL = Duration.ofSeconds(2);

  /** A shorter silence may be a pause of a busy machine. */
  private static final Duration SILENCE = Duration.ofSeconds(4);

  /** No stream is named so. Its read is as small as a read can be. */
  private static final String NO_STREAM = "holdfast-sample-check";

  private final ActorSystem system;
  private final HoldfastHealthCheck check;
  private volatile Instant lastAnswer = Instant.now();

  /** Creates a check, which begins to ask every few seconds. */
  public CassandraCheck(ActorSystem system) {
    this.system = system;
    this.check = new HoldfastHealthCheck(system);
    system.scheduler().scheduleAtFixedRate(INTERVAL, INTERVAL, this::ask, system.dispatcher());
  }

  private void ask() {
    PersistenceQuery.get(system)
        .getReadJournalFor(HoldfastReadJournal.class, HoldfastReadJournal.IDENTIFIER)
        .currentLastSequenceNumberByPersistenceId(NO_STREAM)
        .thenAccept(answer -> lastAnswer = Instant.now());
  }

  /**
   * Fails if this node is not ready because Cassandra does not answer. {@code /ready} shows the
   * message of the failure.
   */
  @Override
  public CompletionStage<Boolean> get() {
    // A stage that depends on another one would put the name of an exception before the message.
    CompletableFuture<Boolean> result = new CompletableFuture<>();
    check
        .get()
        .thenAccept(ready -> {
          if (ready) {
            result.complete(true);
          } else {
            result.completeExceptionally(
                new IllegalStateException(
                    "Cassandra has not answered since %s %s"
                        .formatted(
                            lastAnswer.truncatedTo(ChronoUnit.SECONDS),
                            check.recentProblems().keySet())));
          }
        });
    return result;
  }

  /** The time since which Cassandra has not answered; empty if it answers. */
  Optional<Instant> silentSince() {
    Instant last = lastAnswer;
    return Duration.between(last, Instant.now()).compareTo(SILENCE) > 0
        ? Optional.of(last.truncatedTo(ChronoUnit.SECONDS))
        : Optional.empty();
  }
}
