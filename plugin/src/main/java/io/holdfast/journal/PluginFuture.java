// SPDX-License-Identifier: Apache-2.0
package io.holdfast.journal;

import io.holdfast.internal.journal.ScalaFutures;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeoutException;
import scala.Function1;
import scala.Option;
import scala.concurrent.CanAwait;
import scala.concurrent.ExecutionContext;
import scala.concurrent.Future;
import scala.concurrent.duration.Duration;
import scala.util.Try;

/**
 * A result of the journal or the snapshot store. It is a Scala future for Pekko 1, and a {@link
 * CompletionStage} for Pekko 2; see {@link Pekko2Plugin}. Thread-safe.
 */
final class PluginFuture<T> extends CompletableFuture<T> implements Future<T> {
  private final Future<T> result;

  private PluginFuture(Future<T> result) {
    this.result = result;
  }

  /** Translates failures as {@link ScalaFutures} does. */
  static <T> PluginFuture<T> of(CompletionStage<? extends T> stage) {
    PluginFuture<T> both = new PluginFuture<>(ScalaFutures.<T>of(stage));
    both.onComplete(
        outcome -> outcome.fold(both::completeExceptionally, both::complete),
        ExecutionContext.parasitic$.MODULE$);
    return both;
  }

  @Override
  public <U> void onComplete(Function1<Try<T>, U> callback, ExecutionContext executor) {
    result.onComplete(callback, executor);
  }

  @Override
  public boolean isCompleted() {
    return result.isCompleted();
  }

  @Override
  public Option<Try<T>> value() {
    return result.value();
  }

  @Override
  public <S> Future<S> transform(Function1<Try<T>, Try<S>> next, ExecutionContext executor) {
    return result.transform(next, executor);
  }

  @Override
  public <S> Future<S> transformWith(Function1<Try<T>, Future<S>> next, ExecutionContext executor) {
    return result.transformWith(next, executor);
  }

  @Override
  public PluginFuture<T> ready(Duration timeout, CanAwait permit)
      throws InterruptedException, TimeoutException {
    result.ready(timeout, permit);
    return this;
  }

  @Override
  public T result(Duration timeout, CanAwait permit) throws InterruptedException, TimeoutException {
    return result.result(timeout, permit);
  }
}
