// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.cassandra.retries;

import com.datastax.oss.driver.api.core.AllNodesFailedException;
import com.datastax.oss.driver.api.core.DriverException;
import com.datastax.oss.driver.api.core.DriverTimeoutException;
import com.datastax.oss.driver.api.core.NodeUnavailableException;
import com.datastax.oss.driver.api.core.RequestThrottlingException;
import com.datastax.oss.driver.api.core.auth.AuthenticationException;
import com.datastax.oss.driver.api.core.connection.BusyConnectionException;
import com.datastax.oss.driver.api.core.connection.ClosedConnectionException;
import com.datastax.oss.driver.api.core.connection.ConnectionInitException;
import com.datastax.oss.driver.api.core.cql.ExecutionInfo;
import com.datastax.oss.driver.api.core.metadata.Node;
import com.datastax.oss.driver.api.core.servererrors.QueryValidationException;
import com.datastax.oss.driver.api.core.servererrors.ReadFailureException;
import com.datastax.oss.driver.api.core.servererrors.ReadTimeoutException;
import com.datastax.oss.driver.api.core.servererrors.UnauthorizedException;
import com.datastax.oss.driver.api.core.servererrors.UnavailableException;
import com.datastax.oss.driver.api.core.servererrors.WriteTimeoutException;
import com.datastax.oss.driver.api.core.servererrors.WriteType;
import io.holdfast.internal.async.Stages;
import io.holdfast.internal.errors.StorageException;
import io.holdfast.internal.errors.StorageException.Effect;
import io.holdfast.internal.metrics.Problem;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/**
 * Translates a driver's error, and tells which problem or limit of Cassandra it shows. An error is
 * clean if it proves that no attempt is ever applied. All others leave the effect unknown.
 */
public final class Failures {
  /** The remedy for a full disk. Cassandra's guardrail refuses deletions like other writes. */
  public static final String FULL_DISK_REMEDY =
      "Add disk space, or remove Cassandra's old snapshots. Deleting events does not help:"
          + " a deletion is a write, too (docs/operations/cassandra.md, Full disks)";

  // Reason codes in the binary protocol.
  private static final int READ_TOO_MANY_TOMBSTONES = 1;
  private static final int READ_SIZE = 4;

  /** Cassandra's message when it refuses a write because a disk is almost full. */
  private static final String DISK_USAGE = "disk usage exceeds";

  /**
   * Begins Cassandra's message if it cannot read a role, its password or its permissions. Its error
   * code is the same as for a wrong password or a missing permission.
   */
  private static final String UNREADABLE_ROLE = "Unable to perform auth";

  /**
   * How a request was sent.
   *
   * @param partitions whether the request touches several partitions. Cassandra writes them one
   *     after the other, so an error about too few replicas for one of them says nothing about the
   *     ones before it
   * @param conditional whether it is a conditional write. Cassandra counts the replicas again after
   *     the write is agreed on, and if there are too few then, it answers with the same error
   * @param speculative whether the driver may send the request to a second node while the first one
   *     has not answered. The error of one node says nothing about the other
   */
  public record Sent(boolean partitions, boolean conditional, boolean speculative) {
    /** Sent once, to one partition, and without a condition. */
    public static final Sent PLAIN = new Sent(false, false, false);
  }

  private Failures() {}

  public static StorageException translate(String operation, Throwable failure, Sent sent) {
    Throwable cause = Stages.unwrap(failure);
    if (cause instanceof StorageException translated) {
      return translated;
    }
    boolean isClean = isClean(cause, sent);
    String message =
        isClean
            ? "Cassandra refused or never saw the request to %s: %s"
            : "Cassandra gave no clean answer to the request to %s: %s";
    return new StorageException(
        String.format(Locale.ROOT, message, operation, cause) + remedy(cause),
        isClean ? Effect.NONE : Effect.UNKNOWN,
        cause);
  }

  /** A sentence for the end of a message, or the empty string. */
  public static String remedy(Throwable cause) {
    if (isUnreadableRole(cause)) {
      return ". Too few replicas of system_auth answer to check the role; see `nodetool status`";
    }
    return problem(cause).equals(Optional.of(Problem.DISK_FULL)) ? ". " + FULL_DISK_REMEDY : "";
  }

  /** Whether a refused login or permission is an outage, which says nothing about the role. */
  public static boolean isUnreadableRole(@Nullable Throwable error) {
    if (error instanceof AllNodesFailedException) {
      return byNode(error).stream().anyMatch(each -> isUnreadableRole(each.getValue()));
    }
    return (error instanceof UnauthorizedException || error instanceof AuthenticationException)
        && String.valueOf(error.getMessage()).contains(UNREADABLE_ROLE);
  }

  /** Whether Cassandra has read the role, and the role lacks a permission. */
  public static boolean lacksPermission(@Nullable Throwable error) {
    return error instanceof UnauthorizedException && !isUnreadableRole(error);
  }

  /** Whether an error of the driver proves that the request had no effect, and never will. */
  static boolean isClean(Throwable cause, Sent sent) {
    return neverApplied(cause, sent) && neverApplied(earlierAttempts(cause), sent);
  }

  /**
   * Whether the answer "not applied" to a conditional write may be the effect of an earlier attempt
   * of the same write, which was applied.
   */
  static boolean mayBeOfEarlierAttempt(ExecutionInfo answered) {
    return !neverApplied(
        answered.getErrors().stream().map(Map.Entry::getValue).toList(),
        new Sent(/* partitions= */ false, /* conditional= */ true, /* speculative= */ false));
  }

  private static boolean neverApplied(List<Throwable> causes, Sent sent) {
    return causes.stream().allMatch(cause -> neverApplied(cause, sent));
  }

  private static boolean neverApplied(Throwable cause, Sent sent) {
    if (cause instanceof RequestThrottlingException
        || isOfClosedSession(cause)
        || StorageException.hasNoEffect(cause)) {
      return true; // before any attempt
    }
    if (sent.speculative()) {
      return false;
    }
    if (cause instanceof AllNodesFailedException all) {
      return all.getAllErrors().values().stream().allMatch(errors -> neverApplied(errors, sent));
    }
    return (cause instanceof UnavailableException && !sent.partitions() && !sent.conditional())
        || cause instanceof QueryValidationException
        || cause instanceof NodeUnavailableException
        || cause instanceof BusyConnectionException;
  }

  /** The application may close a session that it shares. */
  private static boolean isOfClosedSession(Throwable cause) {
    return cause instanceof IllegalStateException && "Session is closed".equals(cause.getMessage());
  }

  private static List<Throwable> earlierAttempts(Throwable cause) {
    return cause instanceof DriverException failed && failed.getExecutionInfo() != null
        ? failed.getExecutionInfo().getErrors().stream().map(Map.Entry::getValue).toList()
        : List.of();
  }

  /** The error of each coordinator that the driver has tried. */
  static List<Map.Entry<Node, Throwable>> byNode(Throwable cause) {
    List<Map.Entry<Node, Throwable>> errors = new ArrayList<>();
    if (cause instanceof AllNodesFailedException all) {
      all.getAllErrors().forEach((node, own) -> own.forEach(e -> errors.add(Map.entry(node, e))));
    } else if (cause instanceof DriverException failed && failed.getExecutionInfo() != null) {
      errors.addAll(failed.getExecutionInfo().getErrors());
      Optional.ofNullable(failed.getExecutionInfo().getCoordinator())
          .ifPresent(node -> errors.add(Map.entry(node, cause)));
    }
    return errors;
  }

  /** Whether a replica says that the read is above one of its limits. */
  static boolean exceedsLimit(ReadFailureException read) {
    return read.getReasonMap().containsValue(READ_TOO_MANY_TOMBSTONES)
        || read.getReasonMap().containsValue(READ_SIZE);
  }

  /** Whether a {@linkplain #translate translated} failure {@linkplain #exceedsLimit says so}. */
  public static boolean isAboveReadLimit(Throwable failure) {
    return Stages.unwrap(failure).getCause() instanceof ReadFailureException read
        && exceedsLimit(read);
  }

  /** Whether a read with this {@linkplain #translate translated} failure may succeed if smaller. */
  public static boolean mayBeTooLarge(Throwable failure) {
    return RetryRule.Failure.of(Stages.unwrap(failure).getCause()) == RetryRule.Failure.TOO_LARGE;
  }

  /**
   * Whether Cassandra stopped a read because it passed over too many tombstones
   * (tombstone_failure_threshold). Older versions of the protocol do not say why a read failed.
   *
   * @param failure the failure of a request, after {@linkplain #translate translation}
   */
  public static boolean isTooManyTombstones(Throwable failure) {
    return Stages.unwrap(failure).getCause() instanceof ReadFailureException refused
        && (refused.getReasonMap().isEmpty()
            || refused.getReasonMap().containsValue(READ_TOO_MANY_TOMBSTONES));
  }

  /** The problem of Cassandra that a driver's error shows; empty if it may concern one request. */
  public static Optional<Problem> problem(Throwable failure) {
    if (failure instanceof AllNodesFailedException all && !all.getAllErrors().isEmpty()) {
      // The answer of one node says more than the timeout of another, which Problem lists first.
      return all.getAllErrors().values().stream()
          .flatMap(List::stream)
          .flatMap(error -> problem(error).stream())
          .max(Comparator.naturalOrder());
    }
    if (isWithoutAnswer(failure)) {
      return Optional.of(Problem.CASSANDRA_SILENT);
    }
    if (lacksReplicas(failure)) {
      return Optional.of(Problem.NO_QUORUM);
    }
    return failure instanceof QueryValidationException
            && String.valueOf(failure.getMessage()).contains(DISK_USAGE)
        ? Optional.of(Problem.DISK_FULL)
        : Optional.empty();
  }

  private static boolean isWithoutAnswer(Throwable failure) {
    return failure instanceof AllNodesFailedException
        || failure instanceof DriverTimeoutException
        || failure instanceof NodeUnavailableException
        || failure instanceof ClosedConnectionException
        || failure instanceof ConnectionInitException
        || failure instanceof IOException
        || failure instanceof TimeoutException;
  }

  /** A conditional write also times out if others change the same row all the time. */
  private static boolean lacksReplicas(Throwable failure) {
    return failure instanceof UnavailableException
        || isUnreadableRole(failure)
        || (failure instanceof ReadTimeoutException read && read.getReceived() < read.getBlockFor())
        || (failure instanceof WriteTimeoutException write
            && write.getReceived() < write.getBlockFor()
            && !write.getWriteType().equals(WriteType.CAS));
  }
}
