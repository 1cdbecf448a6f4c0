// SPDX-License-Identifier: Apache-2.0
package io.holdfast.cli.common;

import io.holdfast.cli.keyspace.KeyspaceReader;
import io.holdfast.internal.writerlog.RegisteredWriter;
import java.util.HashMap;
import java.util.Map;
import java.util.UUID;

/** Finds out how far the writer logs go. */
public final class LogEnds {
  private LogEnds() {}

  /** For each writer on the list, the first position of its log that has no row. */
  public static Map<UUID, Long> read(Reads reads) {
    Map<UUID, Long> ends = new HashMap<>();
    for (RegisteredWriter writer : reads.get(KeyspaceReader::readWriters)) {
      ends.put(writer.id(), read(reads, writer));
    }
    return ends;
  }

  /** The first position of a writer's log that has no row. */
  public static long read(Reads reads, RegisteredWriter writer) {
    return writer.end().isPresent()
        ? writer.end().getAsLong()
        : reads.get(keyspace -> keyspace.readLogEnd(writer.id()));
  }

  /**
   * The same, but with the rows after the end of a closed log. Offsets and events may name them.
   */
  public static long readStored(Reads reads, RegisteredWriter writer) {
    long end = read(reads, writer);
    return writer.closing().isClosed()
        ? Math.max(end, reads.get(keyspace -> keyspace.readLogEnd(writer.id())))
        : end;
  }
}
