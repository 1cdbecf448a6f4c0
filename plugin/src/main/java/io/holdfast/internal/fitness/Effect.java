// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.fitness;

import io.holdfast.internal.fitness.Fitness.Access;
import java.util.Collections;
import java.util.Set;

/** The operations that a finding stops. Its <em>subjects</em> are stream ids, or tables. */
enum Effect {
  NODE("The node serves no requests, and gives up its shards"),
  TABLES("Nodes refuse whatever depends on the affected tables"),
  STORE("Nodes refuse all streams and all writes; queries can read the stored events"),
  ALL_STREAMS("Nodes refuse all streams; queries can read the stored events"),
  WRITES("Nodes refuse the writes that depend on it"),
  STREAMS("Nodes refuse each such stream, and serve all others"),
  NONE("Nodes go on");

  /** The tables on which every stream depends. */
  private static final Set<String> OF_STREAMS =
      Set.of(
          "events",
          "streams",
          "revocations",
          "transactions",
          "commit_log",
          "writers",
          "unlogged_batches",
          "subject_keys",
          "store_lock",
          "settings");

  final String text;

  Effect(String text) {
    this.text = text;
  }

  boolean refuses(Access access, String name, Set<String> subjects) {
    return switch (this) {
      case NODE -> true;
      case TABLES -> dependsOn(access, name, subjects);
      case STORE -> access != Access.TABLE_READ;
      case ALL_STREAMS -> access.isOfStream();
      case WRITES -> access.isWrite() && dependsOn(access, name, subjects);
      case STREAMS -> access.isOfStream() && subjects.contains(name);
      case NONE -> false;
    };
  }

  private static boolean dependsOn(Access access, String name, Set<String> tables) {
    return access.isOfStream() ? !Collections.disjoint(OF_STREAMS, tables) : tables.contains(name);
  }
}
