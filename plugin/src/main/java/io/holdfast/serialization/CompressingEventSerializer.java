// SPDX-License-Identifier: Apache-2.0
package io.holdfast.serialization;

import static java.util.Objects.requireNonNull;

import io.holdfast.internal.serialization.GzipPayloads;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.zip.GZIPInputStream;
import java.util.zip.GZIPOutputStream;
import org.apache.pekko.util.ByteString;

/**
 * Compresses the output of another serializer with gzip, if it is large and becomes smaller. The
 * new content type contains the original one: {@code application/vnd.holdfast.gzip;
 * content="application/json; schema=2"}. Uncompressed payloads remain readable, so compression can
 * be turned on at any time.
 *
 * <p>The same payload gives the same bytes on all nodes with the same release of Java. Another
 * release may compress differently. The header contains no time. Compressed JSON is no longer
 * stored in the text column. Immutable; thread-safe if the inner serializer is.
 */
public final class CompressingEventSerializer implements EventSerializer {
  private static final String CONTENT = "content";
  private static final int DEFAULT_THRESHOLD_BYTES = 1024;
  private static final int DEFAULT_MAX_BYTES = 64 * 1024 * 1024;

  private final EventSerializer inner;
  private final int thresholdBytes;
  private final int maxBytes;

  private CompressingEventSerializer(EventSerializer inner, int thresholdBytes, int maxBytes) {
    this.inner = requireNonNull(inner, "inner");
    this.thresholdBytes = thresholdBytes;
    this.maxBytes = maxBytes;
  }

  /** Compresses payloads of 1 KiB to 64 MiB. */
  public static CompressingEventSerializer of(EventSerializer inner) {
    return new CompressingEventSerializer(inner, DEFAULT_THRESHOLD_BYTES, DEFAULT_MAX_BYTES);
  }

  /** Sets the size of the smallest payload to compress, in bytes; at least 0. */
  public CompressingEventSerializer thresholdBytes(int bytes) {
    if (bytes < 0) {
      throw new IllegalArgumentException("threshold %s is below 0".formatted(bytes));
    }
    return new CompressingEventSerializer(inner, bytes, maxBytes);
  }

  /**
   * Sets the maximum size of a payload before compression. This limits the memory that reading a
   * stored event can need. A larger payload that would be compressed is refused when it is written,
   * because it could not be read again. Lower the maximum only if no larger payload is stored.
   *
   * @param bytes from 1 to 1 GiB
   */
  public CompressingEventSerializer maxBytes(int bytes) {
    if (bytes < 1 || bytes > 1 << 30) {
      throw new IllegalArgumentException(
          "maxBytes %s is not between 1 and %s".formatted(bytes, 1 << 30));
    }
    return new CompressingEventSerializer(inner, thresholdBytes, bytes);
  }

  @Override
  public boolean drops(String type, int schemaVersion) {
    return inner.drops(type, schemaVersion);
  }

  @Override
  public List<TypeChange> typeChanges() {
    return inner.typeChanges();
  }

  @Override
  public Map<String, Class<?>> payloadClasses() {
    return inner.payloadClasses();
  }

  @Override
  public boolean mayReadAs(String type, Class<?> payloadClass) {
    return inner.mayReadAs(type, payloadClass);
  }

  @Override
  public Map<String, Integer> knownTypes() {
    return inner.knownTypes();
  }

  @Override
  public Optional<String> typeOf(Object payload) {
    return inner.typeOf(payload);
  }

  @Override
  public SerializedPayload serialize(String type, Object payload) {
    SerializedPayload plain = inner.serialize(type, payload);
    if (plain.bytes().size() < thresholdBytes) {
      return plain;
    }
    SerializedPayload compressed =
        new SerializedPayload(
            MediaType.of(GzipPayloads.MEDIA_TYPE).with(CONTENT, plain.contentType()).toString(),
            compress(plain.bytes()));
    if (size(compressed) >= size(plain)) {
      return plain;
    }
    if (plain.bytes().size() > maxBytes) {
      throw SerializationException.withSummary(
          String.format(
              Locale.ROOT,
              "payload of event type '%s' has %,d bytes before compression, above the limit of %,d; make it smaller, or raise maxBytes",
              type,
              plain.bytes().size(),
              maxBytes));
    }
    return compressed;
  }

  private static int size(SerializedPayload payload) {
    return payload.bytes().size() + payload.contentType().length();
  }

  @Override
  public SerializedPayload unwrap(String type, SerializedPayload payload) {
    return inner.unwrap(type, decompressed(type, payload));
  }

  @Override
  public List<EventContent> contents(String type, SerializedPayload payload) {
    return inner.contents(type, decompressed(type, payload));
  }

  @Override
  public List<TypedPayload> deserialize(String type, SerializedPayload payload) {
    return inner.deserialize(type, decompressed(type, payload));
  }

  private SerializedPayload decompressed(String type, SerializedPayload payload) {
    if (!payload.mediaType().equals(GzipPayloads.MEDIA_TYPE)) {
      return payload;
    }
    String contentType =
        payload
            .parameter(CONTENT)
            .orElseThrow(() ->
                SerializationException.withSummary(
                    "event type '%s' has content type '%s', which does not say what is compressed"
                        .formatted(type, payload.contentType())));
    return new SerializedPayload(contentType, decompress(type, payload.bytes()));
  }

  private static ByteString compress(ByteString bytes) {
    ByteArrayOutputStream compressed = new ByteArrayOutputStream(bytes.size() / 2 + 32);
    try (GZIPOutputStream gzip = new GZIPOutputStream(compressed)) {
      gzip.write(bytes.toArrayUnsafe());
    } catch (IOException e) {
      throw new UncheckedIOException("memory cannot fail", e);
    }
    return ByteString.fromArrayUnsafe(compressed.toByteArray());
  }

  private ByteString decompress(String type, ByteString compressed) {
    byte[] bytes;
    try (InputStream gzip =
        new GZIPInputStream(new ByteArrayInputStream(compressed.toArrayUnsafe()))) {
      bytes = gzip.readNBytes(maxBytes + 1);
    } catch (IOException e) {
      throw SerializationException.withSummary(
          "event type '%s' cannot be decompressed".formatted(type), e.getMessage(), e);
    }
    if (bytes.length > maxBytes) {
      throw SerializationException.withSummary(
          String.format(
              Locale.ROOT,
              "event type '%s' has more than %,d bytes when it is decompressed, which is the limit; raise maxBytes if it is to be trusted",
              type,
              maxBytes));
    }
    return ByteString.fromArrayUnsafe(bytes);
  }
}
