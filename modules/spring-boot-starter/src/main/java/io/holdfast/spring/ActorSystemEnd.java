// SPDX-License-Identifier: Apache-2.0
package io.holdfast.spring;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.apache.pekko.actor.typed.ActorSystem;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.DisposableBean;
import scala.concurrent.Await;
import scala.concurrent.duration.Duration;

/**
 * Ends the actor system of an application that never starts, whose process its threads would keep
 * alive. Spring cannot do that by itself, because an actor system of Pekko 1.2 has no {@code
 * close}.
 */
final class ActorSystemEnd implements DisposableBean {
  private volatile @Nullable ActorSystem<?> system;

  void register(ActorSystem<?> system) {
    this.system = system;
  }

  @Override
  public void destroy() throws InterruptedException, TimeoutException {
    ActorSystem<?> ending = system;
    if (ending != null) {
      ending.terminate();
      Await.ready(ending.whenTerminated(), Duration.create(1, TimeUnit.MINUTES));
    }
  }
}
