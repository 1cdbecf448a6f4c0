// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.fence;

import static java.util.Objects.requireNonNull;

import java.util.Collection;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * The row of a stream in {@code streams}: its owner, the owner's epoch, and the stream's head when
 * that epoch began.
 *
 * <p>A new stream is not claimed, since a claim takes a conditional write. Its row has births
 * instead: all writers that have ever begun to create the stream. At most one of them does create
 * it, and owns the stream until somebody claims it. From then on the births have no meaning.
 *
 * @param owner the writer that owns the stream; if there are several births, the writer of the
 *     latest one
 * @param epoch the owner's epoch, in microseconds since 1970
 * @param head the highest sequence number when the epoch began; always the end of a batch
 * @param deletedTo events up to this sequence number are deleted; 0 for none
 * @param properties the data that the stream's actor keeps with the stream, opaque to the protocol;
 *     {@code null} for nothing
 * @param births ascending; empty once the stream is claimed
 * @param checkedBy the last transaction that checked the stream's version without appending; {@code
 *     null} for none. Until it is decided, nobody may change the stream
 */
public record StreamOwnership(
    UUID owner,
    long epoch,
    long head,
    long deletedTo,
    @Nullable String properties,
    List<Owner> births,
    @Nullable UUID checkedBy) {
  public StreamOwnership {
    requireNonNull(owner, "owner");
    births = births.stream().sorted().distinct().toList();
  }

  /** The row of a stream that its owner has claimed. */
  public StreamOwnership(
      UUID owner, long epoch, long head, long deletedTo, @Nullable String properties) {
    this(owner, epoch, head, deletedTo, properties, List.of(), null);
  }

  /**
   * The row of a stream that nobody has claimed.
   *
   * @param births at least one
   */
  public static StreamOwnership unclaimed(Collection<Owner> births) {
    Owner latest = births.stream().max(Owner::compareTo).orElseThrow();
    return new StreamOwnership(
        latest.writer(), latest.epoch(), 0, 0, null, List.copyOf(births), null);
  }

  /** Whether a writer has ever claimed the stream. */
  public boolean isClaimed() {
    return births.isEmpty();
  }

  /**
   * The owner of a claimed stream. For other streams, all writers that may write until one claims
   * it.
   */
  public List<Owner> owners() {
    return isClaimed() ? List.of(new Owner(owner, epoch)) : births;
  }

  /** Whether that writer owns the stream, and no other writer can. */
  boolean isOwnedBy(UUID writer) {
    return owner.equals(writer) && births.size() <= 1;
  }

  /** Whether an owner writes rows with that epoch. */
  public boolean hasEpoch(long written) {
    return owners().stream().anyMatch(one -> one.epoch() == written);
  }

  /** The row after another writer has taken the stream. */
  StreamOwnership takenBy(UUID nextOwner, long nextEpoch, long nextHead) {
    return new StreamOwnership(
        nextOwner, nextEpoch, nextHead, deletedTo, properties, List.of(), checkedBy);
  }

  /** The row after a transaction has checked the stream. */
  StreamOwnership withCheckBy(@Nullable UUID transaction) {
    return new StreamOwnership(owner, epoch, head, deletedTo, properties, births, transaction);
  }

  /** Whether a later row of the stream differs in nothing but who has checked it. */
  boolean isUnchangedIn(StreamOwnership later) {
    return equals(later.withCheckBy(checkedBy));
  }
}
