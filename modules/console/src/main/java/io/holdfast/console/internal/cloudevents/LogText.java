// SPDX-License-Identifier: Apache-2.0
package io.holdfast.console.internal.cloudevents;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_16BE;
import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.PushbackInputStream;
import java.io.Reader;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.Charset;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** The text of a log in UTF-8. Its first bytes tell its compression and its encoding. */
final class LogText implements AutoCloseable {
  private static final int HEAD_BYTES = 4 << 10;

  // A byte order mark, or the zeros of the first characters, which are ASCII.
  private static final Pattern IS_32_BE = Pattern.compile("\\x00\\x00(\\xfe\\xff|\\x00[\\t-~])");
  private static final Pattern IS_32_LE = Pattern.compile("(\\xff\\xfe|[\\t-~]\\x00)\\x00\\x00");
  private static final Pattern IS_16_BE = Pattern.compile("\\xfe\\xff|(\\x00[\\t-~]){2}");
  private static final Pattern IS_16_LE = Pattern.compile("\\xff\\xfe|([\\t-~]\\x00){2}");

  private final @Nullable GzipMembers gzip;
  private final InputStream utf8;
  private final @Nullable String guessedFormat;

  /**
   * @throws UnreadableLogException if the first bytes are those of another format
   */
  LogText(InputStream file) throws IOException {
    PushbackInputStream in = new PushbackInputStream(file, HEAD_BYTES);
    gzip = head(in).startsWith("\037\213") ? new GzipMembers(in) : null;
    if (gzip != null) {
      in = new PushbackInputStream(gzip, HEAD_BYTES);
    }
    String head = head(in);
    String format = OtherFormats.bySignature(head);
    if (format != null) {
      throw refusal(format, gzip != null);
    }
    Charset charset = charset(head);
    utf8 = charset.equals(UTF_8) ? in : new Transcoded(in, charset);
    guessedFormat = OtherFormats.guess(new String(head.getBytes(ISO_8859_1), charset));
  }

  InputStream utf8() {
    return utf8;
  }

  /** Refuses a log in which no event was found, if its text looks like another format. */
  void refuseOtherFormat() throws UnreadableLogException {
    if (guessedFormat != null) {
      throw refusal(guessedFormat, gzip != null);
    }
  }

  private static UnreadableLogException refusal(String format, boolean isInGzip) {
    return new UnreadableLogException(
        "is %s%s; a log must be CloudEvents in JSON (JSON lines, an array, or objects over several lines), plain or gzip"
            .formatted(format, isInGzip ? " inside gzip" : ""));
  }

  /** The first bytes, one character for each. They stay in the stream. */
  private static String head(PushbackInputStream in) throws IOException {
    byte[] head = in.readNBytes(HEAD_BYTES);
    in.unread(head);
    return new String(head, ISO_8859_1);
  }

  private static Charset charset(String head) {
    if (IS_32_BE.matcher(head).lookingAt()) {
      return Charset.forName("UTF-32BE");
    } else if (IS_32_LE.matcher(head).lookingAt()) {
      return Charset.forName("UTF-32LE");
    } else if (IS_16_BE.matcher(head).lookingAt()) {
      return UTF_16BE;
    }
    return IS_16_LE.matcher(head).lookingAt() ? UTF_16LE : UTF_8;
  }

  /** Leaves the file open. */
  @Override
  public void close() {
    if (gzip != null) {
      gzip.close();
    }
  }

  private static final class Transcoded extends BlockInput {
    private final Reader reader;
    private final Charset charset;
    private final char[] chars = new char[1 << 14];
    private ByteBuffer bytes = ByteBuffer.allocate(0);

    Transcoded(InputStream in, Charset charset) {
      this.reader = new InputStreamReader(in, charset.newDecoder());
      this.charset = charset;
    }

    @Override
    public int read(byte[] target, int offset, int length) throws IOException {
      if (!bytes.hasRemaining() && !fill()) {
        return -1;
      }
      int count = Math.min(length, bytes.remaining());
      bytes.get(target, offset, count);
      return count;
    }

    private boolean fill() throws IOException {
      try {
        int count = reader.read(chars, 0, chars.length - 1);
        if (count < 0) {
          return false;
        } else if (Character.isHighSurrogate(chars[count - 1])) {
          chars[count++] = (char) reader.read();
        }
        bytes = ByteBuffer.wrap(new String(chars, 0, count).getBytes(UTF_8));
        return true;
      } catch (CharacterCodingException e) {
        throw new UnreadableLogException(
            "begins as text in %s, but is cut off or has other bytes; save it again, in UTF-8"
                .formatted(charset));
      }
    }
  }
}
