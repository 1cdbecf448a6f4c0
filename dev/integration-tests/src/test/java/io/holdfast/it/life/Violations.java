// SPDX-License-Identifier: Apache-2.0
package io.holdfast.it.life;

import static org.awaitility.Awaitility.await;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.awaitility.core.ConditionTimeoutException;

/** The broken business rules, each under the stage that showed it first. */
final class Violations {
  private final Set<String> seen = new HashSet<>();
  private final Map<String, List<String>> byStageAndRule = new LinkedHashMap<>();
  private String stage = "";

  void enter(String next) {
    stage = next;
  }

  void check(boolean holds, String rule, String subject) {
    if (!holds && seen.add(rule + subject)) {
      System.out.printf("violation in %s: %s: %s%n", stage, rule, subject);
      byStageAndRule
          .computeIfAbsent("%s breaks \"%s\"".formatted(stage, rule), key -> new ArrayList<>())
          .add(subject);
    }
  }

  /** Compares two lists in any order; repeats count. */
  void checkSame(String rule, List<?> expected, List<?> actual) {
    List<Object> left = new ArrayList<>(actual);
    expected.forEach(one -> check(left.remove(one), rule, "missing " + one));
    left.forEach(one -> check(false, rule, "unexpected " + one));
  }

  /** Waits until nothing breaks the rule. Does not wait again for a known violation. */
  void awaitNone(String rule, Supplier<Stream<String>> subjects) {
    try {
      await()
          .pollInSameThread()
          .pollDelay(Duration.ZERO)
          .pollInterval(Duration.ofMillis(100))
          .until(() -> subjects.get().allMatch(subject -> seen.contains(rule + subject)));
    } catch (ConditionTimeoutException e) {
      subjects.get().forEach(subject -> check(false, rule, subject));
    }
  }

  List<String> all() {
    return byStageAndRule.entrySet().stream()
        .map(rule -> rule.getKey() + ": " + rule.getValue())
        .toList();
  }
}
