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
  /** The first letter says whether the offset had a number, had none, or was absent. */
  private static final Pattern NOTED =
      Pattern.compile("(\\d+(?:#erased:\\d+:\\d+)?)#parked:([nua]):(\\d+):(\\d*):([^/]*)/(.*)");

  public static Optional<Receipt> in(Optional<String> stored) {
    return stored
        .map(NOTED::matcher)
        .filter(Matcher::matches)
        .map(
            noted ->
                new Receipt(
                    new String(Base64.getUrlDecoder().decode(noted.group(5)), UTF_8),
                    Long.parseLong(noted.group(3)),
                    noted.group(4).isEmpty()
                        ? OptionalInt.empty()
                        : OptionalInt.of(Integer.parseInt(noted.group(4)))));
  }

  /** The offset as it was before {@link #addTo}. */
  public static Optional<String> without(Optional<String> stored) {
    Matcher noted = NOTED.matcher(stored.orElse(""));
    return !noted.matches()
        ? stored
        : switch (noted.group(2)) {
          case "n" -> Optional.of(noted.group(1) + "/" + noted.group(6));
          case "u" -> Optional.of(noted.group(6));
          default -> Optional.empty();
        };
  }

  public String addTo(Optional<String> offset, int instances) {
    OffsetText parsed = OffsetText.parse(offset);
    int own = parsed.instances();
    String text = offset.orElse("");
    return "%s#parked:%s:%s:%s:%s/%s"
        .formatted(
            own == OffsetText.ANY ? String.valueOf(instances) : parsed.head(),
            offset.isEmpty() ? "a" : own == OffsetText.ANY ? "u" : "n",
            version,
            part.isPresent() ? String.valueOf(part.getAsInt()) : "",
            Base64.getUrlEncoder().encodeToString(stream.getBytes(UTF_8)),
            own == OffsetText.ANY ? text : text.substring(text.indexOf('/') + 1));
  }
}
