// SPDX-License-Identifier: Apache-2.0
package io.holdfast.cli.copy;

import io.holdfast.cli.common.Answers;
import io.holdfast.cli.common.LocalNode;
import io.holdfast.cli.subscription.Operations;
import io.holdfast.feed.FeedFilter;
import io.holdfast.feed.FeedOffset;
import io.holdfast.feed.ParkedEvent;
import io.holdfast.internal.cassandra.table.TokenRange;
import io.holdfast.internal.feed.offset.FeedPosition;
import io.holdfast.internal.reserved.ParkedEventsKeys;
import io.holdfast.internal.reserved.SubscriptionInstancesKeys;
import io.holdfast.internal.subscription.builds.Build;
import io.holdfast.internal.subscription.names.SubscriptionNames;
import io.holdfast.internal.subscription.operations.InstanceReport;
import io.holdfast.internal.subscriptionstore.ParkedRows;
import io.holdfast.internal.subscriptionstore.Retirement;
import io.holdfast.internal.subscriptionstore.SubscriptionStore;
import io.holdfast.internal.subscriptionstore.SubscriptionStore.Subscription;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import org.apache.pekko.stream.javadsl.Sink;

/**
 * Lets the subscriptions go on in a copy without repeating or skipping an event. The copy's feed
 * has another order, so no offset of it means the same as the original's. Methods block.
 *
 * <ol>
 *   <li>Before any stream is copied, {@link #hold} stores each subscription as paused. So none runs
 *       on the result of an interrupted copy.
 *   <li>After the streams, {@link #place} moves each to the end of the copy's feed, and parks its
 *       {@link Backlog}. An instance handles a parked event by itself unless it has failed.
 * </ol>
 *
 * <p>A handler that stores its own offsets is left out. It refuses the copy's feed until somebody
 * rebuilds it, and must then get all events.
 */
final class SubscriptionCopy {
  private final LocalNode source;
  private final LocalNode target;
  private final SubscriptionStore originals;
  private final SubscriptionStore copies;
  private final List<String> held = new ArrayList<>();
  private final List<String> leftOut = new ArrayList<>();

  SubscriptionCopy(LocalNode source, LocalNode target) {
    this.source = source;
    this.target = target;
    this.originals = source.subscriptions();
    this.copies = target.subscriptions();
  }

  /** The names that {@link #place} must get. */
  List<String> held() {
    return held;
  }

  /** The subscriptions that store their own offsets. */
  List<String> leftOut() {
    return leftOut;
  }

  /**
   * Replaces the target's subscriptions of the same names.
   *
   * @throws IllegalArgumentException before any change, if a node has used one of those
   */
  void hold() {
    if (!source.reads().keyspace().hasFeed() || !target.reads().keyspace().hasFeed()) {
      return;
    }
    Map<String, Subscription> all = Answers.get(originals.findAll());
    all.forEach((name, row) -> {
      Optional<Retirement> retirement = Retirement.in(row.build());
      if (storesOffsets(
          row.withBuild(retirement.isPresent() ? retirement.get().build() : row.build()))) {
        leftOut.add(name);
      } else if (retirement.filter(it -> it.stage() == Retirement.Stage.DELETING).isEmpty()) {
        held.add(name);
      }
    });
    Map<String, Subscription> existing = Answers.get(copies.findAll());
    existing.forEach((name, row) -> {
      if (held.contains(name) && Retirement.in(row.build()).isEmpty()) {
        requireUnused(name, row);
      }
    });
    all.forEach((name, row) -> {
      if (held.contains(name)) {
        if (existing.containsKey(name)) {
          Operations.get(SubscriptionNames.of(copies, Optional.empty()).delete(name));
        }
        insertPaused(name, row);
      }
    });
  }

  private static boolean storesOffsets(Subscription row) {
    return Build.Stored.in(row)
        .filter(build -> build.hasLedger() || Boolean.TRUE.equals(build.storesOffsets()))
        .isPresent();
  }

  /** A start on a keyspace without streams, which creates its tables, has handled nothing. */
  private void requireUnused(String name, Subscription row) {
    boolean hasRun =
        IntStream.range(0, row.instances())
            .anyMatch(instance -> Answers.get(copies.progress(name, instance)).isPresent());
    if (hasRun && (hasStreams() || isRunning(name))) {
      throw new IllegalArgumentException(
          ("Nothing was copied, since a node has run subscription '%s' on keyspace '%s'. If that keyspace is in service, do not"
                  + " copy to it. Otherwise stop its nodes, run `holdfast subscriptions delete %1$s --keyspace %2$s`, and copy again.")
              .formatted(name, target.reads().keyspace().keyspace()));
    }
  }

  private boolean hasStreams() {
    return !target
        .reads()
        .get(keyspace -> keyspace.scanStreams(TokenRange.part(0, 1)).next())
        .isEmpty();
  }

  private boolean isRunning(String name) {
    return Operations.get(target.operations().show(name)).instances().stream()
        .anyMatch(InstanceReport::running);
  }

  private void insertPaused(String name, Subscription original) {
    Subscription paused =
        new Subscription(
            original.instances(),
            /* generation= */ SubscriptionStore.newOwner(),
            FeedOffset.beginning(),
            /* paused= */ true,
            original.firstInstances(),
            /* nextInstances= */ 0);
    if (!Answers.get(copies.insert(name, paused))) {
      throw new IllegalArgumentException(
          "A node has just started subscription '%s' on the target. Stop it, and copy again."
              .formatted(name));
    }
  }

  /** Returns why the subscription stays paused; empty if it may run. */
  Optional<String> place(String name) {
    Subscription copy = Answers.get(copies.read(name));
    Subscription original = Answers.get(originals.find(name)).orElse(null);
    Optional<Retirement> retirement = Retirement.in(original == null ? null : original.build());
    if (original != null && retirement.filter(Retirement::needsNoEvents).isPresent()) {
      // The former name stays out of service, or a node that uses it would get all events again.
      Answers.get(copies.setBuild(name, copy.build(), original.build()));
      return Optional.empty();
    } else if (original == null || retirement.isPresent() || !original.keepsInstancesOf(copy)) {
      return Optional.of("it is being deleted, renamed or rescaled: finish that, and copy again");
    }
    Optional<List<ParkedEvent>> backlog = new Backlog(source, name, original).read();
    if (backlog.isEmpty()) {
      return Optional.of(
          "it is more than %s events behind: let it catch up or delete it, and copy again"
              .formatted(Backlog.MAX_EVENTS));
    }
    Answers.get(copies.reset(name, FeedOffset.now()));
    park(new ParkedRows(copies, name, Answers.get(copies.read(name))), backlog.get());
    copyDiscards(name);
    copyErasureReports(name, original);
    Answers.get(copies.setBuild(name, copy.build(), original.build()));
    Answers.get(copies.setPaused(name, original.paused()));
    return Optional.empty();
  }

  /** Leaves out the events that were appended after their stream was copied. */
  private void park(ParkedRows rows, List<ParkedEvent> backlog) {
    Map<String, Long> versions = new HashMap<>();
    for (ParkedEvent event : backlog) {
      if (event.version() <= versions.computeIfAbsent(event.streamId(), target.reads()::version)) {
        Answers.get(rows.park(at(offsetOf(event, rows.definition().beginning()), event)));
      }
    }
  }

  /**
   * Any offset that the subscription has passed will do. But a part of a split event is counted in
   * an offset that names an event.
   */
  private FeedOffset offsetOf(ParkedEvent event, FeedOffset end) {
    if (event.part().isEmpty()) {
      return end;
    }
    return Answers.get(
            target
                .feed()
                .readAll(FeedFilter.all(), FeedOffset.beginning())
                .runWith(Sink.headOption(), target.system()))
        .<FeedOffset>map(first ->
            FeedPosition.of(first.offset()).afterPart(event.streamId(), event.part().getAsInt()))
        .orElse(end);
  }

  /** A process manager asks them whether to compensate for a dropped command. */
  private void copyDiscards(String name) {
    for (ParkedEvent discard : Answers.get(originals.parked(name, ParkedEventsKeys.PARTITION))) {
      Answers.get(copies.park(name, at(FeedOffset.beginning(), discard)));
    }
  }

  /** A removed row never comes back, so each run needs new ids. */
  private static ParkedEvent at(FeedOffset offset, ParkedEvent event) {
    return new ParkedEvent(
        event.instance(),
        event.streamId(),
        event.version(),
        offset,
        event.attempts(),
        event.error(),
        event.parkedAt(),
        /* generation= */ SubscriptionStore.newOwner());
  }

  /**
   * Without a report, {@code skipEarlierErasures} would skip those that the original has not
   * handled. The reports are of another generation, so the handler gets all erasures again.
   */
  private void copyErasureReports(String name, Subscription original) {
    for (int instance = 0; instance < original.instances(); instance++) {
      int row = SubscriptionInstancesKeys.erasureReport(instance);
      Answers.get(originals.progress(name, row))
          .ifPresent(
              report -> Answers.get(copies.replaceInstance(name, row, /* owner= */ null, report)));
    }
  }
}
