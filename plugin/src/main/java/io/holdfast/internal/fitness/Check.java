// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.fitness;

import io.holdfast.internal.metrics.Problem;

/**
 * The checks of a running node. The evidence decides the effect, and the effect is no wider than
 * the evidence. {@code CheckTest} compares this table with that in the manual. Of several findings,
 * a refusal names the first.
 */
public enum Check {
  OTHER_VALUES(
      "The node's event store has other values than the members'",
      Effect.NODE,
      Problem.NODE_UNFIT,
      "Correct its configuration, and restart it"),
  LOCKED(
      "A command has locked the store",
      Effect.NODE,
      Problem.NODE_UNFIT,
      "Restart the node when the command has ended"),
  FOREIGN_STORE(
      "The keyspace was dropped or replaced",
      Effect.NODE,
      Problem.NODE_UNFIT,
      "If the events are needed, restore a backup. Then restart the node"),
  CHANGED_REPLICATION(
      "The replicas have changed without a repair",
      Effect.TABLES,
      Problem.NODE_UNFIT,
      "Repair and record the replication, or undo the change"),
  REMOVED_TABLE(
      "A table or column was dropped, or a table was truncated",
      Effect.TABLES,
      Problem.NODE_UNFIT,
      "Stop all nodes, and restore a backup. To go on without the lost rows, run `holdfast return-to-service` instead"),
  GONE_BACK(
      "The store has gone back in time: its latest writes are missing together",
      Effect.STORE,
      Problem.NODE_UNFIT,
      "Bring the newer data back, or stop all nodes and run `holdfast return-to-service`"),
  WIDESPREAD_LOSS(
      "More than five of a node's latest writes are missing, and the writer logs are intact",
      Effect.ALL_STREAMS,
      Problem.NODE_UNFIT,
      "Bring the rows back, or run `holdfast streams accept-losses` while the nodes run"),
  UNSAFE_OPTION(
      "An option of the keyspace or of a table breaks the promise of an acknowledgement",
      Effect.WRITES,
      Problem.NODE_UNFIT,
      "Undo the change"),
  LOST_WRITE(
      "A stream lacks a write, and the other writes of that time are present",
      Effect.STREAMS,
      Problem.EVENTS_MISSING,
      "Bring the rows back, or run `holdfast stream accept-loss ID` while the nodes run"),
  EMPTIED(
      "The tables `events`, `streams` and `transactions` were all emptied",
      Effect.NONE,
      Problem.EVENTS_MISSING,
      "If the events are needed, stop all nodes, and restore a backup"),
  RISKY_SCHEMA(
      "The keyspace has changed in another risky way",
      Effect.NONE,
      Problem.SCHEMA_UNSAFE,
      "Run the statement in the warning"),
  OTHER_STORE(
      "Another member's journal uses another store",
      Effect.NONE,
      Problem.STORES_DIFFER,
      "Unless that is intended, stop the wrong node");

  final String evidence;
  final Effect effect;
  final Problem problem;
  final String remedy;

  Check(String evidence, Effect effect, Problem problem, String remedy) {
    this.evidence = evidence;
    this.effect = effect;
    this.problem = problem;
    this.remedy = remedy;
  }

  /** Adds the effect and the remedy to the description of a finding. */
  public String explain(String finding) {
    return "%s. %s. %s".formatted(finding, effect.text, remedy);
  }
}
