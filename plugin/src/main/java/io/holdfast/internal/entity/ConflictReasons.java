// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.entity;

import io.holdfast.eventstore.ConcurrencyException;
import java.util.OptionalLong;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The reasons of conflicts from which the caller's node takes a version. That node may run another
 * build, so the texts never change.
 */
public final class ConflictReasons {
  private static final Pattern DIFFERS =
      Pattern.compile("' stands at version ([0-9]{1,18}) already, with another type or payload$");
  private static final Pattern MATCHES = Pattern.compile("^event ([0-9]{1,18}) of type '");

  private ConflictReasons() {}

  /** A stored event has the id of an appended one, but another type or payload. */
  static String differs(String id, long version) {
    return "event id '%s' stands at version %s already, with another type or payload"
        .formatted(id, version);
  }

  /** The version in a reason of {@link #differs}; empty for other reasons. */
  public static OptionalLong differingVersion(@Nullable String reason) {
    return version(DIFFERS, reason);
  }

  /** A stored event matches the query of an append's condition. */
  public static String matches(long version, String type, String id) {
    return "event %s of type '%s' matches, with the id '%s'".formatted(version, type, id);
  }

  /** The version in a reason of {@link #matches}; empty for other reasons. */
  public static OptionalLong matchingVersion(@Nullable String reason) {
    return version(MATCHES, reason);
  }

  /** The reason that an exception was made with; {@code null} for none. */
  public static @Nullable String of(ConcurrencyException conflict) {
    String message = String.valueOf(conflict.getMessage());
    String before =
        "%s, and is at version %s: ".formatted(conflict.expected(), conflict.actualVersion());
    int index = message.indexOf(before);
    return index < 0 ? null : message.substring(index + before.length());
  }

  private static OptionalLong version(Pattern pattern, @Nullable String reason) {
    Matcher found = pattern.matcher(reason == null ? "" : reason);
    return found.find() ? OptionalLong.of(Long.parseLong(found.group(1))) : OptionalLong.empty();
  }
}
