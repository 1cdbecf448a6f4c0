// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.fitness;

import static java.util.stream.Collectors.toSet;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.internal.fitness.AgreementRule.Kind;
import io.holdfast.internal.fitness.Standing.Listing;
import io.holdfast.internal.fitness.Standing.Stage;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Interleaves the questions of nodes on a store, on its clone and on another store, and loses some.
 * Admitted nodes must have one store, and a node is refused only if it has another. All nodes know
 * each other, as members that are up do.
 */
class AgreementSearchTest {
  private static final int CLUSTERS = 1_000;
  private static final int STEPS = 60;

  enum Bug {
    NONE,
    ASKS_BEFORE_IT_IS_A_CANDIDATE,
    NO_ANSWER_IS_CONSENT,
    TRUSTS_EQUAL_IDS,
    TRUSTS_A_MEMBER_WITHOUT_A_ROW,
    REFUSES_FOR_A_MISSING_ROW,
    YIELDS_TO_A_CANDIDATE
  }

  private static final class Member {
    final String id;

    /** Store 1 is a clone of store 0. */
    final int store;

    final Map<String, Standing> answers = new HashMap<>();
    final List<Member> unasked = new ArrayList<>();
    Stage stage = Stage.IDLE;
    boolean isRefused;
    boolean hasRow;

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
      return (other.store == store && (other.hasRow || random.nextBoolean()))
          || bug == Bug.TRUSTS_EQUAL_IDS
          || (bug == Bug.TRUSTS_A_MEMBER_WITHOUT_A_ROW && !other.hasRow);
    }

    void step(List<Member> all, SplittableRandom random, Bug bug) {
      hasRow |= random.nextInt(6) == 0;
      if (stage == Stage.IDLE && !isRefused) {
        stage = Stage.CANDIDATE;
        answers.clear();
        unasked.addAll(all);
        unasked.remove(this);
      } else if (!unasked.isEmpty()) {
        Member other = unasked.remove(random.nextInt(unasked.size()));
        if (random.nextInt(8) > 0) {
          Listing read = other.hasRow ? Listing.FOUND : Listing.ABSENT;
          Listing listing = random.nextInt(4) == 0 ? Listing.UNKNOWN : read;
          answers.put(other.id, other.standing(bug, listing));
        }
      } else if (stage == Stage.CANDIDATE) {
        Set<String> listed =
            all.stream().filter(one -> finds(one, random, bug)).map(one -> one.id).collect(toSet());
        boolean isComplete = answers.size() == all.size() - 1 || bug == Bug.NO_ANSWER_IS_CONSENT;
        Kind verdict = AgreementRule.decide(standing(bug), answers, isComplete, listed).kind();
        stage = verdict == Kind.ADMIT ? Stage.ADMITTED : Stage.IDLE;
        isRefused = verdict == Kind.REFUSE;
      }
    }
  }

  private static boolean holds(SplittableRandom random, Bug bug) {
    List<Member> all =
        IntStream.range(0, random.nextInt(2, 5))
            .mapToObj(i -> new Member("n" + i, random.nextInt(3)))
            .toList();
    for (int i = 0; i < STEPS; i++) {
      all.get(random.nextInt(all.size())).step(all, random, bug);
    }
    Set<Integer> used =
        all.stream()
            .filter(one -> one.stage == Stage.ADMITTED)
            .map(one -> one.store)
            .collect(toSet());
    return used.size() <= 1
        && all.stream()
            .noneMatch(one -> one.isRefused && (used.isEmpty() || used.contains(one.store)));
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

  @Test
  void waitsUntilItsStoreListsAMemberOfAnEarlierRelease() {
    Standing own = new Member("new", 0).standing(Bug.NONE);
    Map<String, Standing> old = Map.of("a", Standing.FORMER, "b", Standing.FORMER);
    assertThat(AgreementRule.decide(own, old, true, Set.of()).kind()).isEqualTo(Kind.SUSPEND);
    assertThat(AgreementRule.decide(own, old, true, Set.of("a")).kind()).isEqualTo(Kind.ADMIT);
  }

  @Test
  void staysSuspendedWhenTheMemberOfAnEarlierReleaseLeaves() {
    Member peer = new Member("peer", 0);
    Standing own = peer.standing(Bug.NONE);
    var earlier =
        Optional.of(AgreementRule.decide(own, Map.of("old", Standing.FORMER), true, Set.of()));
    assertThat(AgreementRule.decide(own, Map.of(), true, Set.of(), earlier).kind())
        .isEqualTo(Kind.SUSPEND);
    assertThat(AgreementRule.decide(own, Map.of(), true, Set.of("old"), earlier).kind())
        .isEqualTo(Kind.ADMIT);
    for (Stage stage : Stage.values()) {
      peer.stage = stage;
      Map<String, Standing> answers = Map.of(peer.id, peer.standing(Bug.NONE));
      assertThat(AgreementRule.decide(own, answers, true, Set.of(peer.id), earlier).kind())
          .isEqualTo(stage == Stage.ADMITTED ? Kind.ADMIT : Kind.SUSPEND);
    }
  }

  @Test
  void waitsForEvidenceAboutAMemberThatIsSlowOrHasNoRow() {
    Member peer = new Member("peer", 0);
    Standing own = peer.standing(Bug.NONE);
    peer.stage = Stage.ADMITTED;
    var slow = Map.of(peer.id, peer.standing(Bug.NONE, Listing.UNKNOWN));
    assertThat(AgreementRule.decide(own, slow, true, Set.of(peer.id)).kind()).isEqualTo(Kind.ADMIT);
    assertThat(AgreementRule.decide(own, slow, true, Set.of()).kind()).isEqualTo(Kind.RETRY);
    var full = Map.of(peer.id, peer.standing(Bug.NONE, Listing.ABSENT));
    assertThat(AgreementRule.decide(own, full, true, Set.of()).kind()).isEqualTo(Kind.RETRY);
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
    assertThat(AgreementRule.decide(own, Map.of("a", other), true, Set.of()).kind())
        .isEqualTo(Kind.ADMIT);
  }
}
