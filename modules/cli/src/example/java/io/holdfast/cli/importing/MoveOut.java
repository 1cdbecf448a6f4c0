// SPDX-License-Identifier: Apache-2.0
package io.holdfast.cli.importing;

import static java.util.concurrent.TimeUnit.SECONDS;
import static scala.jdk.javaapi.CollectionConverters.asScala;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.holdfast.eventstore.ActorEvents;
import io.holdfast.eventstore.EventStore;
import io.holdfast.eventstore.ReadStreamOptions;
import io.holdfast.query.HoldfastReadJournal;
import io.holdfast.serialization.RecordedEvent;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.function.Consumer;
import org.apache.pekko.actor.AbstractActor;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.actor.Props;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.persistence.AtomicWrite;
import org.apache.pekko.persistence.DeleteMessagesSuccess;
import org.apache.pekko.persistence.JournalProtocol;
import org.apache.pekko.persistence.Persistence;
import org.apache.pekko.persistence.PersistentEnvelope;
import org.apache.pekko.persistence.PersistentRepr;
import org.apache.pekko.persistence.SaveSnapshotSuccess;
import org.apache.pekko.persistence.SnapshotProtocol;
import org.apache.pekko.persistence.SnapshotSelectionCriteria;
import org.apache.pekko.persistence.journal.Tagged;
import org.apache.pekko.persistence.query.PersistenceQuery;
import org.apache.pekko.stream.javadsl.Sink;
import org.apache.pekko.stream.javadsl.Source;

/**
 * Copies persistent actors from Holdfast to the default journal and snapshot store of the
 * configuration. Users run this one file with their application's class path, as {@code
 * docs/guide/moving-out.md} describes, so it must not use other test classes.
 *
 * <p>Pekko has no public call that writes an event with a given sequence number. This program
 * therefore sends the plugins the private messages that a persistent actor sends. It reads Holdfast
 * in the same way, because only a replay has the manifests of event adapters. A replay takes the id
 * over, so the application must be stopped.
 *
 * <p>The target's highest sequence number is the only record of progress. Each step can be
 * repeated.
 */
public final class MoveOut {
  private static final String JOURNAL = "holdfast.journal";
  private static final String SNAPSHOTS = "holdfast.snapshot-store";

  /** Events in one write. Lower it if the target refuses the size of a write. */
  private static final int BATCH = 100;

  private static final int PARALLEL_IDS = 8;
  private static final long TIMEOUT_SECONDS = 300;

  private final ActorSystem system;
  private final HoldfastReadJournal queries;
  private final EventStore actorEvents;
  private final ActorRef source;
  private final ActorRef sourceSnapshots;
  private final ActorRef target;
  private final ActorRef targetSnapshots;
  private final Set<String> failed = new ConcurrentSkipListSet<>();

  private MoveOut(ActorSystem system) {
    this.system = system;
    queries =
        PersistenceQuery.get(system)
            .getReadJournalFor(HoldfastReadJournal.class, HoldfastReadJournal.IDENTIFIER);
    actorEvents = ActorEvents.of(Adapter.toTyped(system)).store();
    Persistence plugins = Persistence.get(system);
    source = plugins.journalFor(JOURNAL, ConfigFactory.empty());
    sourceSnapshots = plugins.snapshotStoreFor(SNAPSHOTS, ConfigFactory.empty());
    target = plugins.journalFor("", ConfigFactory.empty());
    targetSnapshots = plugins.snapshotStoreFor("", ConfigFactory.empty());
  }

  /** Copies these persistence ids, or all if there are none. */
  public static void main(String[] ids) {
    Set<String> failed = run(ConfigFactory.load(), List.of(ids));
    System.out.println("Failed ids: " + failed.size());
    System.exit(failed.isEmpty() ? 0 : 1);
  }

  /** Returns the ids whose copy has failed. */
  static Set<String> run(Config application, List<String> ids) {
    ActorSystem system = ActorSystem.create("move-out", forCopying(application));
    ExecutorService threads = Executors.newFixedThreadPool(PARALLEL_IDS);
    try {
      MoveOut move = new MoveOut(system);
      (ids.isEmpty() ? move.queries.currentPersistenceIds() : Source.from(Set.copyOf(ids)))
          .mapAsyncUnordered(
              PARALLEL_IDS,
              id -> CompletableFuture.supplyAsync(() -> id + ": " + move.copy(id), threads))
          .runForeach(System.out::println, system)
          .toCompletableFuture()
          .join();
      return move.failed;
    } finally {
      threads.shutdownNow();
      system.terminate();
      system.getWhenTerminated().toCompletableFuture().join();
    }
  }

  /** Joins no cluster, and turns event adapters off, so that events keep their stored form. */
  private static Config forCopying(Config application) {
    String journal = application.getString("pekko.persistence.journal.plugin");
    String snapshots = application.getString("pekko.persistence.snapshot-store.plugin");
    if (journal.equals(JOURNAL) || snapshots.equals(SNAPSHOTS)) {
      throw new IllegalArgumentException(
          "The target is %s and %s. Set journal.plugin and snapshot-store.plugin in pekko.persistence to the new plugins."
              .formatted(journal, snapshots));
    }
    return ConfigFactory.parseString(
            """
            pekko.actor { provider = local, typed.extensions = [] }
            pekko.extensions = []
            holdfast.cassandra.schema.create = off
            """)
        .withFallback(application)
        .withValue(JOURNAL + ".event-adapter-bindings", ConfigFactory.empty().root())
        .withValue(journal + ".event-adapter-bindings", ConfigFactory.empty().root());
  }

  private String copy(String id) {
    try (Copy copy = new Copy(id)) {
      return copy.run();
    } catch (Exception e) {
      failed.add(id);
      return "FAILED, " + e;
    }
  }

  private static <T> T get(CompletionStage<T> stage) throws Exception {
    return stage.toCompletableFuture().get(TIMEOUT_SECONDS, SECONDS);
  }

  /** The copy of one id. The plugins see its inbox as the persistent actor. */
  private final class Copy implements AutoCloseable {
    private final String id;
    private final BlockingQueue<Object> replies = new LinkedBlockingQueue<>();
    private final ActorRef inbox =
        system.actorOf(Props.create(Inbox.class, () -> new Inbox(replies)));

    Copy(String id) {
      this.id = id;
    }

    String run() throws Exception {
      var first =
          get(
              queries
                  .currentEventsByPersistenceId(id, 1, Long.MAX_VALUE)
                  .runWith(Sink.headOption(), system));
      if (first.isPresent() && first.get().event() instanceof RecordedEvent) {
        return "skipped, a stream of the event store";
      }
      long last = get(queries.currentLastSequenceNumberByPersistenceId(id)).orElse(0L);
      long deletedTo = first.map(event -> event.sequenceNr() - 1).orElse(last);
      if (highestInTarget() > last) {
        throw new IllegalStateException(
            "the target has events after " + last + "; use empty tables");
      }
      if (deletedTo > 0) {
        copyDeletion(deletedTo);
      }
      Fingerprint expected = copyEvents(deletedTo + 1, last);
      Fingerprint found = new Fingerprint();
      long highest = replay(target, 1, Long.MAX_VALUE, found);
      if (highest != last || found.count != expected.count || found.hash != expected.hash) {
        throw new IllegalStateException(
            "the target replays other events (%s up to %s) than Holdfast (%s up to %s)"
                .formatted(found.count, highest, expected.count, last));
      }
      return "%s events up to %s, %s".formatted(found.count, last, copySnapshot());
    }

    /** Makes the target continue after the deleted events, by deleting placeholders. */
    private void copyDeletion(long to) throws InterruptedException {
      if (highestInTarget() == 0) {
        writePlaceholder(1); // The Cassandra plugin lists an id only if it has seen event 1.
      }
      delete(to);
      if (highestInTarget() < to) {
        writePlaceholder(to); // The JDBC plugin remembers a deletion only in a deleted row.
        delete(to);
      }
    }

    private Fingerprint copyEvents(long first, long last) throws Exception {
      // With a whole replay, the Cassandra plugin finds its place in the views of tags again.
      long copiedTo = replay(target, 1, Long.MAX_VALUE, event -> {});
      Fingerprint all = new Fingerprint();
      for (long from = first; from <= last; from += BATCH) {
        List<PersistentRepr> batch = new ArrayList<>();
        long to = Math.min(last, from + BATCH - 1);
        replay(source, from, to, all.andThen(batch::add));
        batch.removeIf(event -> event.sequenceNr() <= copiedTo);
        if (!batch.isEmpty()) {
          write(withTags(batch, ReadStreamOptions.all().fromVersion(from).toVersion(to)));
        }
      }
      return all;
    }

    /** Neither a replay nor Pekko's queries have the tags. */
    private List<PersistentRepr> withTags(List<PersistentRepr> batch, ReadStreamOptions range)
        throws Exception {
      Map<Long, Set<String>> tags = new HashMap<>();
      get(
          actorEvents
              .streamEvents(id, range)
              .runForeach(event -> tags.put(event.version(), event.tags()), system));
      List<PersistentRepr> tagged = new ArrayList<>();
      for (PersistentRepr event : batch) {
        Set<String> own = tags.get(event.sequenceNr());
        tagged.add(own.isEmpty() ? event : event.withPayload(new Tagged(event.payload(), own)));
      }
      return tagged;
    }

    private String copySnapshot() throws InterruptedException {
      sourceSnapshots.tell(
          new SnapshotProtocol.LoadSnapshot(id, SnapshotSelectionCriteria.latest(), Long.MAX_VALUE),
          inbox);
      var latest = as(SnapshotProtocol.LoadSnapshotResult.class, reply()).snapshot();
      if (latest.isEmpty()) {
        return "no snapshot";
      }
      targetSnapshots.tell(
          new SnapshotProtocol.SaveSnapshot(latest.get().metadata(), latest.get().snapshot()),
          inbox);
      return "snapshot at " + as(SaveSnapshotSuccess.class, reply()).metadata().sequenceNr();
    }

    private long highestInTarget() throws InterruptedException {
      return replay(target, 1, 0, event -> {});
    }

    /** Returns the journal's highest sequence number. */
    private long replay(ActorRef journal, long from, long to, Consumer<PersistentRepr> each)
        throws InterruptedException {
      journal.tell(new JournalProtocol.ReplayMessages(from, to, Long.MAX_VALUE, id, inbox), inbox);
      Object reply = reply();
      while (reply instanceof JournalProtocol.ReplayedMessage event) {
        each.accept(event.persistent());
        reply = reply();
      }
      return as(JournalProtocol.RecoverySuccess.class, reply).highestSequenceNr();
    }

    private void writePlaceholder(long sequenceNr) throws InterruptedException {
      write(
          List.of(
              PersistentRepr.apply(
                  "deleted", sequenceNr, id, "", false, ActorRef.noSender(), "move-out")));
    }

    private void write(List<PersistentRepr> events) throws InterruptedException {
      List<PersistentEnvelope> writes = List.of(new AtomicWrite(asScala(events).toList()));
      target.tell(new JournalProtocol.WriteMessages(asScala(writes).toList(), inbox, 1), inbox);
      as(JournalProtocol.WriteMessagesSuccessful$.class, reply());
      for (int i = 0; i < events.size(); i++) {
        as(JournalProtocol.WriteMessageSuccess.class, reply());
      }
    }

    private void delete(long to) throws InterruptedException {
      target.tell(new JournalProtocol.DeleteMessagesTo(id, to, inbox), inbox);
      as(DeleteMessagesSuccess.class, reply());
    }

    private Object reply() throws InterruptedException {
      return Objects.requireNonNullElse(replies.poll(TIMEOUT_SECONDS, SECONDS), "a timeout");
    }

    private static <T> T as(Class<T> expected, Object reply) {
      if (!expected.isInstance(reply)) {
        throw new IllegalStateException(reply + " instead of " + expected.getSimpleName());
      }
      return expected.cast(reply);
    }

    @Override
    public void close() {
      system.stop(inbox);
    }
  }

  /** Summarizes a replay. It leaves payloads out, because their classes may lack a hash code. */
  private static final class Fingerprint implements Consumer<PersistentRepr> {
    long count;
    long hash;

    @Override
    public void accept(PersistentRepr event) {
      count++;
      hash = 31 * hash + Objects.hash(event.sequenceNr(), event.writerUuid(), event.manifest());
    }
  }

  private static final class Inbox extends AbstractActor {
    private final BlockingQueue<Object> replies;

    Inbox(BlockingQueue<Object> replies) {
      this.replies = replies;
    }

    @Override
    public Receive createReceive() {
      return receiveBuilder().matchAny(replies::add).build();
    }
  }
}
