// SPDX-License-Identifier: Apache-2.0
package io.holdfast.it.failure;

import static io.holdfast.it.fixtures.Stages.get;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.embedded.EmbeddedCassandra;
import io.holdfast.eventstore.AppendEventInput;
import io.holdfast.eventstore.EventStore;
import io.holdfast.feed.FeedFilter;
import io.holdfast.feed.FeedOffset;
import io.holdfast.it.fixtures.TestCluster;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.pekko.Done;

/** Uses an event store while one of three replicas is frozen. */
final class FrozenReplica {
  private static final int EACH = 20;

  /** Without timeouts, a call that waits for the frozen replica never ends. */
  private static final String NO_TIMEOUTS =
      """
      datastax-java-driver {
        profiles.holdfast.basic.request.timeout = 1 day
        advanced.heartbeat.timeout = 1 day
      }
      """;

  private FrozenReplica() {}

  /**
   * @param category of the streams; it has none yet
   * @param start starts a node with further settings, which reaches all replicas
   */
  static void check(
      EmbeddedCassandra replica, String category, Function<String, TestCluster> start) {
    try (TestCluster former = start.apply("")) {
      append(former.store(0), category, "cold");
    }
    try (TestCluster cluster = start.apply(NO_TIMEOUTS)) {
      EventStore store = cluster.store(0);
      FeedOffset now = get(store.findOffset(FeedOffset.now()));
      CompletionStage<Done> delivered =
          store
              .subscribeAll(FeedFilter.all().category(category), now)
              .take(4L * EACH)
              .run(cluster.node(0).system());
      append(store, category, "warm");

      replica.pause();
      try {
        append(store, category, "warm", "new", "cold");
        assertThat(ids(category, "warm", "cold"))
            .allSatisfy(id -> assertThat(get(store.readStream(id)).events()).hasSize(2));
        get(delivered);
      } finally {
        replica.resume();
      }
    }
  }

  private static List<String> ids(String category, String... kinds) {
    return Stream.of(kinds)
        .flatMap(
            kind -> IntStream.range(0, EACH).mapToObj(number -> category + "|" + kind + number))
        .toList();
  }

  private static void append(EventStore store, String category, String... kinds) {
    ids(category, kinds).stream()
        .map(id -> store.append(AppendEventInput.of(id, "Noted", "text")))
        .toList()
        .forEach(appended -> get(appended));
  }
}
