// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.failover;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Tries every order of requests, deliveries, hand-offs and ticks on one shard. Messages and answers
 * keep their order, and a hand-off drops the messages on their way. Streams never answer, like
 * those of a very slow node. {@code AttemptSearchTest} shows that an attempt may be given up at any
 * time.
 */
class ShardStaySearchTest {
  private static final int STEPS = 7;
  private static final long TICK = Duration.ofMillis(100).toNanos();

  enum Bug {
    NONE,
    SHARD_IS_NOT_WATCHED,
    NO_FURTHER_PROBES,
    ANY_PROBE_COUNTS_AS_THE_FIRST,
    SLOW_ANSWER_ENDS_THE_STAY
  }

  private enum Step {
    REQUEST,
    DELIVER,
    HEAR,
    /** The shard gets a new actor on the same node. */
    HAND_OFF,
    /** The shard moves, and its node reports the end of no actor. */
    LEAVE,
    WAIT
  }

  private record Probe(boolean isFirst, ShardStay stay, long nanos) {}

  private static final class World {
    final Bug bug;
    final Deque<Object> messages = new ArrayDeque<>();
    final Deque<Runnable> answers = new ArrayDeque<>();
    final Map<Integer, ShardStay.Sent> open = new HashMap<>();
    final Set<Object> dropped = new HashSet<>();
    final Set<Integer> watched = new HashSet<>();
    final Set<Integer> unreported = new HashSet<>();
    final ProbeRation ration = new ProbeRation();
    @Nullable ShardStay stay;
    int shard;
    int node;
    int requests;
    long now;

    World(Bug bug) {
      this.bug = bug;
    }

    ShardStay stay() {
      if (stay == null) {
        stay = new ShardStay("region", now);
        messages.add(new Probe(true, stay, now));
      }
      return stay;
    }

    void take(Step step) {
      switch (step) {
        case REQUEST -> {
          open.put(requests, new ShardStay.Sent(stay(), now, null));
          messages.add(requests++);
        }
        case DELIVER -> {
          int answering = shard;
          int itsNode = node;
          if (messages.poll() instanceof Probe probe) {
            answers.add(() -> onAnswer(answering, itsNode, probe));
          }
        }
        case HEAR -> Optional.ofNullable(answers.poll()).ifPresent(Runnable::run);
        case HAND_OFF, LEAVE -> {
          if (step == Step.LEAVE) {
            unreported.add(shard);
            node++;
          }
          dropped.addAll(messages);
          messages.clear();
          shard++;
          reportEnds();
        }
        case WAIT -> tick(10 * TICK);
      }
    }

    void onAnswer(int answering, int itsNode, Probe probe) {
      if (stay != null && (probe.isFirst() || bug == Bug.ANY_PROBE_COUNTS_AS_THE_FIRST)) {
        stay.found(answering, itsNode, now);
        if (bug != Bug.SHARD_IS_NOT_WATCHED) {
          watched.add(answering);
          reportEnds();
        }
      }
      if (!probe.isFirst()
          && probe.stay().equals(stay)
          && (stay.endsWithAnswerOf(itsNode)
              || (bug == Bug.SLOW_ANSWER_ENDS_THE_STAY && now - probe.nanos() > TICK))) {
        ration.movedWithoutReport(stay);
        stay = null;
      }
    }

    void reportEnds() {
      for (Integer ended : List.copyOf(watched)) {
        if (ended < shard && !unreported.contains(ended) && watched.remove(ended)) {
          answers.add(() -> {
            ration.reportedEnd(ended);
            stay = stay != null && stay.endsWith(ended) ? null : stay;
          });
        }
      }
    }

    void tick(long nanos) {
      now += nanos;
      for (Integer request : List.copyOf(open.keySet())) {
        ShardStay.Step next = stay().next(open.get(request), now);
        if (next == ShardStay.Step.PROBE
            && bug != Bug.NO_FURTHER_PROBES
            && !ration.choose(List.of(stay()), now).isEmpty()) {
          stay().probed(now);
          messages.add(new Probe(false, stay(), now));
        } else if (next == ShardStay.Step.GIVE_UP) {
          open.remove(request);
        }
      }
    }

    /** All is delivered at once for as long as the longest backoff and the grace need. */
    @Nullable String problem() {
      for (int i = 0; i < 30; i++) {
        while (!messages.isEmpty() || !answers.isEmpty()) {
          take(Step.DELIVER);
          take(Step.HEAR);
        }
        tick(TICK);
      }
      if (shard == 0 && open.size() < requests) {
        return "given up without a hand-off";
      }
      return open.keySet().stream().anyMatch(dropped::contains) ? "lost for ever" : null;
    }
  }

  private static Optional<String> violation(Bug bug, List<Step> steps) {
    World world = new World(bug);
    steps.forEach(world::take);
    Optional<String> found = Optional.ofNullable(world.problem()).map(why -> why + ": " + steps);
    for (int i = 0; found.isEmpty() && steps.size() < STEPS && i < Step.values().length; i++) {
      List<Step> more = new ArrayList<>(steps);
      more.add(Step.values()[i]);
      found = violation(bug, more);
    }
    return found;
  }

  @Test
  void eachLostRequestIsGivenUpAndNoneOnASlowNode() {
    assertThat(violation(Bug.NONE, List.of(Step.REQUEST))).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({
    "SHARD_IS_NOT_WATCHED, lost for ever",
    "ANY_PROBE_COUNTS_AS_THE_FIRST, lost for ever",
    "NO_FURTHER_PROBES, lost for ever",
    "SLOW_ANSWER_ENDS_THE_STAY, given up without a hand-off"
  })
  void findsPlantedBug(Bug bug, String problem) {
    assertThat(violation(bug, List.of(Step.REQUEST))).get().asString().startsWith(problem);
  }

  @Test
  void anImpatientRequestWaitsForAShardThatAnswersButNotForAnUnresponsiveOne() {
    ShardStay stay = new ShardStay("region", 0);
    stay.found("shard", "node", 0);
    ShardStay.Sent sent = new ShardStay.Sent(stay, 0, Duration.ofNanos(4 * TICK));
    for (int ticks = 2; ticks <= 100; ticks += 2) {
      assertThat(stay.next(sent, ticks * TICK)).isEqualTo(ShardStay.Step.PROBE);
      stay.probed(ticks * TICK);
      assertThat(stay.endsWithAnswerOf("node")).isFalse();
    }
    assertThat(stay.next(sent, 102 * TICK)).isEqualTo(ShardStay.Step.PROBE);
    stay.probed(102 * TICK);
    assertThat(stay.next(sent, 106 * TICK)).isEqualTo(ShardStay.Step.GIVE_UP);
  }
}
