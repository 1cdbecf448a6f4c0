// SPDX-License-Identifier: Apache-2.0
package io.holdfast.console.internal.cloudevents;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import com.fasterxml.jackson.databind.JsonNode;
import io.holdfast.console.internal.cloudevents.CloudEventParser.Parsed;
import io.holdfast.eventstore.NewEvent;
import java.io.IOException;
import java.io.InputStream;
import org.apache.commons.io.IOUtils;
import org.jspecify.annotations.Nullable;

/**
 * Reads a log of CloudEvents in JSON, in bounded memory: JSON lines, arrays, or objects over
 * several lines; plain or gzip; in UTF-8, UTF-16 or UTF-32. Blocks. Not thread-safe.
 *
 * <p>An event is a duplicate if an earlier one of its stream has the same {@code source} and {@code
 * id}. If only the {@code id} is the same, the event gets a derived id, because the store tells the
 * events of a stream apart by their ids alone.
 */
public final class CloudEventReader implements AutoCloseable {
  /** Escapes, as in an export of the command-line tool, make a text up to three times as long. */
  private static final int TEXT_BYTES_PER_EVENT_BYTE = 3;

  private static final long MIN_TEXT_BYTES = 2 << 20;

  private final LogText text;
  private final JsonSplitter splitter;
  private final CloudEventParser parser;
  private final SeenIds ids = new SeenIds();
  private final long maxTextLength;
  private boolean hadEntry;

  /**
   * The limits of a log, and the stream of its events without a subject.
   *
   * @param maxBytes the maximum size of the log, uncompressed
   * @param defaultStream {@code null} to refuse events without a subject
   * @param defaultStreamOption how users name that stream, for messages
   */
  public record Options(
      EventLimits limits,
      long maxBytes,
      @Nullable String defaultStream,
      String defaultStreamOption) {}

  /**
   * @param in is not closed by this reader
   * @throws UnreadableLogException if the first bytes are damaged
   */
  public CloudEventReader(InputStream in, Options options) throws IOException {
    this(in, options, /* keepsBytes= */ false);
  }

  /** A reader whose events are for {@link StoredForm#of}. Its caller checks the store's limits. */
  public static CloudEventReader keepingBytes(
      InputStream in, long maxBytes, @Nullable String defaultStream, String defaultStreamOption)
      throws IOException {
    Options options = new Options(StoredForm.LIMITS, maxBytes, defaultStream, defaultStreamOption);
    return new CloudEventReader(in, options, /* keepsBytes= */ true);
  }

  private CloudEventReader(InputStream in, Options options, boolean keepsBytes) throws IOException {
    this.maxTextLength =
        Math.max(MIN_TEXT_BYTES, TEXT_BYTES_PER_EVENT_BYTE * options.limits().maxEventBytes());
    this.text = new LogText(in, options.maxBytes());
    this.splitter = new JsonSplitter(text, maxTextLength);
    this.parser = new CloudEventParser(options, keepsBytes);
  }

  /**
   * The next entry; {@code null} at the end of the log.
   *
   * @throws UnreadableLogException if the log is empty, too long or damaged, or if it is not JSON
   *     lines and its JSON is broken. An empty array is a log without events
   */
  public @Nullable LogEntry next() throws IOException {
    JsonSplitter.Piece piece = splitter.next();
    if (piece == null && !hadEntry && !splitter.hadArray()) {
      throw new UnreadableLogException.Empty();
    }
    hadEntry = true;
    return piece == null ? null : entry(piece);
  }

  private LogEntry entry(JsonSplitter.Piece piece) throws IOException {
    Place place = piece.place();
    String json = piece.text();
    if (json == null) {
      String reason =
          "the text has %s characters; the most for one event is %s"
              .formatted(piece.length(), maxTextLength);
      return new LogEntry.Broken(place, piece.length(), reason, null);
    }
    byte[] bytes = json.getBytes(UTF_8);
    Parsed parsed;
    try {
      parsed = parser.parse(json);
    } catch (BrokenLineException e) {
      return new LogEntry.Broken(
          place, bytes.length, String.valueOf(e.getMessage()), e.streamId().orElse(null));
    }
    String identity = parsed.source() + " " + parsed.id();
    SeenIds.Earlier earlier =
        ids.add(parsed.streamId(), identity, requireNonNull(parsed.event().id()), place);
    if (earlier.duplicateOf() != null) {
      String reason =
          "a duplicate: %s has the same 'source' and 'id' in the same stream"
              .formatted(earlier.duplicateOf());
      return new LogEntry.Broken(place, bytes.length, reason, parsed.streamId());
    }
    return new LogEntry.Event(
        place,
        bytes.length,
        parsed.streamId(),
        event(parsed, earlier),
        () -> parseAgain(bytes, earlier));
  }

  private static NewEvent<JsonNode> event(Parsed parsed, SeenIds.Earlier earlier) {
    return earlier.hasId() ? parsed.withDerivedId() : parsed.event();
  }

  private NewEvent<JsonNode> parseAgain(byte[] json, SeenIds.Earlier earlier) {
    try {
      return event(parser.parse(new String(json, UTF_8)), earlier);
    } catch (BrokenLineException e) {
      throw new IllegalStateException("an event cannot be parsed a second time", e);
    }
  }

  @Override
  public void close() {
    IOUtils.closeQuietly(text);
    ids.close();
  }
}
