// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.cassandra.table;

import static java.util.Objects.requireNonNullElse;

import com.datastax.oss.driver.api.core.cql.BoundStatementBuilder;
import com.datastax.oss.driver.api.core.cql.Row;
import io.holdfast.internal.serialization.SerializedObject;
import java.nio.ByteBuffer;
import org.apache.pekko.util.ByteString;
import org.jspecify.annotations.Nullable;

/**
 * The metadata of an event or of a snapshot, as a Pekko serializer wrote it. It is in three columns
 * of {@code events} and of {@code snapshots}. Empty values are left unset.
 */
@SuppressWarnings("CheckReturnValue") // the driver's builders change in place
public final class ObjectColumns {
  private ObjectColumns() {}

  public static void bindMetadata(BoundStatementBuilder bound, SerializedObject metadata) {
    bound.setInt("meta_ser_id", metadata.serializerId());
    if (!metadata.manifest().isEmpty()) {
      bound.setString("meta_ser_manifest", metadata.manifest());
    }
    bound.setBytesUnsafe("meta_payload", metadata.bytes().asByteBuffer());
  }

  public static @Nullable SerializedObject metadata(Row row) {
    return row.isNull("meta_ser_id")
        ? null
        : new SerializedObject(
            row.getInt("meta_ser_id"),
            text(row, "meta_ser_manifest"),
            bytes(row.getBytesUnsafe("meta_payload")));
  }

  /** The text in a column; empty if the column is unset. */
  public static String text(Row row, String column) {
    return requireNonNullElse(row.getString(column), "");
  }

  /** The bytes of a column's value; empty if the column is unset. */
  public static ByteString bytes(@Nullable ByteBuffer value) {
    return value == null ? ByteString.emptyByteString() : ByteString.fromByteBuffer(value);
  }
}
