// SPDX-License-Identifier: Apache-2.0
package io.holdfast.cli.restore;

import io.holdfast.cli.common.Json;
import io.holdfast.cli.common.Reads;
import io.holdfast.internal.reserved.SettingsKeys;
import java.time.Instant;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The row of {@code settings} with the progress of a cut. It lets an interrupted run go on with the
 * same time, and name the same losses, whose evidence the cut removes.
 *
 * @param losses by stream or durable state
 */
record CutRecord(Instant time, Stage stage, SortedMap<String, String> losses, long moreLosses) {
  private static final int MAX_LOSSES = 1_000;

  enum Stage {
    CUTTING,
    REPAIRING,
    DONE
  }

  static CutRecord begin(Instant time, SortedMap<String, String> losses) {
    SortedMap<String, String> first = new TreeMap<>();
    losses.entrySet().stream()
        .limit(MAX_LOSSES)
        .forEach(it -> first.put(it.getKey(), it.getValue()));
    return new CutRecord(time, Stage.CUTTING, first, losses.size() - first.size());
  }

  /** Empty unless a cut has begun in these tables. The backup may have an older record. */
  static Optional<CutRecord> find(LoadedTables tables) {
    return tables.newSetting(SettingsKeys.RETURN_TO_SERVICE, CutRecord.class);
  }

  CutRecord at(Stage next) {
    return next == Stage.DONE
        ? new CutRecord(time, next, new TreeMap<>(), 0)
        : new CutRecord(time, next, losses, moreLosses);
  }

  void store(Reads reads) {
    new Cql(reads).set(SettingsKeys.RETURN_TO_SERVICE, Json.MAPPER.valueToTree(this).toString());
  }
}
