// SPDX-License-Identifier: Apache-2.0
package io.holdfast.eventstore;

import static java.util.Objects.requireNonNull;

import org.jspecify.annotations.Nullable;

/**
 * A state derived from the events of a stream and stored alongside them. With it, a reader need not
 * begin at the first event. A snapshot is only a copy, which may be missing at any time: the events
 * are the source of truth.
 *
 * @param name distinguishes the snapshots of one stream, for example {@code balance}
 * @param schemaVersion the version of the state's form and meaning. Raise it when the state is
 *     computed differently, or its fields change
 * @param firstVersion the version of the first event that the state includes. This must be the
 *     stream's {@link StreamInfo#firstVersion}
 * @param version the version of the last event that the state includes
 * @param state an object whose class is registered with the store's serializer
 * @param subject the id of the {@linkplain Subjects subject} whose data the state includes. The
 *     state is encrypted with the subject's key, and cannot be read once the subject is erased.
 *     {@code null} to let the store decide, as it does for payloads
 */
public record StreamSnapshot<S>(
    String streamId,
    String name,
    int schemaVersion,
    long firstVersion,
    long version,
    S state,
    @Nullable String subject) {
  public StreamSnapshot {
    requireNonNull(streamId, "streamId");
    requireNonNull(name, "name");
    requireNonNull(state, "state");
  }

  /** A snapshot whose encryption is left to the store. */
  public StreamSnapshot(
      String streamId, String name, int schemaVersion, long firstVersion, long version, S state) {
    this(streamId, name, schemaVersion, firstVersion, version, state, null);
  }
}
