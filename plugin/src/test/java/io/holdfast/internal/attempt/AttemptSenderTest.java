// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.attempt;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.eventstore.protocol.StreamReply;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class AttemptSenderTest {
  private record Sent(int number, AttemptSender.Entry entry, Stamp stamp) {}

  private final AtomicLong nanos = new AtomicLong();
  private final UnresolvedTerms unresolved = new UnresolvedTerms(4);
  private final AttemptSender outbox =
      new AttemptSender(unresolved, Duration.ofSeconds(30), nanos::get);
  private final Deque<Sent> network = new ArrayDeque<>();

  private AttemptSender.Entry open(int number) {
    return open(number, AttemptSender.UsableTickets.ANY);
  }

  private AttemptSender.Entry open(int number, AttemptSender.UsableTickets wanted) {
    return outbox.open(
        "s",
        UnansweredAttempts.NONE,
        wanted,
        true,
        (entry, stamp) -> network.add(new Sent(number, entry, stamp)));
  }

  @Test
  void attemptsAreDecidedOnceAndInTheirOrderWhileTermsEnd() {
    long seed = Long.getLong("holdfast.test.seed", System.nanoTime());
    SplittableRandom random = new SplittableRandom(seed);
    Deque<Runnable> replies = new ArrayDeque<>();
    List<Integer> decided = new ArrayList<>();
    long term = 2;
    int opened = 0;
    while (opened < 2_000 || !network.isEmpty() || !replies.isEmpty()) {
      int step = random.nextInt(60);
      if (step == 0) {
        term++;
      } else if (step < 5 && opened < 2_000) {
        open(
            opened++,
            step == 1 ? AttemptSender.UsableTickets.FRESH : AttemptSender.UsableTickets.ANY);
      } else if (step < 32 && !network.isEmpty()) {
        Sent sent = network.remove();
        Ticket ticket = new Ticket(term, decided.size(), false);
        if (sent.stamp().term() == term) {
          decided.add(sent.number());
          replies.add(
              () -> sent.entry().close(new StreamReply.Appended(ticket.version() + 1, 0), 1));
        } else {
          replies.add(() -> sent.entry().returned(ticket));
        }
      } else if (!replies.isEmpty()) {
        replies.remove().run();
      }
    }
    assertThat(decided)
        .as("holdfast.test.seed=%s", seed)
        .isEqualTo(IntStream.range(0, opened).boxed().toList());
  }

  @Test
  void aClosedAttemptGetsNoTicket() {
    AttemptSender.Entry entry = open(0);
    Stamp stamp = network.remove().stamp();
    assertThat(entry.close(null, 1)).isEmpty();
    assertThat(outbox.hasUnresolvedAttempt("s")).isFalse();

    entry.returned(Ticket.FIRST);
    assertThat(network).isEmpty();
    assertThat(stamp.sender()).rejects(Ticket.FIRST);
  }

  @Test
  void theVersionOfATicketRisesOnlyOverEventsOfAnsweredAttempts() {
    AttemptSender.Entry lost = open(0);
    lost.returned(new Ticket(2, 10, false));
    open(1).close(new StreamReply.Appended(12, 0), 2);
    open(2).close(new StreamReply.Appended(14, 0), 1);
    AttemptSender.Entry later = open(3);

    assertThat(lost.close(null, 1)).contains(new Ticket(2, 12, false));
    assertThat(later.close(null, 1)).contains(new Ticket(2, 14, false));
  }

  @Test
  void attemptsNameTheTermOfAnUnansweredOneUntilAnAnswerIsConfirmed() {
    AttemptSender.Entry lost = open(0);
    lost.returned(new Ticket(2, 10, false));
    lost.close(null, 1);
    nanos.addAndGet(Duration.ofDays(30).toNanos());
    open(1).close(new StreamReply.Unavailable("no quorum"), 1);
    assertThat(outbox.hasUnresolvedAttempt("s")).isTrue();

    open(2).close(new StreamReply.Appended(11, 0), 1);
    assertThat(network.getLast().stamp().earlier())
        .isEqualTo(new UnansweredAttempts(List.of(2L), Long.MAX_VALUE));
    assertThat(outbox.hasUnresolvedAttempt("s")).isFalse();
  }

  @Test
  void anAnswerEndsNoDoubtThatItsAttemptHasNotNamed() {
    AttemptSender.Entry lost = open(0);
    lost.returned(new Ticket(2, 10, false));
    lost.close(null, 1);
    AttemptSender.Entry naming = open(1);
    naming.returned(new Ticket(3, 10, false));
    open(2).close(new StreamReply.Unknown("no quorum"), 1);
    naming.close(new StreamReply.Appended(1, 0), 1);

    assertThat(outbox.hasUnresolvedAttempt("s")).isTrue();
  }

  @Test
  void anOverdueAttemptGoesOnBeforeLaterOnesAndEndsNoTermIfItIsAnswered() {
    AttemptSender.Entry overdue = open(0);
    overdue.setOverdue();
    open(1).setOverdue();
    open(2);
    overdue.returned(new Ticket(2, 10, false));
    assertThat(outbox.hasUnresolvedAttempt("s")).isTrue();
    assertThat(network).map(Sent::number).containsExactly(0, 0);

    overdue.close(new StreamReply.Appended(11, 0), 1);
    assertThat(outbox.hasUnresolvedAttempt("s")).isFalse();
    assertThat(network).map(Sent::number).containsExactly(0, 0, 2);
    assertThat(network.getLast().stamp().earlier()).isEqualTo(UnansweredAttempts.NONE);
  }

  @Test
  void doubtsAreEndedInTurnFromHalfOfTheirRoomAndNoneIsForgotten() {
    List.of("a", "b").forEach(id -> unresolved.add(id, Ticket.FIRST));
    assertThat(unresolved.streamToResolve("s")).isEmpty();
    List.of("c", "d").forEach(id -> unresolved.add(id, Ticket.FIRST));

    assertThat(IntStream.range(0, 4).mapToObj(i -> unresolved.streamToResolve("s").orElseThrow()))
        .containsExactlyInAnyOrder("a", "b", "c", "d")
        .allMatch(outbox::hasUnresolvedAttempt);
    assertThat(unresolved.refusal("s")).get().asString().contains("4 streams");
    assertThat(unresolved.refusal("a")).isEmpty();
  }

  @Test
  void aStreamWithTooManyTermsTakesNoWritesUntilTheyHaveEnded() {
    IntStream.range(2, 102).forEach(term -> unresolved.add("s", new Ticket(term, 0, false)));
    assertThat(unresolved.refusal("s")).isPresent();
    assertThat(unresolved.streamToResolve("s")).contains("s");

    open(0).close(new StreamReply.Appended(0, 0), 0);
    assertThat(network.getLast().stamp().earlier().terms()).hasSize(100);
    assertThat(unresolved.refusal("s")).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({"false, 29, 2", "false, 31, 0", "true, 0, 2", "true, 1, 0"})
  void aTicketIsUsedUntilItIsOld(boolean isBrief, int seconds, long term) {
    AttemptSender.Entry first = open(0);
    first.returned(new Ticket(2, 10, isBrief));
    first.close(new StreamReply.Appended(11, 0), 1);
    nanos.addAndGet(Duration.ofSeconds(seconds).toNanos());
    open(1);

    assertThat(network.getLast().stamp().term()).isEqualTo(term);
  }
}
