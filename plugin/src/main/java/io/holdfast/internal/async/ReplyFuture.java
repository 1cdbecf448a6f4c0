// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.async;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * A future for the application. A callback that blocks on it first hands its thread's {@link
 * WaitingWork} over, because that work may have to complete it. Thread-safe.
 */
public class ReplyFuture<T> extends CompletableFuture<T> {
  public ReplyFuture() {}

  @Override
  public T join() {
    WaitingWork.handOverFor(this);
    return super.join();
  }

  @Override
  public T get() throws InterruptedException, ExecutionException {
    WaitingWork.handOverFor(this);
    return super.get();
  }

  @Override
  public T get(long timeout, TimeUnit unit)
      throws InterruptedException, ExecutionException, TimeoutException {
    WaitingWork.handOverFor(this);
    return super.get(timeout, unit);
  }

  @Override
  public <U> CompletableFuture<U> newIncompleteFuture() {
    return new ReplyFuture<>();
  }
}
