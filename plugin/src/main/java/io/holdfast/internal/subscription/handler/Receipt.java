// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.subscription.handler;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.Base64;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A note in a handler's offset: the transaction that has stored it has applied a parked event.
 * Earlier releases skip the note; see {@link OffsetText}.
 *
 * @param part empty for all parts
 */
public record Receipt(String stream, long version, OptionalInt part) {
  /** The form says whether the original offset was numbered (n), unnumbered (u) or absent (a). */
  private static final Pattern NOTED =
      Pattern.compile(
          "(?<head>\\d+(?:#erased:\\d+:\\d+)?)#parked:(?<form>[nua])"
              + ":(?<version>\\d+):(?<part>\\d*):(?<stream>[^/]*)/(?<offset>.*)");

  public static Optional<Receipt> in(Optional<String> stored) {
    return stored
        .map(NOTED::matcher)
        .filter(Matcher::matches)
        .map(
            noted ->
                new Receipt(
                    new String(Base64.getUrlDecoder().decode(noted.group("stream")), UTF_8),
                    Long.parseLong(noted.group("version")),
                    noted.group("part").isEmpty()
                        ? OptionalInt.empty()
                        : OptionalInt.of(Integer.parseInt(noted.group("part")))));
  }

  /** The offset as it was before {@link #addTo}. */
  public static Optional<String> without(Optional<String> stored) {
    Matcher noted = NOTED.matcher(stored.orElse(""));
    return !noted.matches()
        ? stored
        : switch (noted.group("form")) {
          case "n" -> Optional.of(noted.group("head") + "/" + noted.group("offset"));
          case "u" -> Optional.of(noted.group("offset"));
          default -> Optional.empty();
        };
  }

  public String addTo(Optional<String> offset, int instances) {
    OffsetText parsed = OffsetText.parse(offset);
    boolean isUnnumbered = parsed.instances() == OffsetText.ANY;
    String text = offset.orElse("");
    return "%s#parked:%s:%s:%s:%s/%s"
        .formatted(
            isUnnumbered ? String.valueOf(instances) : parsed.head(),
            offset.isEmpty() ? "a" : isUnnumbered ? "u" : "n",
            version,
            part.isPresent() ? String.valueOf(part.getAsInt()) : "",
            Base64.getUrlEncoder().encodeToString(stream.getBytes(UTF_8)),
            isUnnumbered ? text : text.substring(text.indexOf('/') + 1));
  }
}
