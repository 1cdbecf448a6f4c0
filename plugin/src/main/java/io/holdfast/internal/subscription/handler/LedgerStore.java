// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.subscription.handler;

import io.holdfast.eventstore.FeedEvent;
import io.holdfast.eventstore.subscription.FeedBatch;
import io.holdfast.eventstore.subscription.FeedBatch.OffsetChange;
import io.holdfast.eventstore.subscription.TransactionalFeedHandler;
import io.holdfast.feed.FeedOffset;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * A transactional handler whose database also records which events it has, and a list of the parked
 * ones. The module {@code holdfast-jdbc} implements it. That database is the truth: a restore or a
 * rebuild may change it at any time, and the subscription follows.
 *
 * <p>Each method is one transaction. It is called on a thread of its own, and may block. Offsets
 * are strings that the store only compares. A failure counts against the events of the call, unless
 * it is an {@link OutageException} or an {@link EarlierEventParkedException}.
 */
public interface LedgerStore extends TransactionalFeedHandler {
  /** The offsets by instance, and the parked versions by stream, both at the same moment. */
  record Contents(Map<Integer, String> offsets, Map<String, Set<Long>> parked) {}

  /**
   * The store cannot work now, and no event is the reason: it is down, waits for a lock, or lacks
   * its offsets. The call is retried, nothing is parked, and the status shows the message. If there
   * is a cause, the message may quote a payload, and is withheld for events with a subject.
   */
  final class OutageException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    public OutageException(String message, @Nullable Throwable cause) {
      super(message, cause);
    }
  }

  /** An event cannot be applied, because an earlier one of its stream is listed as parked. */
  final class EarlierEventParkedException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final String stream;
    private final long version;

    /** Names the stream's first parked event. */
    public EarlierEventParkedException(String stream, long version) {
      super("the database has event %s of stream '%s' as parked".formatted(version, stream));
      this.stream = stream;
      this.version = version;
    }

    public String stream() {
      return stream;
    }

    public long version() {
      return version;
    }
  }

  /** The subscription, as its store sees it. Thread-safe; no method blocks. */
  interface Host {
    /**
     * The offsets for a rebuild, by instance. Fails with a {@code RejectedException} if the feed
     * cannot be read from there, or while the number of instances changes.
     *
     * @param from empty for the place where the subscription first began
     */
    CompletionStage<List<String>> beginnings(Optional<FeedOffset> from);

    /**
     * Removes parked events from Cassandra, while a rebuild has locked all offsets and before its
     * commit. Fails with a {@code RejectedException} if the number of instances changes meanwhile.
     *
     * @param instances the size of {@link #beginnings}
     * @param parked the events that the rebuild removes from the list
     */
    CompletionStage<Void> rebuilding(int instances, Map<String, Set<Long>> parked);

    /**
     * A stamp that changes with each {@code resume()}; empty while paused. The store waits for a
     * new one before it uses restored tables, if it cannot see by itself that the restore is over.
     */
    CompletionStage<OptionalLong> lastResume();

    /**
     * Fails with an {@link OutageException} if the event's subject was erased since it was read. A
     * replay must lock the offset and then await this, or it could bring the erased data back.
     */
    CompletionStage<Void> requireUnerased(List<FeedEvent> parts);

    /** Whether the application needs no callback for the erasures before its tables were empty. */
    boolean skipsEarlierErasures();

    /** This node's address in its cluster. */
    String node();

    /** The addresses of the unreachable nodes whose instances other nodes take over now. */
    Set<String> failedOverNodes();

    /** Whether the subscription has ended on this node. */
    boolean isClosed();
  }

  /** Parses the new offset for its number of instances; 0 if a handover has made it final. */
  static int instancesOf(OffsetChange change) {
    return OffsetText.parse(Optional.of(change.after())).instances();
  }

  /**
   * One of the {@link Host#beginnings}, with the last erasure that its instance has handled.
   *
   * @param locked the offset that the rebuild replaces; null to repeat all erasures
   */
  static String keepingErasures(String beginning, @Nullable String locked) {
    OffsetText next = OffsetText.parse(Optional.of(beginning));
    return next.with(OffsetText.parse(Optional.ofNullable(locked)).cursorFor(next.instances()))
        .text();
  }

  /**
   * Registers an action for the case that this thread's call of the handler is given up, as at a
   * stop. The action may block, and should free what an interrupt does not reach.
   */
  static void whenGivenUp(Runnable action) {
    HandlerCalls.whenGivenUp(action);
  }

  /** The locks of its database keep the transactions apart. */
  @Override
  default boolean allowsOverlappingCalls() {
    return true;
  }

  /** Is called once, before all transactions. */
  void attach(Host host);

  /**
   * Passes the nodes that have seen an offset here. If there is one, a database without offsets is
   * not new, but has lost them. Is called once, before any {@link #open}.
   */
  default void meet(OffsetWitnesses witnesses) {}

  /**
   * The class of the payloads that the handler takes. The subscription leaves out events of other
   * known types. The store still gets erased events, and those of unknown types.
   */
  Class<?> payloadType();

  /** A fault that the last transaction has found, with its remedy. Does not block. */
  default Optional<String> warning() {
    return Optional.empty();
  }

  /**
   * Rebuilds for an operator, with the application's callback that empties its tables. Does not
   * block.
   *
   * @param emptied tables that must be empty in the rebuild's transaction. If there are any, no
   *     callback is needed
   */
  CompletionStage<Void> rebuildOnRequest(Optional<FeedOffset> from, List<String> emptied);

  /** Takes no lock, creates nothing, and runs none of the application's code. */
  CompletionStage<Contents> read() throws Exception;

  /**
   * Like {@link #read}, before an instance begins to read the feed. It may create tables. It first
   * locks the instance's offset, so that it waits for a rebuild in flight. An instance without an
   * offset begins where the subscription began.
   */
  CompletionStage<Contents> open(int instance) throws Exception;

  @Override
  default CompletionStage<Optional<String>> offset(int instance) throws Exception {
    return read().thenApply(contents -> Optional.ofNullable(contents.offsets().get(instance)));
  }

  /**
   * Replaces the offset, which the batch always has, and applies the events that are above the last
   * handled version of their streams. Fails with an {@link EarlierEventParkedException} if such an
   * event follows a parked one. An event that is itself the first parked one leaves the list.
   */
  @Override
  CompletionStage<?> handle(FeedBatch batch) throws Exception;

  /** Replaces the offset, and lists an event as parked unless it is handled already. */
  CompletionStage<?> park(OffsetChange change, String stream, long version) throws Exception;

  /**
   * Removes an event from the list, and applies its parts as {@link #handle} does. Does nothing if
   * the event is not listed. Locks all offsets, and changes none.
   *
   * @param parts empty if the event is discarded or deleted; earlier ones may then still be parked
   */
  CompletionStage<?> replay(String stream, long version, List<FeedEvent> parts) throws Exception;

  /** An automatic {@link #replay}. Of all {@code instances}, it need only lock the stream's own. */
  default CompletionStage<?> retry(
      int instances, String stream, long version, List<FeedEvent> parts) throws Exception {
    return replay(stream, version, parts);
  }

  /**
   * For a handover: locks all offsets, fails unless they equal {@code before}, and stores those in
   * {@code changed}.
   */
  CompletionStage<?> replaceOffsets(Map<Integer, String> before, Map<Integer, String> changed)
      throws Exception;
}
