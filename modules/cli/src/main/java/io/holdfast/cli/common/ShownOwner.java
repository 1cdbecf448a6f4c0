// SPDX-License-Identifier: Apache-2.0
package io.holdfast.cli.common;

import io.holdfast.cli.keyspace.KeyspaceReader;
import io.holdfast.internal.cassandra.log.WriterRow;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Map;
import java.util.UUID;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * A writer that owned a stream for an epoch.
 *
 * @param since when the epoch began, by the clocks of the nodes
 * @param number the writer's number; null if it is not on the list of writers, since it never
 *     logged anything
 * @param address the address of the writer's actor system; null like the number
 */
public record ShownOwner(
    Instant since, UUID writer, @Nullable Long number, @Nullable String address) {
  /** The list of writers, which has their addresses. */
  public record Writers(Map<UUID, WriterRow> byId) {
    public static Writers read(Reads reads) {
      return new Writers(
          reads.get(KeyspaceReader::readWriterRows).stream()
              .collect(
                  Collectors.toMap(
                      row -> row.entry().id(), Function.identity(), (one, again) -> again)));
    }

    public ShownOwner owner(UUID writer, long epoch) {
      Instant since = Instant.EPOCH.plus(epoch, ChronoUnit.MICROS);
      WriterRow row = byId.get(writer);
      return row == null
          ? new ShownOwner(since, writer, null, null)
          : new ShownOwner(since, writer, row.entry().number(), row.address());
    }
  }

  /** The writer's display name. */
  public String name() {
    return number == null
        ? "writer %s, which is on no list".formatted(writer)
        : "writer %s at %s".formatted(number, address);
  }
}
