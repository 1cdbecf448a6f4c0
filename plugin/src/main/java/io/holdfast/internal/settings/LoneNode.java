// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.settings;

import static java.util.concurrent.CompletableFuture.completedFuture;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigValueFactory;
import java.util.regex.Pattern;
import org.apache.pekko.Done;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.actor.CoordinatedShutdown;
import org.apache.pekko.actor.PoisonPill;

/** Keeps a node that forms a cluster of its own from logging about that cluster. */
public final class LoneNode {
  /** The settings with which an application chooses Pekko's lines, or where they go. */
  private static final Pattern LOGGING =
      Pattern.compile(
          "loglevel|loggers|logging-filter|use-slf4j|(cluster|remote)\\.(.*\\.)?log-.*");

  private LoneNode() {}

  /** Sets the {@link LoneNodeLogFilter}, unless the application configures Pekko's logging. */
  public static Config withLogFilter(Config resolved) {
    boolean isConfigured =
        resolved.getConfig("pekko").entrySet().stream()
            .filter(setting -> LOGGING.matcher(setting.getKey()).matches())
            .anyMatch(setting -> ApplicationSettings.isChosen(setting.getValue()));
    var filter = ConfigValueFactory.fromAnyRef(LoneNodeLogFilter.class.getName());
    return isConfigured ? resolved : resolved.withValue("pekko.logging-filter", filter);
  }

  /**
   * Applies {@code log-dead-letters-during-shutdown = off} before the cluster's actors end. Pekko
   * itself stops its listener only in the last phase.
   */
  public static void stopQuietly(ActorSystem system) {
    if (system.settings().LogDeadLettersDuringShutdown()) {
      return;
    }
    CoordinatedShutdown.get(system)
        .addTask(
            CoordinatedShutdown.PhaseClusterLeave(),
            "stop-logging-dead-letters",
            () -> {
              system
                  .actorSelection("/system/deadLetterListener")
                  .tell(PoisonPill.getInstance(), ActorRef.noSender());
              return completedFuture(Done.getInstance());
            });
  }
}
