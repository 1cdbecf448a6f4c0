// SPDX-License-Identifier: Apache-2.0
package io.holdfast.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.kubernetes.Survey.Step;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/**
 * Runs the rule in seeded interleavings of pods that appear, restart, list and ask, with lost
 * requests. The model's list has every pod that runs, and a join takes one step.
 */
class SurveySearchTest {
  private static final int SEEDS = 5_000;
  private static final int STEPS = 80;

  private interface Rule {
    Step next(Survey survey, @Nullable Survey claim);
  }

  @Test
  void podsNeverHaveTwoClustersAndEndInOne() {
    for (int seed = 0; seed < SEEDS; seed++) {
      World world = new World(seed, Survey::next);
      assertThat(world.splits()).as("two clusters with seed %s", seed).isFalse();
      world.settle();
      assertThat(world.nodes.values())
          .as("seed %s", seed)
          .noneMatch(node -> node.cluster.isEmpty());
      assertThat(world.clusters()).as("seed %s", seed).isEqualTo(1);
    }
  }

  @Test
  void findsANodeThatFoundsAfterOneRound() {
    assertSplits((survey, claim) -> survey.next(survey));
  }

  @Test
  void findsANodeThatIgnoresSilentPods() {
    assertSplits(
        (survey, claim) -> withoutSilent(survey).next(claim == null ? null : withoutSilent(claim)));
  }

  private static Survey withoutSilent(Survey survey) {
    return new Survey(survey.mayFound(), survey.earlier(), survey.reports(), Set.of());
  }

  @Test
  void findsANodeThatIgnoresClaims() {
    assertSplits(
        (survey, claim) -> withoutClaims(survey).next(claim == null ? null : withoutClaims(claim)));
  }

  @Test
  void aRestartBetweenTheRoundsCostsAnotherRound() {
    Survey before =
        new Survey(true, Set.of(), Map.of("b", new Report(1, false, true, List.of())), Set.of());
    Survey after =
        new Survey(true, Set.of(), Map.of("b", new Report(2, false, true, List.of())), Set.of());
    assertThat(after.next(before)).isEqualTo(Step.CLAIM);
    assertThat(after.next(after)).isEqualTo(Step.FOUND);
  }

  private static Survey withoutClaims(Survey survey) {
    Map<String, Report> reports = new HashMap<>(survey.reports());
    reports.replaceAll((pod, report) ->
        new Report(report.incarnation(), false, report.mayFound(), report.members()));
    return new Survey(survey.mayFound(), survey.earlier(), reports, survey.silent());
  }

  private static void assertSplits(Rule rule) {
    assertThat(IntStream.range(0, SEEDS).anyMatch(seed -> new World(seed, rule).splits())).isTrue();
  }

  private static final class Node {
    final long incarnation;
    final List<String> toAsk = new ArrayList<>();

    /** The name of its cluster, if it has one. */
    List<String> cluster = List.of();

    @Nullable Survey claim;
    @Nullable Survey round;

    Node(long incarnation) {
      this.incarnation = incarnation;
    }
  }

  private static final class World {
    final TreeMap<String, Node> nodes = new TreeMap<>();
    final Random random;
    final Rule rule;
    final boolean forbidsFirstPod;

    World(int seed, Rule rule) {
      this.random = new Random(seed);
      this.rule = rule;
      this.forbidsFirstPod = seed % 3 == 0;
    }

    boolean mayFound(String pod) {
      return !(forbidsFirstPod && pod.equals("pod-0"));
    }

    boolean splits() {
      String pod = "pod-2";
      for (int step = 0; step < STEPS && clusters() < 2; step++) {
        if (random.nextInt(3) == 0) { // Otherwise no pod would pause for long.
          pod = "pod-" + random.nextInt(3);
        }
        if (!nodes.containsKey(pod) || random.nextInt(20) == 0) {
          nodes.put(pod, new Node(step));
        } else {
          advance(pod, /* isLost= */ random.nextInt(10) == 0);
        }
      }
      return clusters() > 1;
    }

    void settle() {
      nodes.putIfAbsent("pod-2", new Node(-1)); // It may found a cluster.
      for (int step = 0; step < STEPS; step++) {
        nodes.keySet().forEach(pod -> advance(pod, /* isLost= */ false));
      }
    }

    long clusters() {
      return nodes.values().stream().flatMap(node -> node.cluster.stream()).distinct().count();
    }

    void advance(String pod, boolean isLost) {
      Node node = nodes.get(pod);
      if (!node.cluster.isEmpty()) {
        return;
      }
      if (node.round == null) {
        node.round =
            new Survey(
                mayFound(pod),
                Set.copyOf(nodes.headMap(pod).keySet()),
                new HashMap<>(),
                new HashSet<>());
        node.toAsk.addAll(nodes.keySet());
        node.toAsk.remove(pod);
      } else if (node.toAsk.isEmpty()) {
        decide(pod, node, node.round);
      } else if (isLost) {
        node.round.silent().add(node.toAsk.remove(0));
      } else {
        String asked = node.toAsk.remove(0);
        Node other = nodes.get(asked);
        node.round
            .reports()
            .put(
                asked,
                new Report(other.incarnation, other.claim != null, mayFound(asked), other.cluster));
      }
    }

    void decide(String pod, Node node, Survey survey) {
      Step step = rule.next(survey, node.claim);
      node.round = null;
      node.claim = step == Step.WAIT ? null : survey;
      if (step == Step.FOUND) {
        assertThat(mayFound(pod)).isTrue();
        node.cluster = List.of("cluster-" + node.incarnation);
      } else if (step == Step.JOIN) {
        List<String> chosen = survey.members().subList(0, 1);
        if (nodes.values().stream().anyMatch(other -> other.cluster.equals(chosen))) {
          node.cluster = chosen;
        } else { // Nobody admits it, so it ends.
          nodes.put(pod, new Node(random.nextLong()));
        }
      }
    }
  }
}
