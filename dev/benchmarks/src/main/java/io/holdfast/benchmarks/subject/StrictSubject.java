// SPDX-License-Identifier: Apache-2.0
package io.holdfast.benchmarks.subject;

import io.holdfast.benchmarks.database.Contact;
import io.holdfast.benchmarks.harness.Figures;
import io.holdfast.benchmarks.load.Appends;
import io.holdfast.benchmarks.load.ClosedLoop;
import io.holdfast.benchmarks.load.Load;
import io.holdfast.benchmarks.load.StreamEvent;
import io.holdfast.eventstore.AppendBatchInput;
import io.holdfast.eventstore.AppendEventInput;
import io.holdfast.eventstore.AppendToStreams;
import io.holdfast.eventstore.EventQuery;
import io.holdfast.eventstore.EventStore;
import io.holdfast.eventstore.ExpectedVersion;
import io.holdfast.eventstore.NewEvent;
import io.holdfast.serialization.JsonEventSerializer;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;

/**
 * Holdfast's event store, used for rules that concern more than one entity: with conditions on the
 * events of a shared stream, and with appends to two streams that are stored in both or in none.
 */
public final class StrictSubject implements Subject {
  private static final long ANSWER_SECONDS = 60;
  private static final String SHARED = "shared";

  private final StoreCluster cluster;
  private final EventStore store;

  private StrictSubject(StoreCluster cluster) {
    this.cluster = cluster;
    this.store = cluster.store();
  }

  public static StrictSubject start(Contact cassandra, String keyspace)
      throws InterruptedException {
    return new StrictSubject(
        StoreCluster.start(
            cassandra, keyspace, 1, JsonEventSerializer.of(StreamEvent.Written.class)));
  }

  @Override
  public Figures measure(Load load, Duration window) throws Exception {
    return switch (load) {
      case Load.AppendToTwo pairs ->
          Appends.measure(pairs, cluster.recorder(window), this::appendToBoth);
      case Load.Append append when append.streams() == 1 ->
          appendUnlessAnEventMatches(append.inFlight(), window);
      case Load.DecideShared shared -> SharedDecisions.measure(store, shared.events(), window);
      default -> throw Subject.cannot(this, load);
    };
  }

  private CompletionStage<?> appendToBoth(String first, String second) {
    return store.appendAll(
        AppendToStreams.of(
            AppendBatchInput.of(first, List.of(written())),
            AppendBatchInput.of(second, List.of(written()))));
  }

  /**
   * Each place stands for one entity of the shared stream. It expects that the entity has no other
   * event than those it knows, as a decision does.
   */
  private Figures appendUnlessAnEventMatches(int inFlight, Duration window) throws Exception {
    long[] known = new long[inFlight];
    Arrays.fill(
        known,
        store.getStreamVersion(SHARED).toCompletableFuture().get(ANSWER_SECONDS, TimeUnit.SECONDS));
    return Figures.of(
        ClosedLoop.measure(
            inFlight,
            cluster.recorder(window),
            place -> {
              String tag = "entity:" + place;
              return store
                  .append(
                      AppendEventInput.of(SHARED, written().withTags(tag))
                          .withExpectedVersion(
                              ExpectedVersion.noneMatching(EventQuery.tags(tag), known[place])))
                  .thenAccept(result -> known[place] = result.currentVersion());
            }),
        1);
  }

  private static NewEvent<Object> written() {
    StreamEvent event = StreamEvent.written(1).get(0);
    return NewEvent.of(event.type(), event.payload());
  }

  @Override
  public void close() {
    cluster.close();
  }
}
