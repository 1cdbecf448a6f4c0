// SPDX-License-Identifier: Apache-2.0
package io.holdfast.cli.restore;

import com.datastax.oss.driver.api.core.cql.Row;
import com.fasterxml.jackson.core.JsonProcessingException;
import io.holdfast.cli.common.Json;
import io.holdfast.cli.common.Reads;
import io.holdfast.internal.cassandra.schema.Schema;
import io.holdfast.internal.reserved.SettingsKeys;
import java.time.Instant;
import java.util.Optional;

/**
 * Tells whether a keyspace has a backup that nobody has used yet. Loaded rows keep their write
 * times, so all of them are older than their tables.
 *
 * @param createdMicros when the table {@code events} was created, by Cassandra's clock
 */
public record LoadedTables(Reads reads, long createdMicros) {
  public static LoadedTables of(Reads reads) {
    Row column =
        new Cql(reads)
            .one(
                "SELECT writetime(type) FROM system_schema.columns WHERE keyspace_name = '%s' AND table_name = 'events' AND column_name = 'seq_nr'")
            .orElseThrow();
    return new LoadedTables(reads, column.getLong(0));
  }

  /**
   * Whether a backup was loaded, and neither a cut nor a writer has followed. A migration does not
   * count: it rewrites the schema version, and before the load, it stores the partition size, too.
   */
  public boolean areUnused() {
    long idMicros = settingWrittenAt(Schema.STORE_ID);
    boolean hasLoadedId = idMicros > 0 && idMicros < createdMicros;
    return (hasLoadedId || settingWrittenAt(Schema.PARTITION_SIZE) < createdMicros)
        && settingWrittenAt(SettingsKeys.RETURN_TO_SERVICE) < createdMicros
        && WriterClock.readAll(reads).stream().allMatch(it -> it.seenMicros() < createdMicros);
  }

  /** In microseconds; 0 if the row is missing. */
  long settingWrittenAt(String name) {
    return new Cql(reads)
        .one("SELECT value, writetime(value) FROM %s.settings WHERE name = ?", name)
        .map(row -> row.getLong(1))
        .orElse(0L);
  }

  /** A row of {@code settings}, unless it is from the backup. */
  Optional<String> newSetting(String name) {
    return new Cql(reads)
        .one("SELECT value, writetime(value) FROM %s.settings WHERE name = ?", name)
        .filter(row -> row.getLong(1) > createdMicros)
        .map(row -> row.getString(0));
  }

  /** The same for a row with JSON. */
  <T> Optional<T> newSetting(String name, Class<T> type) {
    return newSetting(name)
        .map(json -> {
          try {
            return Json.MAPPER.readValue(json, type);
          } catch (JsonProcessingException e) {
            throw new IllegalStateException(
                "the row %s of the table settings is damaged: %s".formatted(name, json), e);
          }
        });
  }

  /** Throws unless something happened before the tables were created. */
  void requireLoaded(long micros, String what) {
    if (micros > createdMicros) {
      throw new IllegalArgumentException(
          ("Nothing was changed, since --as-of needs a backup that was loaded into new tables, and that no node or repair has used."
                  + " But the tables were created at %s, and %s is from %s. To keep all events, leave out --as-of."
                  + " To go back, first take a backup, unless you have one with all that you need. Only then run"
                  + " `holdfast prepare-restore`, which deletes all data, and load the backup.")
              .formatted(instant(createdMicros), what, instant(micros)));
    }
  }

  private static Instant instant(long micros) {
    return Instant.ofEpochMilli(micros / 1_000);
  }
}
