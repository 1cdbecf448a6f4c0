// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.subscription.handler;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.eventstore.subscription.FeedEventHandler;
import io.holdfast.internal.subscription.instance.MemoryFeed;
import io.holdfast.internal.subscription.reading.Delivery;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.apache.pekko.Done;
import org.junit.jupiter.api.Test;

/** The handler belongs to the application, and so do its exceptions. */
class EventHandlingTest {
  @SuppressWarnings("OverrideThrowableToString") // Applications do such things.
  private static final class TestException extends RuntimeException {
    private static final long serialVersionUID = 1;

    private final transient Supplier<String> text;

    TestException(Supplier<String> text) {
      this.text = text;
    }

    @Override
    public String toString() {
      return text.get();
    }
  }

  private static TestException unreadable() {
    return new TestException(() -> {
      throw new StackOverflowError();
    });
  }

  private static CompletableFuture<Done> handle(FeedEventHandler handler) {
    return EventHandling.oneByOne(handler)
        .handle(HandlerCalls.Turn.NONE, List.of(((Delivery.Given) MemoryFeed.event(1)).event()))
        .thenApply(done -> Done.getInstance())
        .toCompletableFuture();
  }

  private static String error(FeedEventHandler handler) {
    // Like the instance, through a further stage, which wraps the failure.
    CompletableFuture<String> error =
        handle(handler)
            .thenApply(done -> "no failure")
            .exceptionally(failure -> String.valueOf(failure.getCause()));
    assertThat(error).isDone();
    return error.join();
  }

  @Test
  void completesWithAnyValue() {
    assertThat(handle(event -> CompletableFuture.completedFuture("x"))).isCompleted();
    assertThat(handle(event -> CompletableFuture.completedFuture(null))).isCompleted();
  }

  @Test
  @SuppressWarnings("NullAway") // Applications return null.
  void completesWhateverTheFailureSays() {
    assertThat(
            error(event -> {
              throw unreadable();
            }))
        .contains(TestException.class.getName(), "StackOverflowError");
    assertThat(error(event -> CompletableFuture.failedFuture(unreadable())))
        .contains(TestException.class.getName(), "StackOverflowError");
    assertThat(error(event -> CompletableFuture.failedFuture(new TestException(() -> null))))
        .isEqualTo("null");
    assertThat(error(event -> CompletableFuture.failedFuture(new IllegalStateException("no"))))
        .isEqualTo("java.lang.IllegalStateException: no");
    assertThat(error(event -> null)).contains("returned null");
  }

  @Test
  void completesWhenAStageFailsLater() {
    CompletableFuture<Void> call = new CompletableFuture<>();
    CompletableFuture<Done> handled = handle(event -> call);
    CompletableFuture<Done> following = handled.thenApply(done -> done);
    assertThat(handled).isNotDone();
    call.completeExceptionally(unreadable());
    assertThat(following).isCompletedExceptionally();
  }
}
