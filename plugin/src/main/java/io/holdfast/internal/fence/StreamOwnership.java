// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.fence;

import static java.util.Objects.requireNonNull;

import io.holdfast.internal.criteria.Truncation;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * A stream's row in the table {@code streams}, which says who may write to the stream. Each period
 * of ownership has a number, the <em>epoch</em>. Immutable.
 *
 * <p>A writer becomes the owner in one of two ways. A conditional write stores it as the owner; the
 * stream is then called claimed. Or, if the stream is new or its owner has shut down gracefully,
 * the writer adds a <em>bid</em> with a plain write, which is cheaper. At most one bid wins, but
 * the row does not show which. Each bid names the epoch that has ended, and only the bids for the
 * latest ended epoch count.
 *
 * <p>For example, A creates the stream with a bid in epoch 10, and shuts down. B and C both bid for
 * the ended epoch 10, and are the possible {@link #owners} until the next conditional write.
 *
 * @param owner the writer that owns the stream; of several bidders, the one with the highest epoch
 * @param epoch the owner's epoch, in microseconds since 1970
 * @param head the highest sequence number when the epoch began; always the end of a batch
 * @param deletedTo events up to this sequence number are deleted; 0 for none
 * @param properties opaque data that the stream's actor keeps with the stream; {@code null} for
 *     none
 * @param bids the bids for the latest ended epoch, ascending; empty if the stream is claimed
 * @param checkedBy the last transaction that checked the stream's version without appending; {@code
 *     null} for none. Until it is decided, nobody may change the stream
 * @param claimedEpoch the epoch that the last conditional write stored; 0 if there was none
 * @param isContested whether a writer has begun a conditional takeover since then, so that no bid
 *     can win
 */
public record StreamOwnership(
    UUID owner,
    long epoch,
    long head,
    long deletedTo,
    @Nullable String properties,
    Truncation truncation,
    List<Bid> bids,
    @Nullable UUID checkedBy,
    long claimedEpoch,
    boolean isContested) {
  /** The value for a row whose column {@code contested} is not set. */
  public static final long NEVER_CONTESTED = -1;

  private static final Comparator<Bid> ORDER =
      Comparator.comparingLong(Bid::endedEpoch).thenComparing(Bid::owner);

  public StreamOwnership {
    requireNonNull(owner, "owner");
    bids = List.copyOf(bids);
  }

  /** The row of a stream that its owner has claimed. */
  public StreamOwnership(
      UUID owner, long epoch, long head, long deletedTo, @Nullable String properties) {
    this(owner, epoch, head, deletedTo, properties, Truncation.NONE, List.of(), null, epoch, false);
  }

  /**
   * Interprets the stored cells. Empty if nobody has begun to create the stream.
   *
   * @param claimed the cells of conditional writes; {@code null} if there are none
   * @param allBids all bids, including those that created the stream and outdated ones
   * @param contestedIn the latest {@link #claimedEpoch} in which a full claim has begun
   */
  public static Optional<StreamOwnership> of(
      @Nullable StreamOwnership claimed, Collection<Bid> allBids, long contestedIn) {
    long claimedEpoch = claimed == null ? 0 : claimed.epoch;
    List<Bid> bids = currentBids(allBids, claimedEpoch);
    StreamOwnership row = bids.isEmpty() ? claimed : afterBids(claimed, bids);
    return Optional.ofNullable(row).map(found -> found.withContest(contestedIn >= claimedEpoch));
  }

  /** The bids for the latest ended epoch. A claim outdates those for all epochs before its own. */
  private static List<Bid> currentBids(Collection<Bid> all, long claimedEpoch) {
    long latestEnded = claimedEpoch;
    for (Bid bid : all) {
      latestEnded = Math.max(latestEnded, bid.endedEpoch());
    }
    List<Bid> bids = new ArrayList<>(all.size());
    for (Bid bid : all) {
      if (bid.endedEpoch() == latestEnded && !bids.contains(bid)) {
        bids.add(bid);
      }
    }
    bids.sort(ORDER);
    return bids;
  }

  /** The row of a stream that one writer has created. */
  public static StreamOwnership createdBy(Owner owner) {
    return afterBids(null, List.of(Bid.birth(owner)));
  }

  /**
   * The row after bids. It is not contested, and keeps what conditional writes have stored.
   *
   * @param before {@code null} for a new stream
   * @param bids at least one, ascending
   */
  static StreamOwnership afterBids(@Nullable StreamOwnership before, List<Bid> bids) {
    Bid last = bids.get(bids.size() - 1);
    UUID owner = last.owner().writer();
    long epoch = last.owner().epoch();
    long deletedTo = before == null ? 0 : before.deletedTo;
    String properties = before == null ? null : before.properties;
    Truncation truncation = before == null ? Truncation.NONE : before.truncation;
    UUID checkedBy = before == null ? null : before.checkedBy;
    long claimedEpoch = before == null ? 0 : before.claimedEpoch;
    return new StreamOwnership(
        owner,
        epoch,
        last.head(),
        deletedTo,
        properties,
        truncation,
        bids,
        checkedBy,
        claimedEpoch,
        false);
  }

  /**
   * The sequence number up to which this row alone proves the stream's history to be final. No
   * takeover removes events up to the head, and deleted events stay deleted.
   */
  public long settledTo() {
    return Math.max(head, deletedTo);
  }

  public boolean isClaimed() {
    return bids.isEmpty();
  }

  /** Whether the row has only the bids that created the stream (births), and no later takeover. */
  public boolean hasOnlyBirths() {
    return !bids.isEmpty() && bids.get(0).isBirth();
  }

  /** The owner of a claimed stream. For other streams, all writers whose bids may have won. */
  public List<Owner> owners() {
    return bids.size() <= 1
        ? List.of(new Owner(owner, epoch))
        : bids.stream().map(Bid::owner).toList();
  }

  /** Whether that writer owns the stream, and no other writer can. */
  boolean isOwnedBy(UUID writer) {
    return owner.equals(writer) && bids.size() <= 1;
  }

  /** Whether that writer is among the possible {@link #owners}. */
  boolean names(UUID writer) {
    return owners().stream().anyMatch(one -> one.writer().equals(writer));
  }

  /** Whether an owner writes rows with that epoch. */
  public boolean hasEpoch(long written) {
    return owners().stream().anyMatch(one -> one.epoch() == written);
  }

  /**
   * Whether the owner of epoch {@code written} is still an owner in a later row. It compares the
   * writers too, because a claim may happen to choose the same epoch as a bid that lost.
   */
  boolean keepsOwner(long written, StreamOwnership later) {
    return owners().stream()
        .filter(later.owners()::contains)
        .anyMatch(one -> one.epoch() == written);
  }

  /** The row after another writer has claimed the stream. */
  StreamOwnership takenBy(UUID nextOwner, long nextEpoch, long nextHead) {
    return new StreamOwnership(nextOwner, nextEpoch, nextHead, deletedTo, properties)
        .with(truncation)
        .withCheckBy(checkedBy);
  }

  public StreamOwnership with(Truncation other) {
    return new StreamOwnership(
        owner,
        epoch,
        head,
        deletedTo,
        properties,
        other,
        bids,
        checkedBy,
        claimedEpoch,
        isContested);
  }

  public StreamOwnership withCheckBy(@Nullable UUID transaction) {
    return new StreamOwnership(
        owner,
        epoch,
        head,
        deletedTo,
        properties,
        truncation,
        bids,
        transaction,
        claimedEpoch,
        isContested);
  }

  private StreamOwnership withContest(boolean contested) {
    return contested == isContested
        ? this
        : new StreamOwnership(
            owner,
            epoch,
            head,
            deletedTo,
            properties,
            truncation,
            bids,
            checkedBy,
            claimedEpoch,
            contested);
  }

  /** Whether a later row differs at most in who has checked the stream, or begun to claim it. */
  boolean isUnchangedIn(StreamOwnership later) {
    return equals(later.withCheckBy(checkedBy).withContest(isContested));
  }
}
