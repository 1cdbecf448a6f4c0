// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.fitness;

import io.holdfast.internal.fitness.Standing.Stage;
import java.util.List;
import java.util.Map;
import java.util.Optional;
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
 * members that run on it. A member without a row counts as listed if both reach the same
 * {@linkplain Servers Cassandra process}.
 */
final class AgreementRule {
  enum Kind {
    ADMIT,
    /** Nothing is known to be wrong. */
    RETRY,
    /**
     * The node's store does not list a member that {@linkplain Standing#FORMER tells no values},
     * whose row may only have expired. It lasts until that member is listed, or an admitted member
     * agrees. Otherwise the node would take the cluster over when that member leaves.
     */
    SUSPEND,
    REFUSE
  }

  /** {@code member} is the one that has caused the verdict, if any. */
  record Verdict(Kind kind, String member, List<String> differences) {}

  private static final String UNLISTED =
      "the table 'nodes' does not list that member, so it uses another keyspace or another Cassandra";

  private AgreementRule() {}

  /** For a node that is not suspended. */
  static Verdict decide(
      Standing own, Map<String, Standing> answers, boolean isComplete, Set<String> listed) {
    return decide(own, answers, isComplete, listed, Optional.empty());
  }

  /**
   * @param answers by member
   * @param isComplete whether all members know this node, and have answered
   * @param listed the members that count as listed for this node, read after the answers
   * @param suspension the last verdict that has suspended this node
   */
  static Verdict decide(
      Standing own,
      Map<String, Standing> answers,
      boolean isComplete,
      Set<String> listed,
      Optional<Verdict> suspension) {
    Verdict verdict =
        suspension
            .filter(earlier -> !listed.contains(earlier.member()))
            .orElseGet(() -> new Verdict(isComplete ? Kind.ADMIT : Kind.RETRY, "", List.of()));
    boolean hasSponsor = false;
    for (Map.Entry<String, Standing> answer : new TreeMap<>(answers).entrySet()) {
      String member = answer.getKey();
      Standing other = answer.getValue();
      if (other.stage() == Stage.IDLE || !own.concerns(other)) {
        continue;
      }
      List<String> differences = own.differences(other);
      if (differences.isEmpty() && !listed.contains(member)) {
        if (other.listing() != Standing.Listing.FOUND) {
          // It may use a clone, or its row may have expired. Only another member can tell.
          if (verdict.kind() == Kind.ADMIT) {
            verdict = new Verdict(Kind.RETRY, member, List.of());
          }
          continue;
        }
        differences = List.of(UNLISTED);
      }
      if (differences.isEmpty()) {
        hasSponsor |= other.stage() == Stage.ADMITTED;
      } else if (other.equals(Standing.FORMER)) {
        verdict = new Verdict(Kind.SUSPEND, member, differences);
      } else if (other.stage() == Stage.ADMITTED) {
        return new Verdict(Kind.REFUSE, member, differences);
      } else if (verdict.kind() == Kind.ADMIT) {
        verdict = new Verdict(Kind.RETRY, member, differences);
      }
    }
    return hasSponsor ? new Verdict(Kind.ADMIT, "", List.of()) : verdict;
  }
}
