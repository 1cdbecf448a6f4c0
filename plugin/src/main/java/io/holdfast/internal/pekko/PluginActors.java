// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.pekko;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.typesafe.config.ConfigFactory;
import java.net.URLEncoder;
import java.util.Optional;
import java.util.function.Consumer;
import org.apache.pekko.actor.ActorCell;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.ActorRefWithCell;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.cluster.sharding.typed.internal.EntityRefImpl;
import org.apache.pekko.cluster.sharding.typed.internal.EntityTypeKeyImpl;
import org.apache.pekko.cluster.sharding.typed.javadsl.EntityRef;
import org.apache.pekko.cluster.sharding.typed.javadsl.EntityTypeKey;
import org.apache.pekko.persistence.Persistence;
import org.apache.pekko.persistence.journal.EventAdapters;
import scala.runtime.BoxedUnit;

/** Finds actors that Pekko starts and does not expose. */
public final class PluginActors {
  private PluginActors() {}

  /** The actor of a journal, which starts if it does not run. */
  public static ActorRef journal(ActorSystem system, String pluginId) {
    return Persistence.get(system).journalFor(pluginId, ConfigFactory.empty());
  }

  /**
   * The event adapters of a journal. If only a configuration that was given at run time has its
   * section, they are unknown until the journal has started.
   */
  public static Optional<EventAdapters> adapters(ActorSystem system, String pluginId) {
    Persistence persistence = Persistence.get(system);
    if (pluginId.isEmpty() || system.settings().config().hasPath(pluginId)) {
      return Optional.of(persistence.adaptersFor(pluginId));
    }
    // Pekko demands a section, but keeps the first one that it was given, even this empty one.
    return ((ActorRefWithCell) ((ExtendedActorSystem) system).systemGuardian())
            .children()
            .exists(plugin -> plugin.path().name().equals(pluginId))
        ? Optional.of(persistence.adaptersFor(pluginId, ConfigFactory.empty().atPath(pluginId)))
        : Optional.empty();
  }

  /**
   * A reference that runs an action on the sender's thread. It ends with its owner, which must be a
   * local child of another actor.
   */
  public static ActorRef callback(ActorRef owner, Consumer<Object> action) {
    return ((ActorCell) ((ActorRefWithCell) owner).underlying())
        .addFunctionRef(
            (sender, message) -> {
              action.accept(message);
              return BoxedUnit.UNIT;
            },
            "holdfast");
  }

  /** Refers to a sharded entity through an actor that takes the place of its shard region. */
  public static <M> EntityRef<M> entityRefVia(ActorRef region, EntityTypeKey<M> type, String id) {
    return new EntityRefImpl<>(region, id, (EntityTypeKeyImpl<M>) type, scala.Option.empty());
  }

  /** The path of a shard of Cluster Sharding, below {@code /system}. */
  public static String pathOfShard(String guardian, String entityType, String shard) {
    return guardian + "/" + URLEncoder.encode(entityType, UTF_8) + "/" + shard;
  }
}
