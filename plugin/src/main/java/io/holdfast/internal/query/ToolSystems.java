// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.query;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.holdfast.internal.cassandra.ReadOnlyUse;
import java.util.Map;
import java.util.Optional;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.actor.BootstrapSetup;
import org.apache.pekko.actor.setup.ActorSystemSetup;
import org.apache.pekko.actor.setup.Setup;

/** Starts actor systems that use a service's Cassandra, but not its cluster or its ports. */
public final class ToolSystems {
  private ToolSystems() {}

  public static ActorSystem startReadOnly(Config given) {
    return start(given, Optional.of(new ReadOnlyUse()));
  }

  public static ActorSystem start(Config given, Optional<Setup> use) {
    Config own =
        ConfigFactory.parseMap(
            Map.of(
                "pekko.loglevel",
                "OFF",
                "pekko.stdout-loglevel",
                "OFF",
                "pekko.coordinated-shutdown.run-by-jvm-shutdown-hook",
                "off"));
    // An application's settings of Pekko may name classes that are not here.
    Config config =
        own.withFallback(given.withoutPath("pekko"))
            .withFallback(ConfigFactory.defaultReference())
            .resolve();
    ActorSystemSetup setup = ActorSystemSetup.create(BootstrapSetup.create(config));
    return ActorSystem.create("holdfast-cli", use.map(setup::and).orElse(setup));
  }
}
