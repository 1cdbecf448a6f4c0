// SPDX-License-Identifier: Apache-2.0
package io.holdfast.benchmarks.week;

/** The steps of {@code ./benchmark week}, in their order. */
enum WeekEvent {
  FIRST_START("first start of three nodes on an empty cluster"),
  QUIET("nothing"),
  PAUSE("one Cassandra pauses for 2.5 s"),
  SLOW_DRAIN("a Cassandra drains and restarts, while another is slow for 0.7 s"),
  DRAIN("a Cassandra drains and restarts"),
  ALTER_WITH("`ALTER TABLE … WITH gc_grace_seconds`, with 1,500 callers"),
  ALTER_ADD("`ALTER TABLE … ADD`"),
  KILL("`kill -9` of a Cassandra, and its restart"),
  DEPLOY("rolling deployment of the three application nodes"),
  SAME_STREAMS("two nodes write the same 12 streams"),
  REPAIR("full repair"),
  BOOTSTRAP("a fourth Cassandra joins"),
  SCALE_OUT("a fourth application node joins"),
  FREEZE_APPLICATION("an application node freezes for 10 s"),
  KILL_APPLICATION("`kill -9` of the oldest application node");

  final String title;

  WeekEvent(String title) {
    this.title = title;
  }

  /** Whether it is reported apart, and does not count for the goal. */
  boolean isFailover() {
    return this == FREEZE_APPLICATION || this == KILL_APPLICATION;
  }

  /** Whether an application node starts, stops or fails, so that instances may move. */
  boolean changesApplications() {
    return this == FIRST_START || this == DEPLOY || this == SCALE_OUT || isFailover();
  }
}
