// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.cassandra;

/** The table {@code event_copies}: copies of small batches, in the order of their writers' logs. */
final class EventCopiesTable {
  static final TableDefinition DEFINITION =
      new TableDefinition(
          "event_copies",
          """
          CREATE TABLE IF NOT EXISTS %s.event_copies (
            writer_id timeuuid,
            bucket bigint,
            position bigint,
            copies map<bigint, blob>,
            PRIMARY KEY ((writer_id, bucket), position))
          WITH read_repair = 'BLOCKING'"""
              + TableDefinition.COMPACTION);

  private EventCopiesTable() {}
}
