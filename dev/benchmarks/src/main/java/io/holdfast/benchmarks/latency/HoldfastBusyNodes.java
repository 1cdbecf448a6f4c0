// SPDX-License-Identifier: Apache-2.0
package io.holdfast.benchmarks.latency;

import io.holdfast.benchmarks.database.CassandraKeyspace;
import io.holdfast.benchmarks.load.StreamEvent.Written;
import io.holdfast.benchmarks.subject.Commands;
import io.holdfast.benchmarks.subject.StoreCluster;
import io.holdfast.eventstore.AppendEventInput;
import io.holdfast.eventstore.Blocking;
import io.holdfast.eventstore.ConcurrencyException;
import io.holdfast.eventstore.ExpectedVersion;
import io.holdfast.eventstore.NewEvent;
import io.holdfast.eventstore.OverloadedException;
import io.holdfast.eventstore.ReadStreamOptions;
import io.holdfast.eventstore.UnavailableException;
import io.holdfast.eventstore.UnknownOutcomeException;
import io.holdfast.eventstore.decider.CommandService;
import io.holdfast.serialization.JsonEventSerializer;
import java.util.List;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.stream.IntStream;
import org.apache.pekko.stream.javadsl.Sink;

/** A cluster of Holdfast. Each node has a {@link CommandService} with the default settings. */
final class HoldfastBusyNodes implements BusyNodes {
  private final StoreCluster cluster;
  private final List<CommandService<Written, Long, Written>> services;

  private HoldfastBusyNodes(StoreCluster cluster, int nodes) {
    this.cluster = cluster;
    services =
        IntStream.range(0, nodes)
            .mapToObj(node ->
                CommandService.of(cluster.store(node), new Counting<Written>(), Written.class))
            .toList();
  }

  static HoldfastBusyNodes start(CassandraKeyspace keyspace, int nodes)
      throws InterruptedException {
    return new HoldfastBusyNodes(
        StoreCluster.start(
            keyspace.cassandra(),
            keyspace.name(),
            nodes,
            JsonEventSerializer.lossless().register(Written.class).build()),
        nodes);
  }

  @Override
  public CompletionStage<?> sell(int node, String stream, Written event) {
    return services.get(node).handle(stream, event);
  }

  /** The same nodes, which append each event at any version and without a decider. */
  BusyNodes withPlainAppends() {
    HoldfastBusyNodes nodes = this;
    return new BusyNodes() {
      @Override
      public CompletionStage<?> sell(int node, String stream, Written event) {
        NewEvent<Written> sale = NewEvent.of(Written.class.getSimpleName(), event);
        return cluster
            .store(node)
            .append(new AppendEventInput<>(stream, sale, ExpectedVersion.any()));
      }

      @Override
      public List<Written> stored(String stream) {
        return nodes.stored(stream);
      }

      @Override
      public Cause causeOf(Throwable failure) {
        return nodes.causeOf(failure);
      }
    };
  }

  @Override
  public List<Written> stored(String stream) {
    return Blocking.await(
        cluster
            .store()
            .streamEvents(stream, ReadStreamOptions.all())
            .map(event -> event.payloadAs(Written.class))
            .runWith(Sink.seq(), cluster.system()));
  }

  @Override
  public int host(String stream) {
    return IntStream.range(0, services.size())
        .filter(node -> Commands.streamsOn(cluster.system(node)).contains(stream))
        .findFirst()
        .orElseThrow(() -> new IllegalStateException("no node hosts " + stream));
  }

  @Override
  public Cause causeOf(Throwable failure) {
    Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
    return switch (cause) {
      case ConcurrencyException _ -> Cause.CONFLICT;
      case OverloadedException _ -> Cause.OVERLOADED;
      case UnavailableException _ -> Cause.UNAVAILABLE;
      case UnknownOutcomeException _ -> Cause.UNKNOWN;
      case null, default -> BusyNodes.super.causeOf(failure);
    };
  }
}
