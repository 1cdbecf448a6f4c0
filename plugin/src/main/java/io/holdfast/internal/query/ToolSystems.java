// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.query;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.holdfast.cassandra.SessionSetup;
import io.holdfast.internal.async.SharedThreads;
import io.holdfast.internal.async.Stages;
import io.holdfast.internal.cassandra.ReadOnlyUse;
import io.holdfast.internal.cassandra.ToolUse;
import io.holdfast.internal.settings.KubernetesModule;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.pekko.Done;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.actor.BootstrapSetup;
import org.apache.pekko.actor.CoordinatedShutdown;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.setup.ActorSystemSetup;
import org.apache.pekko.actor.setup.Setup;

/** Starts actor systems that use a service's Cassandra, but not its cluster or its ports. */
public final class ToolSystems {
  /** The settings of Pekko that concern the whole JVM or its class path. */
  private static final List<String> OF_JVM =
      List.of(
          "pekko.jvm-exit-on-fatal-error",
          "pekko.jvm-shutdown-hooks",
          "pekko.fail-mixed-versions",
          "pekko.serialization");

  private ToolSystems() {}

  public static ActorSystem startReadOnly(Config given) {
    return start(given, List.of(new ReadOnlyUse()));
  }

  /**
   * Starts a system that reads the stores of another one, and ends with it at the latest. It
   * connects on first use.
   */
  public static ActorSystem startReadOnlyBeside(ActorSystem service) {
    Config given = service.settings().config();
    ClassLoader classes = ((ExtendedActorSystem) service).dynamicAccess().classLoader();
    Config config = ConfigFactory.parseMap(Map.of("pekko.daemonic", "on"));
    for (String path : OF_JVM) {
      config = config.withFallback(given.withOnlyPath(path));
    }
    config = config.withFallback(settings(given, ConfigFactory.defaultReference(classes)));
    ActorSystemSetup setup =
        ActorSystemSetup.create(
            BootstrapSetup.create(config).withClassloader(classes), new ReadOnlyUse());
    Optional<SessionSetup> session = service.settings().setup().get(SessionSetup.class);
    ActorSystem reading =
        ActorSystem.create(service.name() + "-read-only", session.map(setup::and).orElse(setup));
    // The application may close a shared session as soon as the service has ended.
    CoordinatedShutdown.get(service)
        .addTask(
            CoordinatedShutdown.PhaseServiceStop(),
            "holdfast-end-read-only-system",
            () -> {
              reading.terminate();
              return Stages.on(SharedThreads.workers(), reading.getWhenTerminated())
                  .thenApply(ended -> Done.getInstance());
            });
    service.getWhenTerminated().thenRunAsync(reading::terminate, SharedThreads.workers());
    return reading;
  }

  public static ActorSystem start(Config given, List<Setup> uses) {
    Config config = settings(given, ConfigFactory.defaultReference());
    ActorSystemSetup setup = ActorSystemSetup.create(BootstrapSetup.create(config), new ToolUse());
    for (Setup use : uses) {
      setup = setup.and(use);
    }
    return ActorSystem.create("holdfast-cli", setup);
  }

  private static Config settings(Config given, Config reference) {
    Config own =
        ConfigFactory.parseMap(
            Map.of(
                "pekko.loglevel",
                "OFF",
                "pekko.stdout-loglevel",
                "OFF",
                "pekko.coordinated-shutdown.run-by-jvm-shutdown-hook",
                "off",
                KubernetesModule.ENABLED,
                "off"));
    // An application's settings of Pekko may name classes that are not here.
    return own.withFallback(given.withoutPath("pekko")).withFallback(reference).resolve();
  }
}
