// SPDX-License-Identifier: Apache-2.0
package io.holdfast.chaos.app;

import com.datastax.oss.driver.api.core.CqlSession;
import com.typesafe.config.Config;
import java.time.Duration;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.pattern.Patterns;
import org.apache.pekko.stream.connectors.cassandra.DefaultSessionProvider;
import scala.concurrent.ExecutionContext;
import scala.concurrent.Future;
import scala.jdk.javaapi.FutureConverters;

/**
 * Opens the session for the projection's offsets, and tries until it succeeds. Pekko asks only once
 * and keeps a failure. The driver's {@code reconnect-on-init} is not enough: it retries the first
 * connection, but not the queries that follow it.
 */
public final class RetryingSessionProvider extends DefaultSessionProvider {
  private final ActorSystem system;

  /** Called by Pekko, which finds the class in the setting {@code session-provider}. */
  public RetryingSessionProvider(ActorSystem system, Config config) {
    super(system, config);
    this.system = system;
  }

  @Override
  public Future<CqlSession> connect(ExecutionContext executor) {
    return FutureConverters.asScala(
        Patterns.retry(() -> attempt(executor), Integer.MAX_VALUE, Duration.ofSeconds(1), system));
  }

  private CompletionStage<CqlSession> attempt(ExecutionContext executor) {
    return FutureConverters.asJava(super.connect(executor))
        .whenComplete((session, failure) -> {
          if (failure != null) {
            system.log().warning("No session for offsets yet: {}", failure);
          }
        });
  }
}
