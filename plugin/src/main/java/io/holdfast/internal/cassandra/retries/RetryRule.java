// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.cassandra.retries;

import com.datastax.oss.driver.api.core.AllNodesFailedException;
import com.datastax.oss.driver.api.core.NodeUnavailableException;
import com.datastax.oss.driver.api.core.connection.BusyConnectionException;
import com.datastax.oss.driver.api.core.connection.ClosedConnectionException;
import com.datastax.oss.driver.api.core.connection.HeartbeatException;
import com.datastax.oss.driver.api.core.servererrors.FunctionFailureException;
import com.datastax.oss.driver.api.core.servererrors.QueryExecutionException;
import com.datastax.oss.driver.api.core.servererrors.ReadFailureException;
import com.datastax.oss.driver.api.core.servererrors.ReadTimeoutException;
import com.datastax.oss.driver.api.core.servererrors.ServerError;
import com.datastax.oss.driver.api.core.servererrors.UnavailableException;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/**
 * Decides which failure of which kind of request is retried. {@link RequestRetries} carries this
 * out.
 *
 * <pre>
 * failure   | REPEATABLE         | DIVISIBLE          | SINGLE
 * ----------+--------------------+--------------------+------------------------------
 * REFUSED   | other coordinators | other coordinators | others, if it had no effect
 * PASSING   | until the timeout  | until the timeout  | never
 * TOO_LARGE | until the timeout  | never              | never
 * LASTING   | never              | never              | never
 * </pre>
 *
 * <p>The timeout is {@code cassandra.retry-timeout}, and counts from the first attempt. A request
 * fails earlier if no coordinator is connected, or if {@value #MAX_REFUSALS} have refused it. So a
 * caller soon learns that there is no quorum.
 */
public enum RetryRule {
  /**
   * A read, a write with a fixed timestamp, or a conditional write whose caller recognizes its own
   * effect. A late duplicate of such a write is as harmless as one of Cassandra's hinted handoffs.
   */
  REPEATABLE,

  /** A read whose caller asks for less if it may have been too large. */
  DIVISIBLE,

  /** Any other write, and a request with its own timeout, such as a health check. */
  SINGLE;

  static final int MAX_REFUSALS = 3;

  /** The meaning of a failure for the next attempt. */
  enum Failure {
    /** The coordinator has no connection, or sees too few replicas. Another one may see enough. */
    REFUSED,

    /**
     * Transient: a connection has closed, a coordinator is draining or overloaded, or replicas were
     * too slow or have failed, as they do while their schemas differ.
     */
    PASSING,

    /** The error may be transient, or may mean that the read is too large. */
    TOO_LARGE,

    /** Permanent: the request is invalid, has timed out, or was refused on this node. */
    LASTING;

    static Failure of(@Nullable Throwable error) {
      if (error instanceof ReadTimeoutException read) {
        // Cassandra also reports a repair above max_mutation_size in this way.
        return read.wasDataPresent() ? TOO_LARGE : PASSING;
      } else if (error instanceof ReadFailureException read) {
        // Protocol 4 gives no reasons.
        return read.getReasonMap().isEmpty()
            ? TOO_LARGE
            : Failures.exceedsLimit(read) ? LASTING : PASSING;
      } else if (error instanceof AllNodesFailedException) {
        return Failures.byNode(error).stream().allMatch(each -> of(each.getValue()) == REFUSED)
            ? REFUSED
            : PASSING;
      } else if (error instanceof UnavailableException
          || Failures.isUnreadableRole(error)
          || error instanceof NodeUnavailableException
          || error instanceof BusyConnectionException) {
        return REFUSED;
      }
      boolean passes =
          (error instanceof QueryExecutionException && !(error instanceof FunctionFailureException))
              || error instanceof ServerError
              || error instanceof ClosedConnectionException
              || error instanceof HeartbeatException
              || error instanceof IOException;
      return passes ? PASSING : LASTING;
    }
  }

  /**
   * Whether another attempt follows, if a coordinator is left.
   *
   * @param isClean whether the failed attempt has surely had no effect
   * @param hasTime whether the timeout is still to come
   */
  boolean retries(Failure failure, boolean isClean, boolean hasTime) {
    return switch (failure) {
      case REFUSED -> this != SINGLE || isClean;
      case PASSING -> this != SINGLE && hasTime;
      case TOO_LARGE -> this == REPEATABLE && hasTime;
      case LASTING -> false;
    };
  }
}
