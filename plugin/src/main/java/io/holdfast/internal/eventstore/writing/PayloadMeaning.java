// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.eventstore.writing;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.FloatNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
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
    // Only the classes know whether an order matters, as in a list, and how many digits a number
    // has, as in a float. But they cannot decide alone, because reading may drop a difference.
    return mayDifferInFormOnly(plain, otherPlain)
        && areSameObjects(serializer.deserialize(type, one), serializer.deserialize(type, other));
  }

  private static boolean mayDifferInFormOnly(SerializedPayload one, SerializedPayload other) {
    if (isEncryptedOrZipped(one) || isEncryptedOrZipped(other)) {
      return true; // The application's serializer has not unwrapped it, so bytes tell nothing.
    } else if (!one.contentType().equals(other.contentType())) {
      return false;
    }
    return one.isJson()
        ? mayDifferInFormOnly(StoredJson.tree(one.bytes()), StoredJson.tree(other.bytes()))
        : Arrays.equals(sortedBytes(one), sortedBytes(other)); // Reordering only moves bytes.
  }

  /** The first comparison is for imports, which may have turned a fraction into an integer. */
  private static boolean mayDifferInFormOnly(JsonNode one, JsonNode other) {
    return StoredJson.sameMeaning(StoredJson.ordered(one), StoredJson.ordered(other))
        || StoredJson.ordered(rounded(one)).equals(StoredJson.ordered(rounded(other)));
  }

  /** Java 19 has changed the last digits in the text of some floats and doubles. */
  private static JsonNode rounded(JsonNode node) {
    return switch (node) {
      case ArrayNode array -> {
        ArrayNode copy = array.arrayNode();
        array.forEach(element -> copy.add(rounded(element)));
        yield copy;
      }
      case ObjectNode object -> {
        ObjectNode copy = object.objectNode();
        object.properties().forEach(field -> copy.set(field.getKey(), rounded(field.getValue())));
        yield copy;
      }
      default ->
          node.isFloatingPointNumber() ? FloatNode.valueOf((float) node.doubleValue()) : node;
    };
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
