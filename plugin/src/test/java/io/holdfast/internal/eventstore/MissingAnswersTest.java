// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.eventstore;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import io.holdfast.eventstore.AppendEventInput;
import io.holdfast.eventstore.DamagedDataException;
import io.holdfast.eventstore.EventStore;
import io.holdfast.eventstore.NewEvent;
import io.holdfast.eventstore.UnavailableException;
import io.holdfast.eventstore.UnknownOutcomeException;
import io.holdfast.eventstore.protocol.StreamReply;
import io.holdfast.internal.entity.CallQueue;
import io.holdfast.internal.entity.EventStoreSettings;
import io.holdfast.internal.entity.Streams;
import io.holdfast.internal.query.StoredStreams;
import java.lang.reflect.Proxy;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.Test;

/** Streams whose answers do not come. */
class MissingAnswersTest {
  private final EventStore store =
      StoreBuilder.over(EventStoreSettings.of(ConfigFactory.load()), clock -> withoutAnswers())
          .start();

  /** Fails as stages do that depend on one that has failed. */
  private static Streams withoutAnswers() {
    return (Streams)
        Proxy.newProxyInstance(
            MissingAnswersTest.class.getClassLoader(),
            new Class<?>[] {Streams.class, StoredStreams.class},
            (streams, method, arguments) ->
                switch (method.getName()) {
                  case "calls" -> CallQueue.unlimited();
                  case "hasEnded" -> true;
                  case "stored" -> streams;
                  default ->
                      CompletableFuture.failedFuture(new TimeoutException("of Pekko"))
                          .thenApply(answer -> answer);
                });
  }

  private static Throwable failure(CompletionStage<?> stage) {
    return stage.handle((done, failure) -> failure).toCompletableFuture().join();
  }

  @Test
  void areNotAskedForAgainAfterAReplyAboutDamage() {
    // As every release reads it from the network.
    StreamReply.ToAppend damage = new StreamReply.Unavailable("stored data is damaged: event 3");
    Queue<StreamReply.ToAppend> replies =
        new ArrayDeque<>(List.of(new StreamReply.Unknown("the node stopped"), damage));
    Streams streams =
        (Streams)
            Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {Streams.class},
                (proxy, method, arguments) ->
                    switch (method.getName()) {
                      case "calls" -> CallQueue.unlimited();
                      case "hasEnded" -> replies.isEmpty();
                      case "append" -> CompletableFuture.completedFuture(replies.remove());
                      default -> CompletableFuture.completedFuture(null);
                    });
    EventStore damaged =
        StoreBuilder.over(EventStoreSettings.of(ConfigFactory.load()), clock -> streams).start();

    assertThat(failure(damaged.append(AppendEventInput.of("s", NewEvent.of("Told", "a")))))
        .isInstanceOf(UnknownOutcomeException.class)
        .cause()
        .isInstanceOf(DamagedDataException.class)
        .hasMessage("event 3");
  }

  @Test
  void areSaidToBeMissing() {
    assertThat(failure(store.getStreamVersion("s")))
        .isInstanceOf(UnavailableException.class)
        .hasMessage("stream 's' gave no answer in time");
    assertThat(failure(store.append(AppendEventInput.of("s", NewEvent.of("Told", "a")))))
        .isInstanceOf(UnknownOutcomeException.class)
        .hasMessageEndingWith("stream 's' gave no answer in time");
  }
}
