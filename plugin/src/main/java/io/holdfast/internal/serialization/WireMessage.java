// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.serialization;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.dataformat.cbor.databind.CBORMapper;
import java.io.IOException;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * How a message is written to the network and read from it. A {@link WireSerializer} has the
 * messages of one protocol.
 *
 * @param manifest a letter for the message (upper case for commands) and the version of its body
 * @param body the fields that are sent, as CBOR
 * @param writes whether a message is written with this manifest
 */
public record WireMessage<M, B>(
    String manifest,
    Class<M> message,
    Class<B> body,
    Function<M, B> writer,
    Function<B, ?> reader,
    Predicate<M> writes) {
  private static final ObjectMapper CBOR =
      CBORMapper.builder()
          .disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
          .defaultPropertyInclusion(
              JsonInclude.Value.construct(JsonInclude.Include.NON_NULL, JsonInclude.Include.ALWAYS))
          .build();

  /** An entry for all messages of its class. */
  public WireMessage(
      String manifest,
      Class<M> message,
      Class<B> body,
      Function<M, B> writer,
      Function<B, M> reader) {
    this(manifest, message, body, writer, reader, sent -> true);
  }

  /**
   * An entry with a newer manifest, for those messages that older nodes must not read. For example,
   * an append with a newer feature is sent as "A2", which an older node refuses.
   */
  public WireMessage<M, B> since(String newerManifest, Predicate<M> newer) {
    return new WireMessage<>(newerManifest, message, body, writer, reader, newer);
  }

  boolean writes(Object sent) {
    return message.isInstance(sent) && writes.test(message.cast(sent));
  }

  byte[] write(Object sent) throws IOException {
    return CBOR.writeValueAsBytes(writer.apply(message.cast(sent)));
  }

  Object read(byte[] bytes) throws IOException {
    return reader.apply(CBOR.readValue(bytes, body));
  }
}
