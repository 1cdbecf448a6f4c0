// SPDX-License-Identifier: Apache-2.0
package io.holdfast.benchmarks.week;

import io.holdfast.benchmarks.week.WeekEntry.Kind;
import java.util.List;

/** A worker of {@link Week}, which makes calls and records their outcomes. */
interface WeekCaller {
  /** Starts the steady load, or ends it and waits for all calls in flight. */
  void steady(boolean on) throws Exception;

  /** Starts callers, which take the kinds in turn. Each calls once, and then again for a time. */
  void burst(List<Kind> kinds, int callers, long millis) throws Exception;

  /** Returns when the calls that are now in flight have ended. */
  void awaitCalls() throws Exception;
}
