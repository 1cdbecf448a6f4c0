// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.pekko;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.typesafe.config.ConfigFactory;
import java.net.URLEncoder;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.persistence.Persistence;

/** Finds actors that Pekko starts and does not expose. */
public final class PluginActors {
  private PluginActors() {}

  /** The actor of a journal, which starts if it does not run. */
  public static ActorRef journal(ActorSystem system, String pluginId) {
    return Persistence.get(system).journalFor(pluginId, ConfigFactory.empty());
  }

  /** The path of a shard of Cluster Sharding, below {@code /system}. */
  public static String pathOfShard(String guardian, String entityType, String shard) {
    return guardian + "/" + URLEncoder.encode(entityType, UTF_8) + "/" + shard;
  }

  /** The entity type under which Sharding runs a Sharded Daemon Process. */
  public static String entityTypeOfDaemons(String process) {
    return "sharded-daemon-process-" + process;
  }

  /** The path of an instance of a Sharded Daemon Process, below {@code /system}. */
  public static String pathOfDaemon(String process, int instance) {
    return "sharding/%s/%s/%s"
        .formatted(URLEncoder.encode(entityTypeOfDaemons(process), UTF_8), instance, instance);
  }
}
