// SPDX-License-Identifier: Apache-2.0
package io.holdfast.eventstore;

import static java.util.Objects.requireNonNull;

import java.util.OptionalLong;

/**
 * A condition that a stream must meet before an append or a change takes place. Immutable.
 *
 * <p>A stream whose events are all deleted does not exist, but its versions continue. {@link
 * #noStream()} holds for such a stream, and so does {@link #exactly} with its version; {@code
 * exactly(0)} does not.
 */
public sealed interface ExpectedVersion {
  /** Holds for every stream. */
  record Any() implements ExpectedVersion {
    @Override
    public String toString() {
      return "at any version";
    }
  }

  /** Holds if the stream has no event. */
  record NoStream() implements ExpectedVersion {
    @Override
    public String toString() {
      return "not to exist";
    }
  }

  /** Holds if the stream has at least one event. */
  record StreamExists() implements ExpectedVersion {
    @Override
    public String toString() {
      return "to exist";
    }
  }

  /**
   * Holds if the stream is at this version.
   *
   * @param version the version of the stream's last event; 0 if it never had one
   * @param firstVersion the stream's first version; empty if it does not matter
   */
  record Exactly(long version, OptionalLong firstVersion) implements ExpectedVersion {
    public Exactly {
      requireNonNull(firstVersion, "firstVersion");
    }

    /** Holds at this version, whatever the first version is. */
    public Exactly(long version) {
      this(version, OptionalLong.empty());
    }

    /**
     * The same expectation, but the stream must also have this first version. This ensures that no
     * event has been deleted since the writer read the stream. A deletion does not change the
     * version.
     *
     * @param value the {@link StreamInfo#firstVersion} that the writer has read
     */
    public Exactly withFirstVersion(long value) {
      return new Exactly(version, OptionalLong.of(value));
    }

    @Override
    public String toString() {
      return firstVersion.isPresent()
          ? "at version %s with the first version %s".formatted(version, firstVersion.getAsLong())
          : "at version " + version;
    }
  }

  /**
   * Holds if no event after a version matches a query. Only for appends.
   *
   * @param afterVersion the highest version that the writer has taken into account; 0 if no event
   *     of the stream may match
   */
  record NoneMatching(EventQuery query, long afterVersion) implements ExpectedVersion {
    public NoneMatching {
      requireNonNull(query, "query");
    }

    @Override
    public String toString() {
      return "to have no event after version %s %s".formatted(afterVersion, query);
    }
  }

  /** Holds for every stream. */
  static ExpectedVersion any() {
    return new Any();
  }

  /** Holds if the stream has no event. */
  static ExpectedVersion noStream() {
    return new NoStream();
  }

  /** Holds if the stream has at least one event. */
  static ExpectedVersion streamExists() {
    return new StreamExists();
  }

  /**
   * Holds if the stream is at this version.
   *
   * @param version from 0. A negative version is rejected by the operation that uses it
   */
  static Exactly exactly(long version) {
    return new Exactly(version, OptionalLong.empty());
  }

  /**
   * Holds if no event after a version matches a query. Other events do not matter, so writers who
   * decide on different events of one stream do not conflict. This is the append condition defined
   * in the specification for <a href="https://dcb.events/specification/">dynamic consistency
   * boundaries</a> (DCB). Only for appends.
   *
   * <p>Deleted events do not match, nor do events above the stream's {@code maxCount}. Events that
   * are older than its {@code maxAge} match until they are deleted.
   *
   * @param query selects the events on which the decision depends
   * @param afterVersion the version up to which the writer knows these events: {@link
   *     ReadStreamResult#readTo}. 0 if no event of the stream may match
   */
  static ExpectedVersion noneMatching(EventQuery query, long afterVersion) {
    return new NoneMatching(query, afterVersion);
  }
}
