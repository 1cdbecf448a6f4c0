// SPDX-License-Identifier: Apache-2.0
package io.holdfast.console.internal.http;

import io.holdfast.eventstore.EventStore;
import io.holdfast.internal.cassandra.CassandraStorage;
import io.holdfast.internal.eventstore.Destination;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.http.javadsl.server.Route;

/** Names the keyspace and the Cassandra cluster of a store. */
public final class StoreRoute extends Responder {
  private final CassandraStorage storage;

  public StoreRoute(ActorSystem<?> system, EventStore store) {
    this.storage = CassandraStorage.of(system, Destination.internalsOf(store).config());
  }

  /** The route {@code /api/store}. */
  public Route route() {
    return path("store", () -> get(() -> answer(request -> names())));
  }

  private CompletionStage<HttpResponse> names() {
    return storage
        .connect()
        .thenApply(tables ->
            Answers.ok(
                ApiJson.MAPPER
                    .createObjectNode()
                    .put("keyspace", storage.keyspace())
                    .put("cluster", tables.clusterName())));
  }
}
