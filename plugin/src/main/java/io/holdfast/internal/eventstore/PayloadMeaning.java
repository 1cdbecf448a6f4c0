// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.eventstore;

import io.holdfast.eventstore.ErasedPayload;
import io.holdfast.internal.serialization.EncryptedForms;
import io.holdfast.internal.serialization.ErrorsAsExceptions;
import io.holdfast.internal.serialization.GzipPayloads;
import io.holdfast.internal.serialization.SameValues;
import io.holdfast.internal.serialization.ScalaValues;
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
          || ErrorsAsExceptions.call(() -> haveSameContent(serializer, type, one, other));
    } catch (Exception unreadable) { // a serializer may throw any exception
      return false;
    }
  }

  private static boolean haveSameContent(
      EventSerializer serializer, String type, SerializedPayload one, SerializedPayload other) {
    SerializedPayload plain = serializer.unwrap(type, one); // Decrypts and decompresses.
    SerializedPayload otherPlain = serializer.unwrap(type, other);
    if (plain.means(otherPlain)) { // Equal but for the order of names in JSON objects.
      return true;
    }
    // Only the classes know whether an order matters, as in a list, or not, as in a set. But they
    // cannot decide alone, because reading may drop a difference.
    return mayDifferInOrderOnly(plain, otherPlain)
        && areSameObjects(serializer.deserialize(type, one), serializer.deserialize(type, other));
  }

  private static boolean mayDifferInOrderOnly(SerializedPayload one, SerializedPayload other) {
    if (isEncryptedOrZipped(one) || isEncryptedOrZipped(other)) {
      return true; // The application's serializer has not unwrapped it, so bytes tell nothing.
    } else if (!one.contentType().equals(other.contentType())) {
      return false;
    }
    return one.isJson()
        ? StoredJson.sameMeaning(
            StoredJson.ordered(StoredJson.tree(one.bytes())),
            StoredJson.ordered(StoredJson.tree(other.bytes())))
        : Arrays.equals(sortedBytes(one), sortedBytes(other)); // Reordering only moves bytes.
  }

  private static boolean isEncryptedOrZipped(SerializedPayload payload) {
    return EncryptedForms.isEncrypted(payload)
        || payload.mediaType().equals(GzipPayloads.MEDIA_TYPE);
  }

  private static byte[] sortedBytes(SerializedPayload payload) {
    byte[] bytes = payload.bytes().toArrayUnsafe().clone();
    Arrays.sort(bytes);
    return bytes;
  }

  private static boolean areSameObjects(List<TypedPayload> parts, List<TypedPayload> others) {
    return !parts.isEmpty()
        && parts.size() == others.size()
        && IntStream.range(0, parts.size()).allMatch(i -> isSamePart(parts.get(i), others.get(i)));
  }

  /** Compares fields, because {@code equals} may see only ids. That of a case class is trusted. */
  private static boolean isSamePart(TypedPayload one, TypedPayload other) {
    return one.type().equals(other.type())
        && !(one.payload() instanceof ErasedPayload)
        && ((ScalaValues.isCaseClass(one.payload()) && one.payload().equals(other.payload()))
            || SameValues.certainly(one.payload(), other.payload()));
  }
}
