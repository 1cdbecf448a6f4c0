// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.serialization;

import io.holdfast.serialization.SerializedPayload;
import java.nio.ByteOrder;
import org.apache.pekko.util.ByteString;

/** What can be known of a compressed payload without decompressing it. */
public final class GzipPayloads {
  /** The media type of compressed payloads. */
  public static final String MEDIA_TYPE = "application/vnd.holdfast.gzip";

  private GzipPayloads() {}

  /**
   * The bytes of a payload after decompression; its own size if it is not compressed. A gzip member
   * ends with this number (RFC 1952, ISIZE).
   */
  public static long expandedSize(SerializedPayload payload) {
    ByteString bytes = payload.bytes();
    if (!payload.contentType().startsWith(MEDIA_TYPE) || bytes.size() < Integer.BYTES) {
      return bytes.size();
    }
    return Integer.toUnsignedLong(
        bytes.takeRight(Integer.BYTES).asByteBuffer().order(ByteOrder.LITTLE_ENDIAN).getInt());
  }
}
