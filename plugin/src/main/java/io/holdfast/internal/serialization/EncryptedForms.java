// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.serialization;

import io.holdfast.serialization.SerializationException;
import io.holdfast.serialization.SerializedPayload;

/** The media types of encrypted payloads. */
public final class EncryptedForms {
  public static final String AES_SIV = "application/vnd.holdfast.aes-siv";

  /** Only read: earlier builds wrote it. */
  public static final String AES_GCM = "application/vnd.holdfast.aes-gcm";

  private EncryptedForms() {}

  public static boolean isEncrypted(SerializedPayload payload) {
    String mediaType = payload.mediaType();
    return mediaType.equals(AES_SIV) || mediaType.equals(AES_GCM);
  }

  /** The schema version of JSON, which may be compressed or encrypted; 0 for other payloads. */
  public static int jsonVersion(SerializedPayload payload) {
    try {
      SerializedPayload inner = payload;
      while (isEncrypted(inner) || inner.mediaType().equals(GzipPayloads.MEDIA_TYPE)) {
        inner = new SerializedPayload(inner.parameter("content").orElse(""), inner.bytes());
      }
      return inner.isJson() ? inner.schemaVersion() : 0;
    } catch (SerializationException malformed) {
      return 0;
    }
  }
}
