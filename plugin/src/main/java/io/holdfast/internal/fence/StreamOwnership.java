// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.fence;

import static java.util.Objects.requireNonNull;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * The row of a stream in {@code streams}: its owner, the owner's epoch, and the stream's head when
 * that epoch began.
 *
 * <p>A stream is <em>claimed</em> if a conditional write has stored its present owner. Otherwise
 * its row has {@linkplain Bidding bids}: plain writes that take a stream without an owner, of which
 * at most one has won. Each bid names the <em>ended epoch</em>, that of the previous owner, and
 * only the bids for the latest one count. For example, A creates the stream with a bid in epoch 10,
 * and stops in order. B and C both bid for the ended epoch 10, and are now the possible {@link
 * #owners} until the next conditional write.
 *
 * @param owner the writer that owns the stream; of several bidders, that with the highest epoch
 * @param epoch the owner's epoch, in microseconds since 1970
 * @param head the highest sequence number when the epoch began; always the end of a batch
 * @param deletedTo events up to this sequence number are deleted; 0 for none
 * @param properties the data that the stream's actor keeps with the stream, opaque to the protocol;
 *     {@code null} for nothing
 * @param bids those for the latest ended epoch, ascending; empty if the stream is claimed
 * @param checkedBy the last transaction that checked the stream's version without appending; {@code
 *     null} for none. Until it is decided, nobody may change the stream
 * @param claimedEpoch the epoch that the last conditional write has stored; 0 if there was none
 * @param isContested whether a full claim has begun since that write, so that no bid can win
 */
public record StreamOwnership(
    UUID owner,
    long epoch,
    long head,
    long deletedTo,
    @Nullable String properties,
    List<Bid> bids,
    @Nullable UUID checkedBy,
    long claimedEpoch,
    boolean isContested) {
  /** Stands for a missing cell {@code contested}. */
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
    this(owner, epoch, head, deletedTo, properties, List.of(), null, epoch, false);
  }

  /**
   * Interprets the stored cells. Empty if nobody has begun to create the stream.
   *
   * @param claimed the cells of conditional writes; {@code null} if there are none
   * @param allBids the births and other bids, including outdated ones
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
    UUID checkedBy = before == null ? null : before.checkedBy;
    long claimedEpoch = before == null ? 0 : before.claimedEpoch;
    return new StreamOwnership(
        owner, epoch, last.head(), deletedTo, properties, bids, checkedBy, claimedEpoch, false);
  }

  /** The sequence number up to which this row alone shows the stream to be settled. */
  public long settledTo() {
    return Math.max(head, deletedTo);
  }

  public boolean isClaimed() {
    return bids.isEmpty();
  }

  /** Whether neither a conditional write nor a later bid has followed the stream's creation. */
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

  /** Compares the writers too, because a claim may draw the epoch of a bid that has lost. */
  boolean keepsOwner(long written, StreamOwnership later) {
    return owners().stream()
        .filter(later.owners()::contains)
        .anyMatch(one -> one.epoch() == written);
  }

  /** The row after another writer has claimed the stream. */
  StreamOwnership takenBy(UUID nextOwner, long nextEpoch, long nextHead) {
    return new StreamOwnership(nextOwner, nextEpoch, nextHead, deletedTo, properties)
        .withCheckBy(checkedBy);
  }

  public StreamOwnership withCheckBy(@Nullable UUID transaction) {
    return new StreamOwnership(
        owner, epoch, head, deletedTo, properties, bids, transaction, claimedEpoch, isContested);
  }

  private StreamOwnership withContest(boolean contested) {
    return contested == isContested
        ? this
        : new StreamOwnership(
            owner, epoch, head, deletedTo, properties, bids, checkedBy, claimedEpoch, contested);
  }

  /** Whether a later row differs at most in who has checked the stream, or begun to claim it. */
  boolean isUnchangedIn(StreamOwnership later) {
    return equals(later.withCheckBy(checkedBy).withContest(isContested));
  }
}
