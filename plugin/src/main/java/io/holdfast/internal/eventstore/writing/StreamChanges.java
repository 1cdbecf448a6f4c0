// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.eventstore.writing;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.holdfast.eventstore.ExpectedVersion;
import io.holdfast.eventstore.ReadConsistency;
import io.holdfast.eventstore.StreamMetadata;
import io.holdfast.eventstore.protocol.StreamChange;
import io.holdfast.eventstore.protocol.StreamReply;
import io.holdfast.internal.async.Clocks.Moment;
import io.holdfast.internal.entity.Streams;
import io.holdfast.internal.eventstore.writing.RetryUntilCertain.Answer;
import java.util.OptionalLong;
import java.util.concurrent.CompletionStage;

/**
 * Deletes, truncates or closes a stream, or sets its metadata, and retries until the outcome is
 * known. A change leaves no id by which a retry could find it, so a second execution must do
 * nothing. A deletion therefore names its last version, and new metadata names the revision that it
 * replaces. If a retry gets a conflict, the stream's state tells what an earlier attempt has done:
 *
 * <ol>
 *   <li>A deletion expects version 5. Its answer is lost, and another caller appends event 6.
 *   <li>The retry gets a conflict, so this class asks how far the stream is deleted.
 *   <li>Up to 5 means success, and less means a real conflict. If more is gone, nobody can tell.
 * </ol>
 */
public final class StreamChanges {
  private static final String CANNOT_TELL =
      "an answer is missing, others have changed the stream, and it could not be found out whether this change was made";

  private final Streams streams;
  private final RetryWindow retryWindow;

  /** Makes the reply to a retry's conflict. Returning {@code found} means success. */
  private interface Judge {
    StreamReply.ToChange judge(StreamReply.Conflict conflict, StreamReply.Info found);
  }

  public StreamChanges(RetryWindow retryWindow) {
    this.streams = retryWindow.streams();
    this.retryWindow = retryWindow;
  }

  public CompletionStage<StreamReply.ToChange> change(
      String streamId, StreamChange change, ExpectedVersion expected) {
    Moment began = retryWindow.clocks().now();
    if (change instanceof StreamChange.SetMetadata set) {
      return setMetadata(streamId, set.metadata(), began);
    }
    if (change instanceof StreamChange.Close) {
      Judge judge = (conflict, found) -> judgeClose(expected, conflict, found);
      return askAndJudge(streamId, change, expected, began, judge);
    }
    return deleteOrTruncate(streamId, change, expected, began);
  }

  private CompletionStage<StreamReply.ToChange> deleteOrTruncate(
      String streamId, StreamChange change, ExpectedVersion expected, Moment began) {
    if (expected instanceof ExpectedVersion.NoStream) { // No attempt can have deleted anything.
      return ask(streamId, change, expected, began).thenApply(Answer::reply);
    } else if (expected instanceof ExpectedVersion.Exactly exactly) {
      long lastDeleted = lastDeleted(change, exactly.version());
      Judge judge = (conflict, found) -> judgeDeletion(lastDeleted, conflict, found);
      return askAndJudge(streamId, change, expected, began, judge);
    }
    return deleteWhatIsThere(streamId, change, expected, began);
  }

  /** Deletes no events that are appended after this call. */
  private CompletionStage<StreamReply.ToChange> deleteWhatIsThere(
      String streamId, StreamChange change, ExpectedVersion expected, Moment began) {
    return info(streamId, began)
        .thenCompose(reply -> {
          if (!(reply instanceof StreamReply.Info found)) {
            return completedFuture(refused(reply));
          }
          if (expected instanceof ExpectedVersion.StreamExists && !found.exists()) {
            return completedFuture(new StreamReply.Conflict(expected, found.version(), null));
          }
          long before = lastDeleted(change, found.version()) + 1;
          StreamChange bounded =
              change instanceof StreamChange.Truncate
                  ? new StreamChange.Truncate(before)
                  : new StreamChange.DeleteBefore(before);
          return ask(streamId, bounded, ExpectedVersion.any(), began).thenApply(Answer::reply);
        });
  }

  /** Sends a change. A conflict is judged if an earlier attempt may have met the expectation. */
  private CompletionStage<StreamReply.ToChange> askAndJudge(
      String streamId, StreamChange change, ExpectedVersion expected, Moment began, Judge judge) {
    // An attempt that was sent when the stream was beyond this version cannot have acted.
    long highestAllowed =
        expected instanceof ExpectedVersion.Exactly exactly ? exactly.version() : Long.MAX_VALUE;
    return ask(streamId, change, expected, began)
        .thenCompose(answer ->
            answer.reply() instanceof StreamReply.Conflict conflict
                    && answer.call().mayHaveActedAt(highestAllowed)
                ? info(streamId, began).thenApply(now -> judgeIfRead(judge, conflict, now))
                : completedFuture(answer.reply()));
  }

  private static StreamReply.ToChange judgeIfRead(
      Judge judge, StreamReply.Conflict conflict, StreamReply.ToGetInfo now) {
    return now instanceof StreamReply.Info found
        ? judge.judge(conflict, found)
        : new StreamReply.Unknown(CANNOT_TELL);
  }

  private CompletionStage<StreamReply.ToChange> setMetadata(
      String streamId, StreamMetadata metadata, Moment began) {
    return info(streamId, began)
        .thenCompose(reply ->
            reply instanceof StreamReply.Info found
                ? replaceRevision(streamId, metadata, found.metadataRevision(), began)
                : completedFuture(refused(reply)));
  }

  private CompletionStage<StreamReply.ToChange> replaceRevision(
      String streamId, StreamMetadata metadata, long revision, Moment began) {
    StreamChange change = new StreamChange.SetMetadata(metadata, OptionalLong.of(revision));
    return ask(streamId, change, ExpectedVersion.any(), began)
        .thenCompose(answer -> {
          if (!(answer.reply() instanceof StreamReply.Conflict)) {
            return completedFuture(answer.reply());
          }
          // Others have set the metadata.
          return answer.call().mayHaveActed()
              ? info(streamId, began)
                  .thenCompose(now -> judgeMetadata(streamId, metadata, revision, now, began))
              : setMetadataAgain(streamId, metadata, began);
        });
  }

  /** An unanswered attempt can only have made revision + 1. If that is still there, compare it. */
  private CompletionStage<StreamReply.ToChange> judgeMetadata(
      String streamId,
      StreamMetadata metadata,
      long revision,
      StreamReply.ToGetInfo now,
      Moment began) {
    if (!(now instanceof StreamReply.Info found)) {
      return completedFuture(new StreamReply.Unknown(CANNOT_TELL));
    } else if (found.metadataRevision() > revision + 1) {
      return completedFuture(
          new StreamReply.Unknown(
              "an answer is missing, and others have set the stream's metadata since"));
    }
    return found.metadata().equals(metadata)
        ? completedFuture(found)
        : setMetadataAgain(streamId, metadata, began);
  }

  private CompletionStage<StreamReply.ToChange> setMetadataAgain(
      String streamId, StreamMetadata metadata, Moment began) {
    boolean isTimeOver = retryWindow.since(began).timeout().isZero();
    return isTimeOver
        ? completedFuture(
            new StreamReply.Unavailable("others set the stream's metadata all the time"))
        : setMetadata(streamId, metadata, began);
  }

  private static StreamReply.ToChange judgeDeletion(
      long lastDeleted, StreamReply.Conflict conflict, StreamReply.Info found) {
    boolean wasTooShort = conflict.actualVersion() < lastDeleted; // No attempt can have matched.
    boolean isOnlyTruncated = found.truncated() && found.deletedTo() == lastDeleted;
    if (wasTooShort || isOnlyTruncated || found.deletedTo() < lastDeleted) {
      return conflict;
    }
    return found.deletedTo() == lastDeleted ? found : new StreamReply.Unknown(CANNOT_TELL);
  }

  /**
   * A closed stream does not grow, so only a deletion can make a retry conflict after a success:
   * the stream no longer exists, or has the expected version but another first version.
   */
  private static StreamReply.ToChange judgeClose(
      ExpectedVersion expected, StreamReply.Conflict conflict, StreamReply.Info found) {
    boolean mayHaveMatched =
        expected instanceof ExpectedVersion.Exactly exactly
            ? exactly.version() == conflict.actualVersion()
            : expected instanceof ExpectedVersion.StreamExists;
    return found.closed() && mayHaveMatched ? new StreamReply.Unknown(CANNOT_TELL) : conflict;
  }

  /** The last version that a change deletes if the stream is at {@code version}. */
  private static long lastDeleted(StreamChange change, long version) {
    return change instanceof StreamChange.Truncate truncate
        ? Math.min(truncate.beforeVersion() - 1, version)
        : version;
  }

  /** A refusal of the read, such as <em>unavailable</em>, is also the reply to the change. */
  private static StreamReply.ToChange refused(StreamReply.ToGetInfo reply) {
    if (reply instanceof StreamReply.ToChange refused) {
      return refused;
    }
    throw new IllegalStateException("no answer to a change: " + reply);
  }

  /** Reads the stream's state. A read stores nothing, so no answer means <em>unavailable</em>. */
  private CompletionStage<StreamReply.ToGetInfo> info(String streamId, Moment began) {
    return RetryUntilCertain.ask(
            streamId,
            /* bytes= */ 0,
            (call, repeated) -> streams.info(streamId, ReadConsistency.LINEARIZABLE),
            unknown -> (StreamReply.ToGetInfo) new StreamReply.Unavailable(unknown.reason()),
            /* unsent= */ refusal -> refusal,
            retryWindow.since(began))
        .thenApply(Answer::reply);
  }

  private CompletionStage<Answer<StreamReply.ToChange>> ask(
      String streamId, StreamChange change, ExpectedVersion expected, Moment began) {
    return RetryUntilCertain.ask(
        streamId,
        /* bytes= */ 0,
        (call, repeated) -> streams.change(streamId, change, expected, call),
        unknown -> (StreamReply.ToChange) unknown,
        /* unsent= */ refusal -> refusal,
        retryWindow.since(began));
  }
}
