// SPDX-License-Identifier: Apache-2.0
package io.holdfast.query;

import io.holdfast.internal.errors.DamageException;

/**
 * A query could not be answered in full. Either Cassandra did not answer, or a writer has been
 * claiming a stream for longer than {@code holdfast.query.settle-timeout}. The events emitted so
 * far remain valid. The query may succeed if it is run again from where it stopped, unless it has
 * encountered {@linkplain #isDamage damage}.
 */
public final class QueryUnavailableException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  public QueryUnavailableException(String message, Throwable cause) {
    super(message, cause);
  }

  public QueryUnavailableException(String message) {
    super(message);
  }

  /**
   * Whether stored data is lost or was changed. This is not an outage: the query fails again until
   * an operator has followed the remedy in the message.
   */
  public boolean isDamage() {
    return DamageException.in(this).isPresent();
  }
}
