// SPDX-License-Identifier: Apache-2.0
package io.holdfast.benchmarks.job;

import java.util.List;
import org.apache.pekko.NotUsed;
import org.apache.pekko.stream.javadsl.Source;

/**
 * A subject's node with a {@link SlowHistory}. Appending 200,000 events at that pace would take
 * over an hour, so their rows are inserted directly.
 */
interface SlowStore {
  /** Stores the events, with all that readers need. Call it once. */
  void fill(List<SlowHistory.Appended> history) throws Exception;

  /** The events of the rare type, through the subject's public query. */
  Source<?, NotUsed> rareEvents();
}
