// SPDX-License-Identifier: Apache-2.0
package io.holdfast.benchmarks.subject;

import io.holdfast.benchmarks.load.Appends;
import io.holdfast.benchmarks.load.StreamEvent;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.persistence.typed.PersistenceId;
import org.apache.pekko.persistence.typed.javadsl.CommandHandler;
import org.apache.pekko.persistence.typed.javadsl.Effect;
import org.apache.pekko.persistence.typed.javadsl.EventHandler;
import org.apache.pekko.persistence.typed.javadsl.EventSourcedBehavior;
import org.apache.pekko.persistence.typed.javadsl.RetentionCriteria;

/**
 * A persistent actor that appends events only at their expected version, as an application without
 * an event store would write it. Its state is the version of its last event.
 */
final class VersionedEntity
    extends EventSourcedBehavior<VersionedEntity.Command, StreamEvent, Long> {
  sealed interface Command {}

  /**
   * Appends events, all or none.
   *
   * @param expectedVersion as for {@link Appends.Streams#append}
   * @param answer receives the version of the last event, on the actor's thread
   */
  record Append(long expectedVersion, List<StreamEvent> events, CompletableFuture<Long> answer)
      implements Command {}

  /** Ends the actor. */
  enum Stop implements Command {
    INSTANCE
  }

  private final String snapshotStore;
  private final RetentionCriteria snapshots;
  private final Set<String> tags;

  private VersionedEntity(
      PersistenceId persistenceId,
      String snapshotStore,
      RetentionCriteria snapshots,
      Set<String> tags) {
    super(persistenceId);
    this.tags = tags;
    this.snapshotStore = snapshotStore;
    this.snapshots = snapshots;
  }

  /** An entity that replays all its events. */
  static Behavior<Command> create(PersistenceId persistenceId, Set<String> tags) {
    return new VersionedEntity(persistenceId, "", RetentionCriteria.disabled(), tags);
  }

  /**
   * An entity that also stores its state.
   *
   * @param snapshotStore the id of the plugin; empty for no snapshots
   * @param snapshots how often to store it, and what to delete then
   */
  static Behavior<Command> create(
      PersistenceId persistenceId, String snapshotStore, RetentionCriteria snapshots) {
    return new VersionedEntity(persistenceId, snapshotStore, snapshots, Set.of());
  }

  @Override
  public String snapshotPluginId() {
    return snapshotStore;
  }

  @Override
  public RetentionCriteria retentionCriteria() {
    return snapshots;
  }

  @Override
  public Set<String> tagsFor(StreamEvent event) {
    return tags;
  }

  @Override
  public Long emptyState() {
    return 0L;
  }

  @Override
  public CommandHandler<Command, StreamEvent, Long> commandHandler() {
    return newCommandHandlerBuilder()
        .forAnyState()
        .onCommand(Append.class, this::append)
        .onCommand(Stop.class, () -> Effect().stop())
        .build();
  }

  private Effect<StreamEvent, Long> append(Long version, Append append) {
    long expected = append.expectedVersion();
    if (expected != Appends.ANY_VERSION && expected != version) {
      append
          .answer()
          .completeExceptionally(
              new IllegalStateException(
                  "%s is at version %s, not %s".formatted(persistenceId(), version, expected)));
      return Effect().none();
    }
    List<StreamEvent> events = append.events();
    return (events.size() == 1 ? Effect().persist(events.get(0)) : Effect().persist(events))
        .thenRun(append.answer()::complete);
  }

  @Override
  public EventHandler<Long, StreamEvent> eventHandler() {
    return newEventHandlerBuilder().forAnyState().onAnyEvent((version, event) -> version + 1);
  }
}
