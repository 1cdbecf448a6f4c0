// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.journal;

import io.holdfast.internal.errors.StorageException;
import io.holdfast.internal.pekko.FailureReplies;
import io.holdfast.journal.JournalException;
import io.holdfast.journal.JournalException.Outcome;
import org.apache.pekko.actor.ActorRef;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Answers all requests to a plugin whose settings are wrong. If the plugin failed to start instead,
 * it would not answer, and each actor would wait until its recovery times out.
 */
public final class MisconfiguredPlugin {
  private static final Logger LOG = LoggerFactory.getLogger(MisconfiguredPlugin.class);

  private final JournalException failure;

  public MisconfiguredPlugin(String path, RuntimeException wrong) {
    this.failure =
        new JournalException(
            "%s cannot be used: %s".formatted(path, wrong.getMessage()),
            Outcome.UNAVAILABLE,
            wrong);
    LOG.error("{}. All requests to it fail", failure.getMessage());
  }

  /** Answers a request to a journal or a snapshot store. Ignores all other messages. */
  public void answer(Object request, ActorRef sender, ActorRef self) {
    switch (request) {
      case OwnerRequest owner ->
          owner
              .replyTo()
              .tell(
                  new OwnerAnswer.Failed(
                      owner.correlation(), StorageException.withoutEffect(failure)),
                  self);
      case StateWrite write -> write.result().completeExceptionally(failure);
      case PartsRequest parts -> parts.result().completeExceptionally(failure);
      default -> FailureReplies.answer(request, failure, sender, self);
    }
  }
}
