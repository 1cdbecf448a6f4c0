// SPDX-License-Identifier: Apache-2.0
package io.holdfast.journal;

import org.apache.pekko.persistence.state.exception.DurableStateException;

/**
 * A durable state was not stored, because its revision is not the next one. Another actor with the
 * same persistence id has stored a state, or the state was deleted from outside. The actor must
 * recover before it can store a state again.
 */
public final class StaleRevisionException extends DurableStateException {
  private static final long serialVersionUID = 1L;

  private final String persistenceId;
  private final long revision;
  private final long storedRevision;

  /**
   * @param revision the revision that was to be stored
   * @param storedRevision the latest revision; 0 if there is none
   */
  public StaleRevisionException(String persistenceId, long revision, long storedRevision) {
    super(
        "revision %s of the state of '%s' is not stored: the latest revision is %s, so the next one is %s. Another actor with this id may have stored it; recover the state, and try again"
            .formatted(revision, persistenceId, storedRevision, storedRevision + 1));
    this.persistenceId = persistenceId;
    this.revision = revision;
    this.storedRevision = storedRevision;
  }

  public String persistenceId() {
    return persistenceId;
  }

  /** The revision that was to be stored. */
  public long revision() {
    return revision;
  }

  /** The latest revision; 0 if there is none. */
  public long storedRevision() {
    return storedRevision;
  }
}
