// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.eventstore.calls;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import io.holdfast.eventstore.AppendBatchInput;
import io.holdfast.eventstore.AppendEventInput;
import io.holdfast.eventstore.AppendToStreams;
import io.holdfast.eventstore.EventStore;
import io.holdfast.eventstore.ExpectedVersion;
import io.holdfast.eventstore.NewEvent;
import io.holdfast.eventstore.StreamInfo;
import io.holdfast.eventstore.StreamMetadata;
import io.holdfast.eventstore.StreamSnapshot;
import io.holdfast.eventstore.UnavailableException;
import io.holdfast.eventstore.UnknownOutcomeException;
import io.holdfast.feed.FeedOffset;
import io.holdfast.internal.entity.CallQueue;
import io.holdfast.internal.entity.EventStoreSettings;
import io.holdfast.internal.entity.Streams;
import io.holdfast.internal.eventstore.StoreBuilder;
import io.holdfast.internal.query.StoredStreams;
import io.holdfast.serialization.JsonEventSerializer;
import io.holdfast.test.Patience;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.junit.jupiter.api.Test;

/** Calls with a time limit, to streams that never answer. */
class TimeLimitTest {
  record Total(int sum) {}

  private static final NewEvent<?> EVENT = NewEvent.of("Told", "a");

  /** Completes when requests are sent. */
  private final CompletableFuture<Void> reachable = new CompletableFuture<>();

  private final Queue<String> sent = new ConcurrentLinkedQueue<>();

  private final EventStore store =
      StoreBuilder.over(EventStoreSettings.of(ConfigFactory.load()), clock -> withoutAnswers())
          .serializer(JsonEventSerializer.of(Total.class))
          .start()
          .withTimeout(Duration.ofMillis(900));

  private Streams withoutAnswers() {
    return (Streams)
        Proxy.newProxyInstance(
            TimeLimitTest.class.getClassLoader(),
            new Class<?>[] {Streams.class, StoredStreams.class},
            (streams, method, arguments) ->
                switch (method.getName()) {
                  case "calls" -> CallQueue.unlimited();
                  case "hasEnded" -> false;
                  case "unfinishedStart" -> Optional.empty();
                  case "stored" -> streams;
                  case "reachable" -> reachable;
                  default -> {
                    sent.add(method.getName());
                    yield new CompletableFuture<>();
                  }
                });
  }

  private static Throwable failure(CompletionStage<?> stage) throws Exception {
    return Patience.get(stage.handle((done, failure) -> failure));
  }

  /** Calls that write, in the order of {@link #WRITES}. */
  private List<CompletionStage<?>> write() {
    return List.of(
        store.append(AppendEventInput.of("s", EVENT)),
        store.appendAll(AppendToStreams.of(AppendBatchInput.of("s", List.of(EVENT)))),
        store.closeStream("s", ExpectedVersion.any()));
  }

  private static final List<String> WRITES = List.of("append", "appendAll", "change");

  @Test
  void leavesTheOutcomeOfARequestUnknownThatWasSent() throws Exception {
    reachable.complete(null);
    for (CompletionStage<?> written : write()) {
      assertThat(failure(written))
          .isInstanceOf(UnknownOutcomeException.class)
          .hasMessageEndingWith("no answer came within 900 ms");
    }
    assertThat(sent).containsExactlyElementsOf(WRITES);
    assertThat(
            failure(store.saveSnapshot(new StreamSnapshot<>("s", "total", 1, 1, 1, new Total(3)))))
        .isInstanceOf(UnknownOutcomeException.class)
        .hasMessage("stream 's' gave no answer within 900 ms");
  }

  @Test
  void neverSendsARequestThatWasNotSentInTime() throws Exception {
    for (CompletionStage<?> written : write()) {
      assertThat(failure(written))
          .isInstanceOf(UnavailableException.class)
          .hasMessageContaining("was not sent");
    }
    reachable.complete(null);
    assertThat(sent).isEmpty();
  }

  @Test
  void saysThatNothingWasRead() throws Exception {
    reachable.complete(null);
    StreamInfo stream = new StreamInfo("s", 1, 1, false, StreamMetadata.none(), 0);
    for (CompletionStage<?> read :
        List.of(
            store.readStream("s"),
            store.readLastEvent("s"),
            store.getStreamInfo("s"),
            store.getStreamVersions(List.of("s", "t")),
            store.readSnapshot(stream, "total", 1),
            store.findOffset(FeedOffset.now()),
            store.ready(),
            // It first asks which events to delete.
            store.deleteStream("s", ExpectedVersion.any()))) {
      assertThat(failure(read))
          .isInstanceOf(UnavailableException.class)
          .hasMessageContaining("within 900 ms");
    }
  }
}
