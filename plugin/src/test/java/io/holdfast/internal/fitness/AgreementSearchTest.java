// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.fitness;

import static java.util.stream.Collectors.toSet;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.internal.fitness.AgreementRule.Kind;
import io.holdfast.internal.fitness.AgreementRule.Verdict;
import io.holdfast.internal.fitness.Standing.Listing;
import io.holdfast.internal.fitness.Standing.Stage;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Interleaves the questions of nodes on a store, on its clone and on another store, and loses some.
 * Admitted nodes that run must have one store, and only an admitted node of another store causes a
 * refusal. All nodes know each other, as members that are up do. Nodes stop, and their rows expire.
 * A row expires only once, because a renewed row outlasts a round of questions.
 */
class AgreementSearchTest {
  private static final int CLUSTERS = 10_000;
  private static final int STEPS = 60;

  enum Bug {
    NONE,
    ASKS_BEFORE_IT_IS_A_CANDIDATE,
    NO_ANSWER_IS_CONSENT,
    TRUSTS_EQUAL_IDS,
    TRUSTS_A_MEMBER_WITHOUT_A_ROW,
    REFUSES_FOR_A_MISSING_ROW,
    REFUSES_AT_THE_FIRST_MISS,
    REFUSES_AT_THE_SECOND_MISS,
    YIELDS_TO_A_CANDIDATE
  }

  private static final class Member {
    final String id;

    /** Store 1 is a clone of store 0. */
    final int store;

    final Map<String, Standing> answers = new HashMap<>();
    final List<Member> unasked = new ArrayList<>();
    Stage stage = Stage.IDLE;
    Verdict verdict = Verdict.RETRY;
    int asked;
    boolean hasRow;
    boolean hasExpired;
    boolean isStopped;

    Member(String id, int store) {
      this.id = id;
      this.store = store;
    }

    Standing standing(Bug bug) {
      return standing(bug, Listing.FOUND);
    }

    Standing standing(Bug bug, Listing listing) {
      Stage told =
          stage != Stage.CANDIDATE
              ? stage
              : switch (bug) {
                case ASKS_BEFORE_IT_IS_A_CANDIDATE -> Stage.IDLE;
                case YIELDS_TO_A_CANDIDATE -> Stage.ADMITTED;
                default -> stage;
              };
      return new Standing(
          told,
          Map.of(Agreement.STORE_ID, "id" + store / 2),
          Map.of(Agreement.ENTITY_TYPE, "stream"),
          bug == Bug.REFUSES_FOR_A_MISSING_ROW ? Listing.FOUND : listing);
    }

    /** Finds the other's row, or reaches the Cassandra process that has answered it. */
    boolean finds(Member other, SplittableRandom random, Bug bug) {
      return (other.store == store && (other.hasRow || random.nextInt(4) == 0))
          || bug == Bug.TRUSTS_EQUAL_IDS
          || (bug == Bug.TRUSTS_A_MEMBER_WITHOUT_A_ROW && !other.hasRow);
    }

    void step(List<Member> all, SplittableRandom random, Bug bug) {
      if (isStopped || verdict.kind() == Kind.REFUSE) {
        return;
      }
      changeRow(random);
      if (stage == Stage.IDLE) {
        stage = Stage.CANDIDATE;
        answers.clear();
        all.stream().filter(other -> other != this && !other.isStopped).forEach(unasked::add);
        asked = unasked.size();
      } else if (!unasked.isEmpty()) {
        Member other = unasked.remove(random.nextInt(unasked.size()));
        if (!other.isStopped && random.nextInt(8) > 0) {
          Listing read = other.hasRow ? Listing.FOUND : Listing.ABSENT;
          Listing listing = random.nextInt(8) == 0 ? Listing.UNKNOWN : read;
          answers.put(other.id, other.standing(bug, listing));
        }
      } else if (stage == Stage.CANDIDATE) {
        Set<String> listed =
            all.stream().filter(one -> finds(one, random, bug)).map(one -> one.id).collect(toSet());
        boolean isComplete = answers.size() == asked || bug == Bug.NO_ANSWER_IS_CONSENT;
        verdict = AgreementRule.decide(standing(bug), answers, isComplete, listed, misses(bug));
        stage = verdict.kind() == Kind.ADMIT ? Stage.ADMITTED : Stage.IDLE;
      }
    }

    private void changeRow(SplittableRandom random) {
      if (random.nextBoolean()) {
        return;
      }
      if (!hasRow) {
        hasRow = true;
      } else if (stage == Stage.ADMITTED) {
        hasRow = false;
        isStopped = hasExpired || random.nextInt(4) == 0;
        hasExpired = true;
      }
    }

    private Map<String, Integer> misses(Bug bug) {
      Map<String, Integer> counted = new HashMap<>(verdict.misses());
      if (bug == Bug.REFUSES_AT_THE_FIRST_MISS) {
        answers.keySet().forEach(member -> counted.put(member, AgreementRule.MISSES_OF_A_CLONE));
      } else if (bug == Bug.REFUSES_AT_THE_SECOND_MISS) {
        counted.replaceAll((member, count) -> AgreementRule.MISSES_OF_A_CLONE);
      }
      return counted;
    }

    boolean wronglyRefuses(Member other) {
      return other.verdict.member().equals(id) && (other.store == store || stage != Stage.ADMITTED);
    }

    boolean rivals(Member other) {
      return serves() && other.serves() && other.store != store;
    }

    private boolean serves() {
      return stage == Stage.ADMITTED && !isStopped;
    }
  }

  private static boolean holds(SplittableRandom random, Bug bug) {
    List<Member> all =
        IntStream.range(0, random.nextInt(2, 5))
            .mapToObj(i -> new Member("n" + i, random.nextInt(3)))
            .toList();
    for (int i = 0; i < STEPS; i++) {
      Member next = all.get(random.nextInt(all.size()));
      next.step(all, random, bug);
      if (all.stream().anyMatch(other -> other.rivals(next) || other.wronglyRefuses(next))) {
        return false;
      }
    }
    return true;
  }

  private static boolean search(long seed, Bug bug) {
    SplittableRandom random = new SplittableRandom(seed);
    return IntStream.range(0, CLUSTERS).allMatch(i -> holds(random, bug));
  }

  @Test
  void admitsTheNodesOfOneStore() {
    long seed = Long.getLong("holdfast.test.seed", System.nanoTime());
    assertThat(search(seed, Bug.NONE)).as("holdfast.test.seed=%d", seed).isTrue();
  }

  @ParameterizedTest
  @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "NONE")
  void findsPlantedBug(Bug bug) {
    assertThat(search(1, bug)).isFalse();
  }

  private static Kind firstVerdict(
      Standing own, Map<String, Standing> answers, Set<String> listed) {
    return AgreementRule.decide(own, answers, true, listed, Map.of()).kind();
  }

  @Test
  void refusesACloneInTheThirdRound() {
    Member original = new Member("original", 0);
    original.stage = Stage.ADMITTED;
    var answers = Map.of(original.id, original.standing(Bug.NONE));
    Standing own = new Member("clone", 1).standing(Bug.NONE);
    Verdict verdict = Verdict.RETRY;
    for (Kind expected : List.of(Kind.RETRY, Kind.RETRY, Kind.REFUSE)) {
      verdict = AgreementRule.decide(own, answers, true, Set.of(), verdict.misses());
      assertThat(verdict.kind()).isEqualTo(expected);
    }
  }

  @Test
  void waitsForEvidenceAboutAMemberThatIsSlowOrHasNoRow() {
    Member peer = new Member("peer", 0);
    Standing own = peer.standing(Bug.NONE);
    peer.stage = Stage.ADMITTED;
    var slow = Map.of(peer.id, peer.standing(Bug.NONE, Listing.UNKNOWN));
    assertThat(firstVerdict(own, slow, Set.of(peer.id))).isEqualTo(Kind.ADMIT);
    assertThat(firstVerdict(own, slow, Set.of())).isEqualTo(Kind.RETRY);
    var full = Map.of(peer.id, peer.standing(Bug.NONE, Listing.ABSENT));
    assertThat(firstVerdict(own, full, Set.of())).isEqualTo(Kind.RETRY);
  }

  @Test
  void ignoresAnotherServiceInTheCluster() {
    Standing own = new Member("shop", 0).standing(Bug.NONE);
    Standing other =
        new Standing(
            Stage.ADMITTED,
            Map.of(Agreement.STORE_ID, "other"),
            Map.of(Agreement.ENTITY_TYPE, "bills"),
            Listing.FOUND);
    assertThat(firstVerdict(own, Map.of("a", other), Set.of())).isEqualTo(Kind.ADMIT);
  }
}
