// SPDX-License-Identifier: Apache-2.0
package io.holdfast.cli.verify;

import static java.util.Objects.requireNonNull;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;

/**
 * A fault that was found.
 *
 * @param subject the persistence id, the writer or the subscription
 * @param first the first affected number; 0 if the kind has no numbers
 * @param last the last affected number
 * @param detail may be empty
 */
public record Finding(FindingKind kind, String subject, long first, long last, String detail) {
  public Finding {
    requireNonNull(kind, "kind");
    requireNonNull(subject, "subject");
  }

  Finding(FindingKind kind, String subject, long first, long last) {
    this(kind, subject, first, last, "");
  }

  /** Whether both can be reported as one, because their numbers overlap or adjoin. */
  boolean adjoins(Finding other) {
    return kind == other.kind
        && subject.equals(other.subject)
        && first <= other.last + 1
        && other.first <= last + 1
        && detail.equals(other.detail);
  }

  Finding with(Finding adjoining) {
    return new Finding(
        kind, subject, Math.min(first, adjoining.first), Math.max(last, adjoining.last), detail);
  }

  /** The same finding without the numbers below one of its numbers. */
  Finding from(long number) {
    return number <= first ? this : new Finding(kind, subject, number, last, detail);
  }

  /** The same finding with one more remark. */
  public Finding with(String remark) {
    return new Finding(
        kind, subject, first, last, detail.isEmpty() ? remark : detail + "; " + remark);
  }

  /** The finding as a JSON object, without its meaning. */
  public ObjectNode toJson() {
    ObjectNode json = JsonNodeFactory.instance.objectNode();
    json.put("kind", kind.toString());
    json.put("level", kind.level.toString());
    json.put(kind.subject.key, subject);
    if (first > 0) {
      json.put("first", first);
      json.put("last", last);
    }
    if (!detail.isEmpty()) {
      json.put("detail", detail);
    }
    return json;
  }

  /** The place and the detail, such as {@code Order|9: events 5 to 7}. */
  @Override
  public String toString() {
    String numbers =
        first == 0
            ? ""
            : first == last
                ? ": %s %s".formatted(kind.unit, first)
                : ": %ss %s to %s".formatted(kind.unit, first, last);
    return subject + numbers + (detail.isEmpty() ? "" : ", " + detail);
  }
}
