// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.cassandra;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.holdfast.internal.cassandra.memory.ReadBudget;
import io.holdfast.internal.cassandra.session.CassandraSettings;
import io.holdfast.internal.pekko.PekkoVersion;
import io.holdfast.internal.settings.KubernetesModule;
import io.holdfast.internal.settings.Section;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.pekko.actor.AbstractExtensionId;
import org.apache.pekko.actor.ClassicActorSystemProvider;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.Extension;
import org.apache.pekko.actor.ExtensionIdProvider;

/** Builds the connection and the storage of each store of an actor system, once. Thread-safe. */
final class CassandraConnections implements Extension {
  /** The section with the read limits, which all stores of an actor system share. */
  private static final String READ_LIMITS = Section.DEFAULT_STORE + ".cassandra";

  private final ExtendedActorSystem system;

  @GuardedBy("this")
  private final Map<String, CassandraStorage> byStore = new HashMap<>();

  /** The budget is shared, because all stores read into the memory of one node. */
  private final ReadBudget reads;

  private CassandraConnections(ExtendedActorSystem system) {
    this.system = system;
    this.reads =
        new ReadBudget(
            READ_LIMITS,
            CassandraSettings.reads(Section.of(system.settings().config(), READ_LIMITS)),
            system.dispatcher());
    system.registerOnTermination(reads::close);
  }

  static CassandraConnections of(ClassicActorSystemProvider system) {
    return Id.INSTANCE.get(system);
  }

  synchronized CassandraStorage storage(String store) {
    CassandraStorage known = byStore.get(store);
    if (known != null) {
      return known;
    }
    PekkoVersion.check();
    KubernetesModule.requireIfEnabled(system.settings().config());
    CassandraSettings settings = CassandraSettings.of(system.settings().config(), store);
    for (CassandraStorage other : byStore.values()) {
      if (other.keyspace().equals(settings.keyspace())) {
        throw new IllegalStateException(
            "%s = %s: this actor system has that keyspace open as the store '%s'; give each store a keyspace of its own"
                .formatted(
                    settings.path("cassandra.keyspace"),
                    settings.keyspace(),
                    other.connection().settings().store()));
      }
    }
    if (!settings.reads().equals(reads.limits())) {
      throw new IllegalArgumentException(
          "%s, max-queued-reads or read-queue-timeout: not as in %s, which bounds the reads of all stores of an actor system together; set them there only"
              .formatted(settings.path("cassandra.max-read-bytes"), READ_LIMITS));
    }
    CassandraStorage opened =
        new CassandraStorage(
            new CassandraConnection(system, settings, reads), system.eventStream());
    byStore.put(store, opened);
    return opened;
  }

  synchronized List<CassandraStorage> all() {
    return List.copyOf(byStore.values());
  }

  private static final class Id extends AbstractExtensionId<CassandraConnections>
      implements ExtensionIdProvider {
    static final Id INSTANCE = new Id();

    @Override
    public CassandraConnections createExtension(ExtendedActorSystem system) {
      return new CassandraConnections(system);
    }

    @Override
    public Id lookup() {
      return this;
    }
  }
}
