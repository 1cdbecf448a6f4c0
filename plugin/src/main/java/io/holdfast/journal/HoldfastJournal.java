// SPDX-License-Identifier: Apache-2.0
package io.holdfast.journal;

import static java.util.Objects.requireNonNull;

import com.typesafe.config.Config;
import io.holdfast.internal.async.Clocks;
import io.holdfast.internal.cassandra.CassandraStorage;
import io.holdfast.internal.cassandra.UnsettledStream;
import io.holdfast.internal.journal.DowningCheck;
import io.holdfast.internal.journal.JournalParts;
import io.holdfast.internal.journal.JournalSetup;
import io.holdfast.internal.journal.Maintenance;
import io.holdfast.internal.journal.MisconfiguredPlugin;
import io.holdfast.internal.journal.OwnerRequest;
import io.holdfast.internal.journal.PartsRequest;
import io.holdfast.internal.journal.StateWrite;
import io.holdfast.internal.pekko.MessageCases;
import io.holdfast.internal.pekko.PekkoVersion;
import io.holdfast.internal.pekko.ReplayFilters;
import io.holdfast.internal.pekko.ReplayRequest;
import io.holdfast.internal.pekko.WriteRequest;
import io.holdfast.internal.settings.Section;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.actor.Cancellable;
import org.apache.pekko.actor.NoSerializationVerificationNeeded;
import org.apache.pekko.persistence.AtomicWrite;
import org.apache.pekko.persistence.PersistentRepr;
import org.apache.pekko.persistence.journal.japi.AsyncWriteJournal;
import org.jspecify.annotations.Nullable;
import scala.PartialFunction;
import scala.jdk.javaapi.CollectionConverters;
import scala.runtime.BoxedUnit;

/**
 * The Pekko Persistence journal plugin {@code holdfast.journal}. It stores the events of persistent
 * actors and of the event store's streams in Cassandra. Public because Pekko creates it by name;
 * configure it, do not call it.
 *
 * <p>This class is only the actor: it speaks Pekko's protocol, and delegates the work to its {@link
 * JournalParts}. Requests of different actors run concurrently. Those of one persistence id run in
 * order, so a restarted actor's recovery waits for the writes of its previous incarnation.
 */
public sealed class HoldfastJournal extends AsyncWriteJournal implements Pekko2Plugin.Journal
    permits HoldfastJournal.WithOtherStorage {
  /** Lets tests and benchmarks in this package replace {@link #storage}. */
  abstract static non-sealed class WithOtherStorage extends HoldfastJournal {
    WithOtherStorage(Config config, String path) {
      super(config, path);
    }
  }

  private enum Maintain implements NoSerializationVerificationNeeded {
    INSTANCE
  }

  /** Set instead of {@code parts} if the settings are invalid. It then fails every request. */
  private final @Nullable MisconfiguredPlugin refusal;

  private final @Nullable JournalParts parts;
  private final ReplayFilters filters;
  private Cancellable maintenanceTimer = Cancellable.alreadyCancelled();

  /**
   * @param config the journal's section of the configuration
   * @param path the path of that section
   */
  public HoldfastJournal(Config config, String path) {
    JournalParts built = null;
    MisconfiguredPlugin refused = null;
    try {
      built = build(config, path);
    } catch (RuntimeException wrong) {
      refused = new MisconfiguredPlugin(path, wrong);
    }
    this.filters = new ReplayFilters(config);
    this.parts = built;
    this.refusal = refused;
  }

  private JournalParts build(Config config, String path) {
    PekkoVersion.check();
    ActorSystem system = context().system();
    String store = Section.storeAround(system.settings().config(), path, config);
    InstantSource clock =
        system
            .settings()
            .setup()
            .get(JournalSetup.class)
            .map(JournalSetup::clock)
            .orElse(InstantSource.system());
    Section journal = Section.ofPlugin(system.settings().config(), store, "journal", config, path);
    return JournalParts.of(context(), storage(system, store), store, journal, Clocks.of(clock));
  }

  CassandraStorage storage(ActorSystem system, String store) {
    return CassandraStorage.of(system, store);
  }

  private JournalParts parts() {
    return requireNonNull(parts, "the refusal answers all requests");
  }

  @Override
  public void preStart() throws Exception {
    super.preStart();
    if (refusal != null) {
      return;
    }
    parts().maintenance().start();
    DowningCheck.warnIfMissing(context().system());
    context().system().eventStream().subscribe(self(), UnsettledStream.class);
    maintenanceTimer =
        context()
            .system()
            .scheduler()
            .scheduleWithFixedDelay(
                Maintenance.INTERVAL,
                Maintenance.INTERVAL,
                self(),
                Maintain.INSTANCE,
                context().dispatcher(),
                self());
  }

  /**
   * Also called before a restart, when another instance replaces this one. The requests in progress
   * are still answered.
   */
  @Override
  public void postStop() throws Exception {
    if (refusal == null) {
      maintenanceTimer.cancel();
      parts().maintenance().stop();
    }
    super.postStop();
  }

  /**
   * Handles the messages that are not part of Pekko's protocol. In this order, they are: a request
   * of a stream's actor, a write of a durable state, a request for the journal's components, a
   * reader's report of an unfinished takeover, and the timer for periodic work.
   */
  @Override
  public PartialFunction<Object, BoxedUnit> receivePluginInternal() {
    return new MessageCases()
        .match(OwnerRequest.class, request -> parts().ownerRequests().execute(request))
        .match(StateWrite.class, write -> write.run(parts().writer()))
        .match(PartsRequest.class, request -> request.result().complete(parts()))
        .match(UnsettledStream.class, stream -> parts().maintenance().cutOffClaims().add(stream))
        .matchEquals(Maintain.INSTANCE, ignored -> parts().maintenance().run())
        .build()
        .onMessage();
  }

  /** Only for callers of the plugin's SPI. {@link #aroundReceive} takes the writes of actors. */
  @Override
  public PluginFuture<Iterable<Optional<Exception>>> doAsyncWriteMessages(
      Iterable<AtomicWrite> messages) {
    List<AtomicWrite> all = new ArrayList<>();
    messages.forEach(all::add);
    return PluginFuture.of(parts().writes().write(all));
  }

  /**
   * Intercepts writes and replays before Pekko's base class sees them. Its handling would cost a
   * timer and a thread switch per write, and it can neither throttle nor cancel a replay.
   */
  @Override
  public void aroundReceive(PartialFunction<Object, BoxedUnit> receive, Object message) {
    if (refusal != null) {
      refusal.answer(message, sender(), self());
      return;
    }
    WriteRequest write = WriteRequest.of(message, self());
    if (write != null) {
      parts().writes().execute(write, () -> write.adapted(this::preparePersistentBatch));
      return;
    }
    if (ReplayRequest.offersBatches(message)) {
      return; // Pekko 2 offers a replay in batches. This journal paces its replays itself.
    }
    ReplayRequest replay = ReplayRequest.of(message, context().system());
    if (replay != null) {
      filters.apply(replay, context());
      parts().recoveries().execute(replay, this::adapted);
      return;
    }
    super.aroundReceive(receive, message);
  }

  private List<PersistentRepr> adapted(PersistentRepr stored) {
    return CollectionConverters.asJava(adaptFromJournal(stored));
  }

  /**
   * Only for callers of the plugin's SPI. {@link #aroundReceive} takes the recoveries of actors.
   */
  @Override
  public PluginFuture<Long> doAsyncReadHighestSequenceNr(
      String persistenceId, long fromSequenceNr) {
    return PluginFuture.of(parts().recoveries().recover(persistenceId, fromSequenceNr));
  }

  @Override
  public PluginFuture<Void> doAsyncReplayMessages(
      String persistenceId,
      long fromSequenceNr,
      long toSequenceNr,
      long max,
      Consumer<PersistentRepr> replay) {
    return PluginFuture.of(
        parts().recoveries().replay(persistenceId, fromSequenceNr, toSequenceNr, max, replay));
  }

  @Override
  public PluginFuture<Void> doAsyncDeleteMessagesTo(String persistenceId, long toSequenceNr) {
    return PluginFuture.of(parts().writes().deleteTo(persistenceId, toSequenceNr));
  }
}
