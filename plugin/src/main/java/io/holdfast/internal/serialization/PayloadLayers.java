// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.serialization;

import io.holdfast.serialization.EventContent;
import io.holdfast.serialization.SerializedPayload;
import java.util.Optional;

/** Tells from the layers around a payload whether its content is confidential. */
public final class PayloadLayers {
  private PayloadLayers() {}

  /**
   * Any layer but compression counts as encryption. A compressed payload names the content type of
   * the layer below it in its parameter "content".
   *
   * @param plain the stored payload, as its serializer unwraps it
   */
  public static EventContent content(
      String type, SerializedPayload stored, SerializedPayload plain) {
    boolean isAtMostCompressed =
        stored.equals(plain)
            || (stored.mediaType().equals(GzipPayloads.MEDIA_TYPE)
                && stored.parameter("content").equals(Optional.of(plain.contentType())));
    return new EventContent(type, plain, !isAtMostCompressed);
  }
}
