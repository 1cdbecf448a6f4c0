// SPDX-License-Identifier: Apache-2.0
package io.holdfast.cli.restore;

import io.holdfast.cli.common.Json;
import io.holdfast.cli.common.Reads;
import io.holdfast.internal.reserved.SettingsKeys;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/**
 * The row of {@code settings} with what all runs of a cut have saved.
 *
 * @param files in the order of the runs. A later run saves again what is still to be removed
 */
record RemovedEvents(long count, List<String> files) {
  static final RemovedEvents NONE = new RemovedEvents(0, List.of());

  static RemovedEvents find(LoadedTables tables) {
    return tables.newSetting(SettingsKeys.REMOVED_EVENTS, RemovedEvents.class).orElse(NONE);
  }

  RemovedEvents with(long stillToRemove, List<Path> saved) {
    return new RemovedEvents(
        Math.max(count, stillToRemove),
        Stream.concat(
                files.stream(),
                saved.stream().map(it -> it.toAbsolutePath().normalize().toString()))
            .toList());
  }

  void store(Reads reads) {
    new Cql(reads).set(SettingsKeys.REMOVED_EVENTS, Json.MAPPER.valueToTree(this).toString());
  }
}
