// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.workflows.progress;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.holdfast.eventstore.EventQuery;
import io.holdfast.eventstore.EventStore;
import io.holdfast.eventstore.NewEvent;
import io.holdfast.eventstore.ReadStreamOptions;
import io.holdfast.eventstore.StreamDomainEvent;
import io.holdfast.eventstore.TypedStreams;
import io.holdfast.internal.workflows.common.Loop;
import io.holdfast.internal.workflows.common.Memos;
import io.holdfast.internal.workflows.common.Reads;
import io.holdfast.internal.workflows.process.ProcessDecider;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/**
 * Reads the streams {@code NAME.inputs|HASH}, in which release a2bd545d stored an {@link Offer} for
 * each input, and recorded discarded events. Each 1,000 versions of an entity share one.
 * Thread-safe.
 *
 * <p>Only a closed process adds to them. It cannot store the answers to its timed commands, and
 * that release must find them after a rollback.
 */
public final class FormerOffers {
  private static final int VERSIONS_PER_STREAM = 1_000;
  private static final String PROCESS = "process";
  private static final String AFTER = "afterVersion";
  private static final String SETTLED = "settled";
  private static final String FROM = "fromVersion";
  private static final String TO = "toVersion";

  private final EventStore store;

  private final String prefix;

  public FormerOffers(String name, TypedStreams<Object> processes) {
    this.store = processes.store();

    this.prefix = name + ".inputs|";
  }

  private String streamOf(StreamDomainEvent<?> event) {
    return prefix + ProcessDecider.idOf(event.streamId(), event.version() / VERSIONS_PER_STREAM);
  }

  private CompletionStage<List<StreamDomainEvent<?>>> memosOf(StreamDomainEvent<?> event) {
    EventQuery ofEvent = EventQuery.tags(Offer.idOf(event)).or(EventQuery.tags(SETTLED));
    return Reads.all(store, streamOf(event), ReadStreamOptions.all().matching(ofEvent));
  }

  /** Whether that release has neither discarded an event, nor made an offer that fails the test. */
  public CompletionStage<Boolean> allow(
      StreamDomainEvent<?> event, Function<Offer, CompletionStage<Boolean>> isOpen) {
    return memosOf(event)
        .thenCompose(memos ->
            Loop.allPass(
                memos,
                memo ->
                    memo.tags().contains(SETTLED)
                        ? completedFuture(!settles(memo, event))
                        : isOpen.apply(
                            Offer.of(
                                event,
                                Memos.string(memo, PROCESS).orElseThrow(),
                                Memos.number(memo, AFTER).orElseThrow()))));
  }

  /** Records that a timed command has been sent. */
  public CompletionStage<Boolean> settle(StreamDomainEvent<?> command) {
    NewEvent<?> memo =
        Memos.of(Map.of(FROM, command.version(), TO, command.version())).withTags(SETTLED);
    return Memos.append(store, streamOf(command), memo).thenApply(stored -> true);
  }

  public CompletionStage<Boolean> isSettled(StreamDomainEvent<?> event) {
    return memosOf(event).thenApply(memos -> memos.stream().anyMatch(it -> settles(it, event)));
  }

  /** After a restore, a later event may have a version that the memo names. */
  private static boolean settles(StreamDomainEvent<?> memo, StreamDomainEvent<?> event) {
    return Memos.number(memo, FROM).orElse(0L) <= event.version()
        && event.version() <= Memos.number(memo, TO).orElse(0L)
        && event.timestamp() <= memo.timestamp();
  }
}
