// SPDX-License-Identifier: Apache-2.0
package io.holdfast.cli.stream;

import io.holdfast.cli.common.Plural;
import io.holdfast.feed.FeedFilter;
import io.holdfast.internal.workflows.common.TypeSpelling;
import io.holdfast.workflows.expiry.ExpiryFinding;
import io.holdfast.workflows.expiry.ExpiryFinding.Deletion;
import io.holdfast.workflows.expiry.ExpiryFinding.OfActor;
import java.time.Instant;
import java.util.Optional;

/** Shows a misspelt entity type, and a time that would end nearly all of its streams. */
final class IdleShare {
  private final String entityType;
  private final Instant idleSince;
  private final TypeSpelling spelling;
  private long streams;
  private long idle;
  private long actors;

  IdleShare(String entityType, Instant idleSince) {
    this.entityType = entityType;
    this.idleSince = idleSince;
    this.spelling = new TypeSpelling(entityType);
  }

  boolean covers(String streamId) {
    return FeedFilter.entityTypeOf(streamId).equals(entityType);
  }

  void add(ExpiryFinding finding, boolean isDeleted) {
    spelling.see(finding.streamId());
    if (covers(finding.streamId())) {
      streams += isDeleted ? 0 : 1;
      idle += finding instanceof Deletion deletion && deletion.isIdle() ? 1 : 0;
      actors += finding instanceof OfActor ? 1 : 0;
    }
  }

  String describe() {
    String share =
        "Idle: %s of %s whose id begins with '%s|', with no event since %s."
            .formatted(idle, Plural.of(streams, "stream"), entityType, idleSince);
    Optional<String> similar = spelling.suggestion();
    if (similar.isPresent()) {
      return "%s Did you mean '%s'?".formatted(share, similar.get());
    }
    return actors == 0
        ? share
        : "%s %s left alone; use Cleanup for those."
            .formatted(share, Plural.of(actors, "persistent actor is", "persistent actors are"));
  }
}
