// SPDX-License-Identifier: Apache-2.0
package io.holdfast.console.internal.cloudevents;

import java.io.IOException;
import java.io.InputStream;
import java.util.Arrays;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * Splits UTF-8 into the texts of JSON objects, whether they stand in lines, in arrays, or over
 * several lines. Not thread-safe.
 *
 * <p>A JSON parser cannot go on after an error, but a broken object must not hide the next ones. So
 * this class only follows brackets and strings. An object that is never closed ends before the
 * first line that begins with a brace and is not indented further. No byte is scanned more than
 * twice.
 */
final class JsonSplitter {
  /** The most bytes that are passed over in search of the next object. */
  private static final int MAX_SKIPPED = 16 << 20;

  private static final int MAX_LOOKAHEAD = 1 << 10;
  private static final int RECORD_SEPARATOR = 0x1e;
  private static final int DOS_END_OF_FILE = 0x1a;

  /**
   * An object, or other text up to the end of its line.
   *
   * @param problem why there is no text to parse
   */
  @SuppressWarnings("ArrayRecordComponent") // never compared
  record Piece(Place place, long bytes, byte[] text, @Nullable String problem) {}

  private record ResumePoint(long offset, long line, long lineStart) {}

  private final InputStream in;
  private final long maxBytes;
  private final long maxPieceBytes;
  private byte[] buffer = new byte[1 << 16];
  private int position;
  private int end;

  /** The offset of the buffer in the input. */
  private long dropped;

  private long line = 1;
  private long lineStart;
  private long pieceStart;
  private boolean keepsPiece;

  /** Bytes before this offset were scanned for an object that was not closed. */
  private long scannedTo;

  private Place place = new Place(0, 0);
  private boolean isInArray;
  private boolean hadArray;

  JsonSplitter(InputStream in, long maxBytes, long maxPieceBytes) {
    this.in = in;
    this.maxBytes = maxBytes;
    this.maxPieceBytes = maxPieceBytes;
  }

  boolean hadArray() {
    return hadArray;
  }

  /** Returns {@code null} at the end of the input. */
  @Nullable Piece next() throws IOException {
    int first = skipSeparators();
    if (first < 0 && !isInArray) {
      return null;
    }
    place = new Place(line, line == place.line() ? place.number() + 1 : 1);
    if (first < 0) {
      isInArray = false;
      return new Piece(place, 0, new byte[0], "the array has no ']': the log is cut off");
    }
    pieceStart = offset();
    keepsPiece = true;
    if (first != '{') {
      takeLine(isInArray ? ",]{" : "");
    } else if (takeObject()) {
      takeStrayMembers();
    }
    long bytes = offset() - pieceStart;
    if (!keepsPiece) {
      String problem =
          "the text has %s bytes; the most for one event is %s".formatted(bytes, maxPieceBytes);
      return new Piece(place, bytes, new byte[0], problem);
    }
    keepsPiece = false;
    int from = (int) (pieceStart - dropped);
    int to = position;
    while (isSpace(buffer[to - 1])) {
      to--;
    }
    return new Piece(place, bytes, Arrays.copyOfRange(buffer, from, to), null);
  }

  /** Returns the first byte of the next piece, or -1. */
  private int skipSeparators() throws IOException {
    long from = offset();
    for (int b = peek(0); b >= 0; b = peek(0)) {
      if (b == 0xef && peek(1) == 0xbb && peek(2) == 0xbf) {
        position += 2; // Files that were joined have a byte order mark each.
      } else if (b == '[' && !isInArray && "{]".indexOf(peek(afterSpace(1, true))) >= 0) {
        isInArray = true;
        hadArray = true;
      } else if (b == ']' && isInArray) {
        isInArray = false;
      } else if (!isSpace(b) && b != ',' && b != RECORD_SEPARATOR && b != DOS_END_OF_FILE) {
        return b;
      }
      advance();
      if (offset() - from > MAX_SKIPPED) {
        throw endless("blank space after " + (place.line() == 0 ? "its beginning" : place));
      }
    }
    return -1;
  }

  /** Returns whether the object is closed. */
  private boolean takeObject() throws IOException {
    long indent = offset() - lineStart;
    boolean isBroken = offset() < scannedTo;
    ResumePoint next = null;
    int depth = 0;
    int last = 0;
    boolean isInString = false;
    boolean isNewLine = false;
    for (int b = peek(0); b >= 0; b = peek(0)) {
      if (b == '\n' || b == '\r') {
        isBroken |= isInString;
        isInString = false;
        isNewLine = true;
      } else if (isInString) {
        isInString = b != '"';
        if (b == '\\' && peek(1) >= ' ') {
          position++;
        } else if (isInString) {
          skipToLastPlainByte();
        }
      } else if (!isSpace(b)) {
        if (b == '{' && isNewLine && offset() - lineStart <= indent) {
          if (isBroken || !keepsPiece || ":[,".indexOf(last) < 0) {
            break;
          } else if (next == null) {
            next = new ResumePoint(offset(), line, lineStart);
          }
        }
        isNewLine = false;
        isInString = b == '"';
        last = b;
        depth += b == '{' || b == '[' ? 1 : b == '}' || b == ']' ? -1 : 0;
        if (depth == 0 && b == '}') {
          take();
          return true;
        } else if (depth == 0) {
          break;
        }
      }
      if (next != null && offset() - pieceStart >= maxPieceBytes) {
        break;
      }
      take();
    }
    if (next != null) {
      scannedTo = offset();
      position = (int) (next.offset() - dropped);
      line = next.line();
      lineStart = next.lineStart();
    }
    return false;
  }

  /** Most bytes of a log are in strings, and need no closer look. */
  private void skipToLastPlainByte() {
    int at = position + 1;
    while (at < end && buffer[at] != '"' && buffer[at] != '\\' && (buffer[at] & 0xff) >= ' ') {
      at++;
    }
    position = at - 1;
  }

  /** An object that a brace too many has closed early must not pass for a whole event. */
  private void takeStrayMembers() throws IOException {
    boolean hasLines = line > place.line();
    int ahead = afterSpace(0, hasLines);
    if (peek(ahead) == ',') {
      ahead = afterSpace(ahead + 1, hasLines);
    }
    if (peek(ahead) == '"' || peek(ahead) == '}') {
      for (; ahead > 0; ahead--) {
        take();
      }
      takeLine(isInArray ? "{" : "");
    }
  }

  private void takeLine(String otherEnds) throws IOException {
    int b;
    do {
      take();
      b = peek(0);
    } while (b >= 0 && b != '\n' && b != '\r' && otherEnds.indexOf(b) < 0);
  }

  private void take() throws IOException {
    advance();
    long excess = offset() - pieceStart - maxPieceBytes;
    if (excess > MAX_SKIPPED) {
      throw endless("text without an end in " + place);
    }
    keepsPiece &= excess <= 0;
  }

  private static UnreadableLogException endless(String what) {
    return new UnreadableLogException(
        "has more than %s MiB of %s; write each event as a JSON object of its own"
            .formatted(MAX_SKIPPED >> 20, what));
  }

  private int afterSpace(int from, boolean acrossLines) throws IOException {
    int ahead = from;
    while (ahead < MAX_LOOKAHEAD
        && (acrossLines ? isSpace(peek(ahead)) : peek(ahead) == ' ' || peek(ahead) == '\t')) {
      ahead++;
    }
    return ahead;
  }

  private static boolean isSpace(int b) {
    return b == ' ' || b == '\n' || b == '\r' || b == '\t';
  }

  private long offset() {
    return dropped + position;
  }

  private void advance() throws IOException {
    int b = buffer[position++];
    if (b == '\n' || (b == '\r' && peek(0) != '\n')) {
      line++;
      lineStart = offset();
    }
  }

  private int peek(int ahead) throws IOException {
    while (position + ahead >= end) {
      if (!fill()) {
        return -1;
      }
    }
    return buffer[position + ahead] & 0xff;
  }

  private boolean fill() throws IOException {
    if (end == buffer.length) {
      int from = keepsPiece ? (int) (pieceStart - dropped) : position;
      byte[] target = end - from > end / 2 ? new byte[2 * end] : buffer;
      System.arraycopy(buffer, from, target, 0, end - from);
      buffer = target;
      dropped += from;
      position -= from;
      end -= from;
    }
    int count = in.read(buffer, end, buffer.length - end);
    end += Math.max(0, count);
    if (dropped + end > maxBytes) {
      throw new UnreadableLogException.TooLong(
          String.format(Locale.ROOT, "%,d bytes (uncompressed)", maxBytes));
    }
    return count >= 0;
  }
}
