// SPDX-License-Identifier: Apache-2.0
package io.holdfast.benchmarks.scale;

import io.holdfast.benchmarks.load.EventWriter;
import io.holdfast.benchmarks.subject.WriterSystem;
import java.util.concurrent.CompletableFuture;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.Props;
import org.apache.pekko.actor.typed.javadsl.Receive;
import org.apache.pekko.persistence.AbstractPersistentActor;

/** A persistent actor that stores one event and stops. */
final class OneWrite extends AbstractPersistentActor {

  private final String id;
  private final String journal;
  private final CompletableFuture<Boolean> stored;

  private OneWrite(String id, String journal, CompletableFuture<Boolean> stored) {
    this.id = id;
    this.journal = journal;
    this.stored = stored;
  }

  /** Completes with whether the event was acknowledged. */
  static CompletableFuture<Boolean> start(WriterSystem node, String id, String journal) {
    CompletableFuture<Boolean> stored = new CompletableFuture<>();
    ((ExtendedActorSystem) node.system().classicSystem())
        .systemActorOf(Props.create(OneWrite.class, () -> new OneWrite(id, journal, stored)), id)
        .tell(new byte[EventWriter.EVENT_BYTES], ActorRef.noSender());
    return stored;
  }

  @Override
  public String persistenceId() {
    return id;
  }

  @Override
  public String journalPluginId() {
    return journal;
  }

  @Override
  public Receive createReceiveRecover() {
    return receiveBuilder().build();
  }

  @Override
  public Receive createReceive() {
    return receiveBuilder()
        .match(
            byte[].class,
            event ->
                persist(
                    event,
                    done -> {
                      stored.complete(true);
                      getContext().stop(getSelf());
                    }))
        .build();
  }

  @Override
  public void postStop() throws Exception {
    stored.complete(false);
    super.postStop();
  }
}
