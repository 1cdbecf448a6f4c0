// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.fitness;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.holdfast.internal.memory.RecentEntries;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * The latest writes of this node and of the other members, which the store must still have. A
 * member's writes stay known after it has left. Thread-safe.
 */
public final class KnownWrites {
  /** More than one, because concurrent writes have no order, and may be on different replicas. */
  private static final int OWN_STREAMS = 32;

  private static final int SHARED_STREAMS = 8;
  private static final int MEMBERS = 32;

  /** Keeps a message far below the size of a frame. */
  private static final int MAX_SHARED_ID_LENGTH = 1_000;

  /**
   * A stream as a node has left it. Members exchange it, so its format may only grow.
   *
   * @param transaction of which the write was a part; null for none, and from an earlier release
   */
  public record Written(
      String persistenceId, long epoch, long sequenceNr, @Nullable UUID transaction) {}

  /**
   * The streams that one node wrote or took last. Its format may only grow.
   *
   * @param streams the latest one last
   * @param whole whether the node has written no others
   * @param logged null without a feed, and from an earlier release
   */
  public record Latest(List<Written> streams, boolean whole, @Nullable Logged logged) {}

  /** The last log row that a node has stored. Its format may only grow. */
  public record Logged(UUID writer, long position) {}

  @GuardedBy("this")
  private final Map<String, Written> own = new RecentEntries<>(OWN_STREAMS);

  @GuardedBy("this")
  private final Map<String, Latest> ofMembers = new RecentEntries<>(MEMBERS);

  @GuardedBy("this")
  private long count;

  @GuardedBy("this")
  private List<Written> readBack = List.of();

  private volatile @Nullable Logged logged;

  public void logged(UUID writer, long position) {
    logged = new Logged(writer, position);
  }

  public synchronized void add(Written write) {
    own.put(write.persistenceId(), write);
    count++;
  }

  /** The number of this node's writes so far. */
  public synchronized long count() {
    return count;
  }

  /**
   * This node's latest writes that no earlier call has returned. They must be read back: the
   * tombstone of a CQL {@code DELETE} also hides later appends, which Cassandra acknowledges.
   */
  public synchronized Latest takeUnread(Set<Written> except) {
    List<Written> unread = new ArrayList<>(own.values());
    unread.removeAll(except);
    List<Written> before = readBack;
    readBack = List.copyOf(unread);
    unread.removeAll(before);
    return new Latest(unread, /* whole= */ true, logged);
  }

  public synchronized void forget() {
    own.clear();
    ofMembers.clear();
    logged = null;
  }

  synchronized Latest toShare() {
    List<Written> last =
        own.values().stream()
            .skip(Math.max(0, own.size() - SHARED_STREAMS))
            .filter(one -> one.persistenceId().length() <= MAX_SHARED_ID_LENGTH)
            .toList();
    return new Latest(last, last.size() == own.size(), logged);
  }

  synchronized void learn(String member, Latest latest) {
    if (!latest.streams().isEmpty()) {
      ofMembers.put(member, latest);
    }
  }

  /**
   * One element for each node that has written.
   *
   * @param emptiedBefore the epoch before which all streams were removed. A member that still names
   *     one of them has yet to notice that
   */
  public synchronized List<Latest> all(long emptiedBefore) {
    List<Latest> all = new ArrayList<>(ofMembers.values());
    all.removeIf(told -> told.streams().stream().anyMatch(one -> one.epoch() < emptiedBefore));
    if (!own.isEmpty()) {
      all.add(new Latest(List.copyOf(own.values()), own.size() < OWN_STREAMS, logged));
    }
    return all;
  }
}
