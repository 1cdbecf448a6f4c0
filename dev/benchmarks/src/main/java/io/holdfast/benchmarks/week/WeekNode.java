// SPDX-License-Identifier: Apache-2.0
package io.holdfast.benchmarks.week;

import java.util.List;

/** A node of the application. */
interface WeekNode extends WeekCaller {
  /** Returns when the node is ready, and has made its first calls. */
  void getReady(boolean isFirstStart) throws Exception;

  /** Lets the next starts of actors recover those of a process that has stopped. */
  void inherit(String from) throws Exception;

  /** The instances that run on this node, as {@code subscription/number}. */
  List<String> instances() throws Exception;

  /** Waits for the subscription, and then reads the streams, and the feed of the actors. */
  WeekReport.Found inspect(List<String> streams) throws Exception;
}
