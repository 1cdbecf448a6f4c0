// SPDX-License-Identifier: Apache-2.0
package io.holdfast.testkit;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;

/**
 * Runs the subscriptions of in-memory stores that were given no actor system. Stores with the same
 * subscription settings share one. It ignores the application's Pekko settings, so it opens no port
 * and joins no cluster. It does not keep the JVM alive. Thread-safe.
 */
final class BackgroundSystems {
  private static final String PEKKO =
      """
      pekko {
        actor.provider = local
        daemonic = on
        jvm-exit-on-fatal-error = off
        fail-mixed-versions = off
        coordinated-shutdown.run-by-jvm-shutdown-hook = off
        log-dead-letters = off
        actor.creation-timeout = 3 minutes
        logger-startup-timeout = 3 minutes
      }
      """;

  private static final Map<Config, ActorSystem<?>> BY_SETTINGS = new ConcurrentHashMap<>();

  private BackgroundSystems() {}

  /** Starts the actor system at the first call. */
  static ActorSystem<?> of(Config config) {
    return BY_SETTINGS.computeIfAbsent(
        config.withOnlyPath("holdfast.subscription"), BackgroundSystems::start);
  }

  private static ActorSystem<?> start(Config settings) {
    // Pekko falls back to each reference.conf, but not to application.conf.
    return ActorSystem.create(
        Behaviors.empty(),
        "holdfast-in-memory",
        ConfigFactory.parseString(PEKKO).withFallback(settings));
  }
}
