// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.fence;

import io.holdfast.internal.fence.ModelFeedReader.Input;
import io.holdfast.internal.fence.ModelFeedReader.Progress;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * A reader of the feed that takes what it likes when it likes. It changes nothing in storage, so
 * its steps need no states of their own: a state has all <em>places</em> where it may be by now.
 *
 * <p>If a log gets rows 1 and 2, the places are before, between and after them. If row 1 is then
 * given up because the reader has passed it, the last two places remain.
 */
final class ModelFreeReader {
  private final Map<String, Progress> places = new TreeMap<>();

  /** The places at which no row can be taken. */
  private final List<Progress> ends = new ArrayList<>();

  private @Nullable Input lastInput;

  ModelFreeReader(Progress first) {
    places.put(first.describe(), first);
  }

  /** Adds the places that can be reached now. The successors depend on the input alone. */
  void readOn(Input input, Function<Progress, List<Progress>> successors) {
    if (!input.equals(lastInput)) {
      lastInput = input;
      ends.clear();
      List.copyOf(places.values()).forEach(place -> readOnFrom(place, successors));
    }
  }

  private void readOnFrom(Progress place, Function<Progress, List<Progress>> successors) {
    List<Progress> following = successors.apply(place);
    if (following.isEmpty()) {
      ends.add(place);
    }
    for (Progress next : following) {
      if (places.putIfAbsent(next.describe(), next) == null) {
        readOnFrom(next, successors);
      }
    }
  }

  void ruleOut(Predicate<Progress> isPassed) {
    places.values().removeIf(isPassed);
    ends.removeIf(isPassed);
    assert !ends.isEmpty() : "the free reader is nowhere";
  }

  Collection<Progress> places() {
    return places.values();
  }

  List<Progress> ends() {
    return ends;
  }

  Set<String> descriptions() {
    return places.keySet();
  }
}
