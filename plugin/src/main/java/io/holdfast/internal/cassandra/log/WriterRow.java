// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.cassandra.log;

import com.datastax.oss.driver.api.core.uuid.Uuids;
import io.holdfast.internal.writerlog.RegisteredWriter;
import io.holdfast.internal.writerlog.TimeSkew;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * An entry of the list of writers, with all that is stored about the writer.
 *
 * @param address the address of the writer's actor system; may be empty
 * @param startedAt when the writer began, by its clock
 * @param endedAt when it was recorded that the writer has ended; null if this is not recorded
 */
public record WriterRow(
    RegisteredWriter entry,
    String address,
    Instant startedAt,
    @Nullable Instant endedAt,
    TimeSkew skew) {
  /** When the writer got its id. It may join the list much later. */
  public Instant createdAt() {
    return Instant.ofEpochMilli(Uuids.unixTimestamp(entry.id()));
  }
}
