// SPDX-License-Identifier: Apache-2.0
package io.holdfast.serialization;

import io.holdfast.internal.serialization.Utf8Strings;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;

/**
 * A media type with parameters, such as {@code application/json; schema=2}. The grammar is that of
 * RFC 9110, sections 5.6.6 and 8.3.1, except that a quoted value may contain any Unicode text.
 *
 * @param name type and subtype, in lower case
 * @param parameters values by name in lower case, in the order in which they are written
 */
record MediaType(String name, Map<String, String> parameters) {
  private static final String TOKEN_SYMBOLS = "!#$%&'*+.^_`|~-";

  MediaType {
    parameters = Collections.unmodifiableMap(new LinkedHashMap<>(parameters));
  }

  static MediaType of(String name) {
    return new MediaType(name, Map.of());
  }

  MediaType with(String parameter, String value) {
    if (!Utf8Strings.isEncodable(value)) {
      throw SerializationException.withSummary(
          "'%s' has half of a surrogate pair, which cannot be stored; it is to be the parameter '%s' of media type '%s'"
              .formatted(value, parameter, name));
    }
    Map<String, String> more = new LinkedHashMap<>(parameters);
    more.put(parameter, value);
    return new MediaType(name, more);
  }

  /** The text before the parameters. The text does not have to be a valid media type. */
  static String nameOf(String text) {
    int semicolon = text.indexOf(';');
    return (semicolon < 0 ? text : text.substring(0, semicolon)).strip().toLowerCase(Locale.ROOT);
  }

  static MediaType parse(String text) {
    return new Parser(text).parse();
  }

  private static boolean isToken(String text) {
    for (int i = 0; i < text.length(); i++) {
      char c = text.charAt(i);
      boolean isAsciiLetterOrDigit = c <= 'z' && Character.isLetterOrDigit(c);
      if (!isAsciiLetterOrDigit && TOKEN_SYMBOLS.indexOf(c) < 0) {
        return false;
      }
    }
    return !text.isEmpty();
  }

  @Override
  public String toString() {
    StringBuilder text = new StringBuilder(name);
    parameters.forEach((parameter, value) -> {
      text.append("; ").append(parameter).append('=');
      if (isToken(value)) {
        text.append(value);
      } else {
        text.append('"').append(value.replace("\\", "\\\\").replace("\"", "\\\"")).append('"');
      }
    });
    return text.toString();
  }

  private static final class Parser {
    private final String text;
    private final Map<String, String> parameters = new LinkedHashMap<>();
    private int position;

    Parser(String text) {
      this.text = text;
    }

    MediaType parse() {
      String name = nameOf(text);
      position = text.contains(";") ? text.indexOf(';') : text.length();
      while (at(';')) {
        position++;
        skipBlanks();
        if (position < text.length() && !at(';')) {
          parameter();
          skipBlanks();
        }
      }
      if (position < text.length()) {
        throw malformed("';' was expected");
      }
      return new MediaType(name, parameters);
    }

    private void parameter() {
      int equals = text.indexOf('=', position);
      String name = equals < 0 ? "" : text.substring(position, equals).toLowerCase(Locale.ROOT);
      if (!isToken(name)) {
        throw malformed("a parameter was expected, such as schema=2");
      }
      position = equals + 1;
      if (parameters.put(name, at('"') ? quoted() : unquoted()) != null) {
        throw malformed("parameter '%s' was there before".formatted(name));
      }
    }

    private String unquoted() {
      int start = position;
      while (position < text.length() && !at(';') && !blank()) {
        position++;
      }
      return text.substring(start, position);
    }

    private String quoted() {
      StringBuilder value = new StringBuilder();
      position++;
      while (!at('"')) {
        if (at('\\')) {
          position++;
        }
        if (position >= text.length()) {
          throw malformed("the closing quote is missing");
        }
        value.append(text.charAt(position));
        position++;
      }
      position++;
      return value.toString();
    }

    private void skipBlanks() {
      while (blank()) {
        position++;
      }
    }

    private boolean blank() {
      return at(' ') || at('\t');
    }

    private boolean at(char expected) {
      return position < text.length() && text.charAt(position) == expected;
    }

    private SerializationException malformed(String problem) {
      return SerializationException.withSummary(
          "content type '%s' is malformed at character %s: %s".formatted(text, position, problem));
    }
  }
}
