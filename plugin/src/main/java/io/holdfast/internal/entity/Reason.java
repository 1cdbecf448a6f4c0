// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.entity;

import io.holdfast.eventstore.ConflictCause;
import io.holdfast.eventstore.ExpectedVersion;
import io.holdfast.internal.errors.DamageException;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The reasons of a stream's replies that the caller's node acts on, and their only codec.
 *
 * <p>A reason travels as a string: replies are released records, which get no new components, and
 * nodes of earlier builds read and write these strings. So they never change. Only the two ends of
 * a string are interpreted, and never the ids and types between them. Every other reason must begin
 * with words of its own.
 *
 * <p>For example, a conflict's reason is "event 9 of type 'Changed' matches, with the id 'e9'". The
 * caller's node decodes it to {@link Matches}, and reads event 9 to upcast it.
 */
public sealed interface Reason {
  String encode();

  /** A stored event has the id of an appended one, but another type or payload. */
  record Differs(String id, long version) implements Reason {
    private static final Pattern FORM =
        form("event id '(.*)' stands at version (\\d{1,18}) already, with another type or payload");

    @Override
    public String encode() {
      return "event id '%s' stands at version %s already, with another type or payload"
          .formatted(id, version);
    }
  }

  /**
   * A stored event matches the query of an append's condition.
   *
   * @param description its type and id, only for people
   */
  record Matches(long version, String description) implements Reason {
    private static final Pattern FORM = form("event (\\d{1,18}) of type ('.*')");

    public Matches(long version, String type, String id) {
      this(version, "'%s' matches, with the id '%s'".formatted(type, id));
    }

    @Override
    public String encode() {
      return "event %s of type %s".formatted(version, description);
    }
  }

  /** The stream has ids of the append, but not as a retry would find them. */
  record KnownIds(String message) implements Reason {
    private static final String ELSEWHERE =
        "event id '%s' stands at version %s already, which is not where this append would put it";
    private static final String SOME_EVENTS =
        "%s of the %s events stand in the stream already, from version %s on";
    private static final String SOME_STREAMS =
        "it has the events already, up to version %s, but other streams of this append have not";
    private static final Pattern FORM =
        form(
            String.join("|", ELSEWHERE, SOME_EVENTS, SOME_STREAMS)
                .replace("'%s'", "'.*'")
                .replace("%s", "\\d+"));

    static KnownIds elsewhere(String id, long version) {
      return new KnownIds(ELSEWHERE.formatted(id, version));
    }

    static KnownIds someEvents(int stored, int sent, long fromVersion) {
      return new KnownIds(SOME_EVENTS.formatted(stored, sent, fromVersion));
    }

    static KnownIds someStreams(long toVersion) {
      return new KnownIds(SOME_STREAMS.formatted(toVersion));
    }

    @Override
    public String encode() {
      return message;
    }
  }

  /** Stored data is lost or was changed. */
  record Damage(String message) implements Reason {
    private static final String PREFIX = "stored data is damaged: ";

    @Override
    public String encode() {
      return PREFIX + message;
    }
  }

  /** A reason that is only for people. */
  record Other(String message) implements Reason {
    @Override
    public String encode() {
      return message;
    }
  }

  /** The damage among the causes of a failure, or else the given message. */
  static Reason of(Throwable failure, String otherwise) {
    return DamageException.in(failure)
        .<Reason>map(damage -> new Damage(String.valueOf(damage.getMessage())))
        .orElse(new Other(otherwise));
  }

  /** Reads the reason of a reply, from this build or an earlier one. */
  static Reason decode(@Nullable String reason) {
    if (reason == null) {
      return new Other("");
    } else if (reason.startsWith(Damage.PREFIX)) {
      return new Damage(reason.substring(Damage.PREFIX.length()));
    } else if (KnownIds.FORM.matcher(reason).matches()) {
      return new KnownIds(reason);
    }
    Matcher differs = Differs.FORM.matcher(reason);
    if (differs.matches()) {
      return new Differs(differs.group(1), Long.parseLong(differs.group(2)));
    }
    Matcher matches = Matches.FORM.matcher(reason);
    return matches.matches()
        ? new Matches(Long.parseLong(matches.group(1)), matches.group(2))
        : new Other(reason);
  }

  /** The cause of a conflict that a stream has replied with. */
  static ConflictCause causeOf(ExpectedVersion expected, @Nullable String reason) {
    Reason decoded = decode(reason);
    if (decoded instanceof Differs || decoded instanceof KnownIds) {
      return ConflictCause.DUPLICATE_ID;
    }
    return expected instanceof ExpectedVersion.NoneMatching
        ? ConflictCause.CONDITION
        : ConflictCause.VERSION;
  }

  /** Earlier builds write the digits of their default locale, which {@code parseLong} reads. */
  private static Pattern form(String regex) {
    return Pattern.compile(regex, Pattern.DOTALL | Pattern.UNICODE_CHARACTER_CLASS);
  }
}
