// SPDX-License-Identifier: Apache-2.0
package io.holdfast.embedded;

import org.jspecify.annotations.Nullable;

/**
 * A node could not be started, or an operation on it failed. The message gives the reason and the
 * remedy. After a failed start, nothing is left running, and a temporary data folder is deleted.
 */
public final class EmbeddedCassandraException extends RuntimeException {

  private static final long serialVersionUID = 1L;

  /** The kind of failure. */
  public enum Reason {
    /** There is no Java installation at the given path, or Cassandra does not run on it. */
    UNSUITABLE_JAVA,
    /** The address cannot be bound, or a port is in use. */
    ADDRESS_IN_USE,
    /** Another node is running on the data folder. */
    FOLDER_IN_USE,
    /**
     * Cassandra's jars could not be unpacked, or the node's files could not be written or deleted.
     */
    FILES,
    /** The node's process exited unexpectedly. */
    NODE_DIED,
    /** The node did not answer in time, or did not exit in time. */
    TIMEOUT,
    /** The calling thread was interrupted; its interrupt flag is set again. */
    INTERRUPTED,
    /** The node is closed, or is not in the state that the call needs. */
    WRONG_STATE
  }

  private final Reason reason;

  EmbeddedCassandraException(Reason reason, String message) {
    this(reason, message, null);
  }

  EmbeddedCassandraException(Reason reason, String message, @Nullable Throwable cause) {
    super(message, cause);
    this.reason = reason;
  }

  /** The kind of failure in machine-readable form; the message has a human-readable description. */
  public Reason reason() {
    return reason;
  }
}
