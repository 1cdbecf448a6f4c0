// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal;

import static java.util.Objects.requireNonNull;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The stage of a call to one stream, which knows when a callback waits for its own stream.
 *
 * <p>A stream's replies are delivered in order, each after the callbacks of the one before. So a
 * callback must not call that stream and wait for the reply. The check depends on neither threads
 * nor timing, so a test in memory finds the mistake, too. Thread-safe.
 */
public final class StreamStage<T> extends ReplyFuture<T> {
  /** A call, and the callback of the same stream in which it has begun, if any. */
  private record Call(Object store, String streamId, @Nullable Object begunIn) {}

  /** A running callback of a reply. The token identifies it without retaining earlier calls. */
  private record Callback(Call call, Object token) {}

  private static final ThreadLocal<@Nullable Callback> RUNNING = new ThreadLocal<>();

  private final Call call;

  /** Whether the stream's reply completes it directly. Set before the stage is handed out. */
  private boolean isReply;

  private StreamStage(Call call) {
    this.call = call;
  }

  /** For a call that has just begun on this thread, and ends with its stream's reply. */
  public static <T> CompletionStage<T> ofReply(
      Object store, String streamId, CompletionStage<T> result) {
    StreamStage<T> stage = ofRead(store, streamId, result);
    stage.isReply = true;
    return stage;
  }

  /** For a call that has just begun on this thread, and reads storage after its stream's reply. */
  public static <T> StreamStage<T> ofRead(
      Object store, String streamId, CompletionStage<T> result) {
    Callback running = RUNNING.get();
    Object begunIn =
        running != null
                && running.call().store().equals(store)
                && running.call().streamId().equals(streamId)
            ? running.token()
            : null;
    StreamStage<T> stage = new StreamStage<>(new Call(store, streamId, begunIn));
    result.whenComplete((value, failure) -> Stages.complete(stage, value, failure));
    return stage;
  }

  /** A future that a callback of the stage will complete. It belongs to the same call. */
  static <T> CompletableFuture<T> after(CompletionStage<?> stage) {
    return stage instanceof StreamStage<?> own
        ? own.inSameReply(own.newIncompleteFuture())
        : new ReplyFuture<>();
  }

  /** Throws if this thread must not wait for the stage. */
  public static void checkWait(CompletionStage<?> stage) {
    Callback running = RUNNING.get();
    if (running != null
        && stage instanceof StreamStage<?> own
        && running.token().equals(own.call.begunIn())) {
      throw new IllegalStateException(
          "await was called in a callback of stream '%s', for another call to that stream, whose reply comes only after the callback. Return the call's stage from thenCompose, or await both calls outside of callbacks. Neither call is cancelled, so an append may be stored"
              .formatted(own.call.streamId()));
    }
  }

  /**
   * Completes other stages, whose callbacks do not count as part of the running one. In memory they
   * would not, because these stages are complete before they get a callback.
   */
  static void apart(Runnable completion) {
    runAs(null, completion);
  }

  private @Nullable Callback newCallback() {
    return isReply ? new Callback(call, new Object()) : null;
  }

  private <R> R call(Supplier<R> callback) {
    return callAs(newCallback(), callback);
  }

  private static <R> R callAs(@Nullable Callback running, Supplier<R> callback) {
    Callback outer = RUNNING.get();
    RUNNING.set(running);
    try {
      return callback.get();
    } finally {
      RUNNING.set(outer);
    }
  }

  private void run(Runnable callback) {
    runAs(newCallback(), callback);
  }

  private static void runAs(@Nullable Callback running, Runnable callback) {
    var unused =
        callAs(
            running,
            () -> {
              callback.run();
              return true;
            });
  }

  private <U> CompletableFuture<U> inSameReply(CompletableFuture<U> dependent) {
    ((StreamStage<U>) dependent).isReply = isReply;
    return dependent;
  }

  @Override
  public <U> CompletableFuture<U> newIncompleteFuture() {
    return new StreamStage<>(call);
  }

  @Override
  public <U> CompletableFuture<U> thenApply(Function<? super T, ? extends U> callback) {
    requireNonNull(callback);
    return inSameReply(super.thenApply(value -> call(() -> callback.apply(value))));
  }

  @Override
  public CompletableFuture<Void> thenAccept(Consumer<? super T> callback) {
    requireNonNull(callback);
    return inSameReply(super.thenAccept(value -> run(() -> callback.accept(value))));
  }

  @Override
  public CompletableFuture<Void> thenRun(Runnable callback) {
    requireNonNull(callback);
    return inSameReply(super.thenRun(() -> run(callback)));
  }

  @Override
  public <U> CompletableFuture<U> handle(BiFunction<? super T, Throwable, ? extends U> callback) {
    requireNonNull(callback);
    return inSameReply(super.handle((value, error) -> call(() -> callback.apply(value, error))));
  }

  @Override
  public CompletableFuture<T> whenComplete(BiConsumer<? super T, ? super Throwable> callback) {
    requireNonNull(callback);
    return inSameReply(
        super.whenComplete((value, error) -> run(() -> callback.accept(value, error))));
  }

  @Override
  public CompletableFuture<T> exceptionally(Function<Throwable, ? extends T> callback) {
    requireNonNull(callback);
    return inSameReply(super.exceptionally(error -> call(() -> callback.apply(error))));
  }

  @Override
  public <U> CompletableFuture<U> thenCompose(
      Function<? super T, ? extends CompletionStage<U>> callback) {
    requireNonNull(callback);
    return super.thenCompose(value -> call(() -> callback.apply(value)));
  }

  @Override
  public CompletableFuture<T> exceptionallyCompose(
      Function<Throwable, ? extends CompletionStage<T>> callback) {
    requireNonNull(callback);
    return super.exceptionallyCompose(error -> call(() -> callback.apply(error)));
  }
}
