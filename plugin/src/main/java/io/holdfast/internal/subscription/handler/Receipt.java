// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.subscription.handler;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.Base64;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * An annotation in the offset that a transactional handler stores: "this transaction has applied
 * that parked event". With it, {@code HandlerTransactions} keeps a crash from applying the event
 * twice:
 *
 * <ol>
 *   <li>Event 7 of stream "a" is parked: a row in Cassandra keeps it for a replay.
 *   <li>A replay applies it in the handler's database. The same transaction changes the offset from
 *       {@code 4/X} (4 instances, place X) to {@code 4#parked:n:7::YQ==/X}. The fields are the
 *       original offset's form, the version, the part, and the stream in Base64.
 *   <li>The node dies before it removes the row.
 *   <li>The next node finds the receipt, and removes the row without calling the handler.
 * </ol>
 *
 * <p>Earlier releases skip the annotation as a comment of the {@link OffsetText}. A comment must
 * follow a number of instances, so {@link #addTo} adds one if the offset has none.
 *
 * @param part one of the events into which an upcaster has split the stored one; empty for all
 */
public record Receipt(String stream, long version, OptionalInt part) {
  // The forms of the original offset, which without() must restore exactly.
  private static final String NUMBERED = "n";
  private static final String UNNUMBERED = "u";
  private static final String ABSENT = "a";

  /** The head has the instances, the last handled erasure, and the {@link OwedAnnotation}. */
  private static final Pattern ANNOTATED =
      Pattern.compile(
          "(?<head>\\d+(?:#erased:\\d+:\\d+)?(?:#owed:[^#/]*)?)#parked:(?<form>[nua])"
              + ":(?<version>\\d+):(?<part>\\d*):(?<stream>[^/]*)/(?<offset>.*)");

  public static Optional<Receipt> in(Optional<String> stored) {
    return stored.map(ANNOTATED::matcher).filter(Matcher::matches).map(Receipt::parse);
  }

  private static Receipt parse(Matcher annotated) {
    String part = annotated.group("part");
    return new Receipt(
        new String(Base64.getUrlDecoder().decode(annotated.group("stream")), UTF_8),
        Long.parseLong(annotated.group("version")),
        part.isEmpty() ? OptionalInt.empty() : OptionalInt.of(Integer.parseInt(part)));
  }

  /** The offset as it was before {@link #addTo}. */
  public static Optional<String> without(Optional<String> stored) {
    Matcher annotated = ANNOTATED.matcher(stored.orElse(""));
    return !annotated.matches()
        ? stored
        : switch (annotated.group("form")) {
          case NUMBERED -> Optional.of(annotated.group("head") + "/" + annotated.group("offset"));
          case UNNUMBERED -> Optional.of(annotated.group("offset"));
          default -> Optional.empty();
        };
  }

  public String addTo(Optional<String> offset, int instances) {
    OffsetText parsed = OffsetText.parse(offset);
    boolean isUnnumbered = parsed.instances() == OffsetText.ANY;
    String text = offset.orElse("");
    String formIfPresent = isUnnumbered ? UNNUMBERED : NUMBERED;
    return "%s#parked:%s:%s:%s:%s/%s"
        .formatted(
            isUnnumbered ? String.valueOf(instances) : text.substring(0, text.indexOf('/')),
            offset.isEmpty() ? ABSENT : formIfPresent,
            version,
            part.isPresent() ? String.valueOf(part.getAsInt()) : "",
            Base64.getUrlEncoder().encodeToString(stream.getBytes(UTF_8)),
            isUnnumbered ? text : text.substring(text.indexOf('/') + 1));
  }
}
