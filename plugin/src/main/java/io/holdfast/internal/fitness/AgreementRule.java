// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.fitness;

import io.holdfast.internal.fitness.Standing.Listing;
import io.holdfast.internal.fitness.Standing.Stage;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * Decides whether a node may use the streams of its cluster. The members that use them already are
 * right, whatever their age or number: they have acknowledged events. {@code AgreementSearchTest}
 * searches the rule.
 *
 * <p>A node becomes a candidate before it asks the others. So if two ask at once, at least one sees
 * the other. If they differ, it withdraws and asks again.
 *
 * <p>A clone has all values of its original. But only the original's table {@code nodes} lists the
 * members that run on it. A member also counts as listed if both reach the same {@linkplain Servers
 * Cassandra process}. It is a miss if a member finds its row, and this node then does not. One miss
 * proves nothing, because the row may have gone in between.
 */
final class AgreementRule {
  enum Kind {
    ADMIT,
    /** Nothing is known to be wrong. */
    RETRY,
    REFUSE
  }

  /**
   * @param member the one that has caused a refusal
   * @param misses by admitted member, the consecutive rounds up to this one that had a miss
   */
  record Verdict(Kind kind, String member, List<String> differences, Map<String, Integer> misses) {
    static final Verdict RETRY = new Verdict(Kind.RETRY, "", List.of(), Map.of());
  }

  /**
   * In one store, a row can expire before the first read, and its member can renew it and then stop
   * before the second. But a member that has stopped finds no row, and a renewed row lasts a
   * minute. So after three misses, the row was in the member's table while this node's lacked it.
   */
  static final int MISSES_OF_A_CLONE = 3;

  private static final String UNLISTED =
      "the table 'nodes' does not list that member, so it uses another keyspace or another Cassandra";

  private AgreementRule() {}

  /**
   * @param answers by member
   * @param isComplete whether all members know this node, and have answered
   * @param listed the members that count as listed for this node, read after the answers
   * @param earlierMisses those of the previous round's verdict; none if that round has failed
   */
  static Verdict decide(
      Standing own,
      Map<String, Standing> answers,
      boolean isComplete,
      Set<String> listed,
      Map<String, Integer> earlierMisses) {
    Map<String, Integer> misses = new HashMap<>();
    boolean hasSponsor = false;
    boolean isUnopposed = isComplete;
    for (Map.Entry<String, Standing> answer : new TreeMap<>(answers).entrySet()) {
      String member = answer.getKey();
      Standing other = answer.getValue();
      if (other.stage() == Stage.IDLE || !own.concerns(other)) {
        continue;
      }
      boolean isAdmitted = other.stage() == Stage.ADMITTED;
      List<String> differences = own.differences(other);
      if (differences.isEmpty() && listed.contains(member)) {
        hasSponsor |= isAdmitted;
        continue;
      }
      isUnopposed = false;
      if (isAdmitted && !differences.isEmpty()) {
        return new Verdict(Kind.REFUSE, member, differences, Map.of());
      } else if (isAdmitted && other.listing() == Listing.FOUND) {
        int count = earlierMisses.getOrDefault(member, 0) + 1;
        if (count >= MISSES_OF_A_CLONE) {
          return new Verdict(Kind.REFUSE, member, List.of(UNLISTED), Map.of());
        }
        misses.put(member, count);
      }
    }
    return new Verdict(hasSponsor || isUnopposed ? Kind.ADMIT : Kind.RETRY, "", List.of(), misses);
  }
}
