// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.attempt;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.eventstore.StreamMetadata;
import io.holdfast.eventstore.protocol.StreamReply;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Tries every order of attempts of three nodes and evictions of their stream's actor, so a caller's
 * round trip may take any number of steps. While the stream keeps its owner, a node that has been
 * given a ticket must get each attempt decided. {@code AttemptSearchTest} shows that any eviction
 * may keep the term.
 */
class ProgressSearchTest {
  private static final int STEPS = 7;
  private static final StreamReply.Info STREAM =
      new StreamReply.Info(1, 0, false, StreamMetadata.none(), 0, false, false);

  enum Bug {
    NONE,
    TERM_ENDS_WITH_ITS_ACTOR,
    ONLY_THE_LAST_ATTEMPT_COUNTS,
    IDLE_ACTOR_PASSES_NO_TERM_ON
  }

  private enum Step {
    LOCAL,
    NEAR,
    FAR,
    EVICT
  }

  private static boolean makesProgress(Bug bug, List<Step> steps) {
    InheritedTerms terms = new InheritedTerms(Duration.ofDays(1), () -> 0);
    Map<Step, Long> tickets = new EnumMap<>(Step.class);
    Admission admission = new Admission();
    admission.recovered(false, 1, null);
    Admission.Verdict last = null;
    for (Step step : steps) {
      if (step == Step.EVICT) {
        boolean forgets =
            bug == Bug.TERM_ENDS_WITH_ITS_ACTOR
                || (bug == Bug.ONLY_THE_LAST_ATTEMPT_COUNTS && last == Admission.Verdict.DECIDE)
                || (bug == Bug.IDLE_ACTOR_PASSES_NO_TERM_ON && last == null);
        admission.open().filter(term -> !forgets).ifPresent(term -> terms.put("s", term));
        admission = new Admission();
        admission.recovered(false, 1, terms.take("s"));
        last = null;
      } else {
        long term = tickets.getOrDefault(step, Ticket.NO_TERM);
        Stamp stamp =
            new Stamp(term, UnansweredAttempts.NONE, step == Step.LOCAL ? ticket -> true : null);
        last = admission.admit(stamp, STREAM);
        if (last == Admission.Verdict.RETURN
            && tickets.put(step, admission.ticket(STREAM).term()) != null) {
          return false;
        }
      }
    }
    return true;
  }

  private static Optional<List<Step>> violation(Bug bug, List<Step> steps) {
    Optional<List<Step>> found = makesProgress(bug, steps) ? Optional.empty() : Optional.of(steps);
    for (int i = 0; found.isEmpty() && steps.size() < STEPS && i < Step.values().length; i++) {
      List<Step> more = new ArrayList<>(steps);
      more.add(Step.values()[i]);
      found = violation(bug, more);
    }
    return found;
  }

  @Test
  void aNodeNeedsOneTicketHoweverOftenTheActorIsEvicted() {
    assertThat(violation(Bug.NONE, List.of())).isEmpty();
  }

  @ParameterizedTest
  @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "NONE")
  void findsPlantedBug(Bug bug) {
    assertThat(violation(bug, List.of())).isPresent();
  }

  @Test
  void theOldestTermsMakeRoom() {
    InheritedTerms terms = new InheritedTerms(Duration.ofDays(1), () -> 0);
    for (int i = 0; i <= 50_000; i++) {
      terms.put("s" + i, new InheritedTerms.Term(1, 2));
    }
    assertThat(terms.take("s0")).isNull();
    assertThat(terms.take("s1")).isNotNull();
  }
}
