// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.subscriptionstore;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.holdfast.internal.reserved.SubscriptionsKeys;
import io.holdfast.internal.subscriptionstore.SubscriptionStore.Subscription;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.util.Optional;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Takes a subscription's name out of service, while {@code SubscriptionNames} deletes or renames
 * it. The retirement is stored as {@code ! STAGE token copy other build} in the column that
 * otherwise names the build whose nodes may run the subscription. So every node stops its
 * instances. Nodes of earlier releases cannot parse it, and never replace it.
 *
 * @param token identifies the deletion or the renaming
 * @param copy an id for each insert of the new name's row. {@code RENAMED} repeats that of the row
 *     that got the offsets, so that a stalled caller's later, empty row never goes into service
 * @param other the other name of a renaming; empty in a deletion
 * @param build the one that the retirement has replaced
 */
public record Retirement(Stage stage, UUID token, UUID copy, String other, @Nullable String build) {
  /** The retirement that begins a deletion or renaming. Its {@code copy} has no meaning yet. */
  public static Retirement first(Stage stage, UUID token, String other, @Nullable String build) {
    return new Retirement(stage, token, token, other, build);
  }

  public enum Stage {
    DELETING,
    /** On the old name, while its offsets and parked events are copied to the new one. */
    LEAVING,
    /** On the new name, until the old one is {@code RENAMED}. */
    ARRIVING,
    /** Stays on the old name, or a node that still uses it would handle all events again. */
    RENAMED
  }

  /** The subscription is deleted or renamed. */
  public static final class RetiredException extends IllegalArgumentException {
    private static final long serialVersionUID = 1L;

    RetiredException(String reason) {
      super(reason);
    }
  }

  public static Optional<Retirement> in(@Nullable String column) {
    if (column == null || !column.startsWith(SubscriptionsKeys.RETIREMENT_PREFIX)) {
      return Optional.empty();
    }
    String[] words = column.split(" ", 6);
    return Optional.of(
        new Retirement(
            Stage.valueOf(words[1]),
            UUID.fromString(words[2]),
            UUID.fromString(words[3]),
            URLDecoder.decode(words[4], UTF_8),
            words[5].isEmpty() ? null : words[5]));
  }

  /**
   * The definition of a subscription that is in service.
   *
   * @throws RetiredException if there is none, or if it is retired
   */
  public static Subscription requireInService(Optional<Subscription> found) {
    Subscription stored =
        found.orElseThrow(() -> new RetiredException("it was deleted; start it again"));
    Optional<Retirement> retirement = in(stored.build());
    if (retirement.isPresent()) {
      throw new RetiredException(retirement.get().explanation());
    }
    return stored;
  }

  /** Whether nobody will read the feed from the offsets of this name. */
  public boolean needsNoEvents() {
    return stage == Stage.DELETING || stage == Stage.RENAMED;
  }

  public String text() {
    String encodedOther = URLEncoder.encode(other, UTF_8);
    return "%s%s %s %s %s %s"
        .formatted(
            SubscriptionsKeys.RETIREMENT_PREFIX,
            stage,
            token,
            copy,
            encodedOther,
            build == null ? "" : build);
  }

  public String explanation() {
    String finish = ". If that was interrupted, repeat the call or command";
    return switch (stage) {
      case DELETING -> "it is being deleted" + finish;
      case LEAVING -> "it is being renamed to '%s'%s".formatted(other, finish);
      case ARRIVING -> "it is being renamed from '%s'%s".formatted(other, finish);
      case RENAMED ->
          "it was renamed to '%s'. Use that name, or delete this one to free it".formatted(other);
    };
  }
}
