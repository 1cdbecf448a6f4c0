// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.eventstore;

import io.holdfast.eventstore.ErasedPayload;
import io.holdfast.internal.serialization.EncryptedPayloads;
import io.holdfast.internal.serialization.ErrorsAsExceptions;
import io.holdfast.internal.serialization.GzipPayloads;
import io.holdfast.internal.serialization.SameValues;
import io.holdfast.internal.serialization.StoredJson;
import io.holdfast.serialization.EventSerializer;
import io.holdfast.serialization.SerializedPayload;
import io.holdfast.serialization.TypedPayload;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;

/** Decides whether two payloads of one type mean the same, whatever their bytes are. */
final class PayloadMeaning {
  private PayloadMeaning() {}

  /** A payload that cannot be read is the same as no other. */
  static boolean isSame(
      EventSerializer serializer, String type, SerializedPayload one, SerializedPayload other) {
    try {
      return one.equals(other)
          || ErrorsAsExceptions.call(
              () -> {
                SerializedPayload plain = serializer.unwrap(type, one);
                SerializedPayload otherPlain = serializer.unwrap(type, other);
                // Only the classes know whether an order matters, as in a list, or not, as in a
                // set. But they cannot decide alone, because reading may drop a difference.
                return plain.means(otherPlain)
                    || (mayDifferInOrderOnly(plain, otherPlain)
                        && areSame(
                            serializer.deserialize(type, one),
                            serializer.deserialize(type, other)));
              });
    } catch (Exception unreadable) { // a serializer may throw any exception
      return false;
    }
  }

  private static boolean mayDifferInOrderOnly(SerializedPayload one, SerializedPayload other) {
    if (isWrapped(one) || isWrapped(other)) {
      return true; // A serializer of the application does not pass unwrap on.
    } else if (!one.contentType().equals(other.contentType())) {
      return false;
    }
    return one.isJson()
        ? StoredJson.sameMeaning(
            StoredJson.ordered(StoredJson.tree(one.bytes())),
            StoredJson.ordered(StoredJson.tree(other.bytes())))
        : Arrays.equals(sortedBytes(one), sortedBytes(other));
  }

  private static boolean isWrapped(SerializedPayload payload) {
    return EncryptedPayloads.isEncrypted(payload)
        || payload.mediaType().equals(GzipPayloads.MEDIA_TYPE);
  }

  private static byte[] sortedBytes(SerializedPayload payload) {
    byte[] bytes = payload.bytes().toArrayUnsafe().clone();
    Arrays.sort(bytes);
    return bytes;
  }

  private static boolean areSame(List<TypedPayload> parts, List<TypedPayload> others) {
    return !parts.isEmpty()
        && parts.size() == others.size()
        && IntStream.range(0, parts.size()).allMatch(i -> isSame(parts.get(i), others.get(i)));
  }

  private static boolean isSame(TypedPayload one, TypedPayload other) {
    return one.type().equals(other.type())
        && !(one.payload() instanceof ErasedPayload)
        && SameValues.certainly(one.payload(), other.payload());
  }
}
