// SPDX-License-Identifier: Apache-2.0
package io.holdfast.console.internal.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.holdfast.eventstore.AppendEventInput;
import io.holdfast.eventstore.EventStore;
import io.holdfast.sample.cluster.LocalCluster;
import io.holdfast.test.Patience;
import io.holdfast.test.TcpRelay;
import io.holdfast.test.Valve;
import io.holdfast.testkit.CassandraExtension;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeoutException;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.cluster.typed.Cluster;
import org.apache.pekko.cluster.typed.Join;
import org.jspecify.annotations.Nullable;

/**
 * Two nodes, each a process, for all tests of the API in this JVM; they end with it. The nodes ask
 * for {@link #TOKEN}.
 */
public final class ApiCluster {
  public static final String TOKEN = "a token for tests";
  static final String EXPIRY = "/api/subscriptions/OrderExpiry.process";

  private static final ObjectMapper JSON = new ObjectMapper();
  private static @Nullable ApiCluster shared;

  private final LocalCluster cluster;
  private final Valve toCassandra;
  private final List<URI> addresses;
  private final Config storage;
  private final HttpClient http =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

  private ApiCluster(LocalCluster cluster, Valve toCassandra, List<URI> addresses, Config storage) {
    this.cluster = cluster;
    this.toCassandra = toCassandra;
    this.addresses = addresses;
    this.storage = storage;
  }

  public static synchronized ApiCluster shared(CassandraExtension cassandra) {
    ApiCluster running = shared;
    if (running == null) {
      running = start(cassandra);
      shared = running;
    }
    return running;
  }

  private static ApiCluster start(CassandraExtension cassandra) {
    String keyspace = cassandra.newKeyspaceName();
    Config storage =
        ConfigFactory.parseMap(Map.of("holdfast.cassandra.keyspace", keyspace))
            .withFallback(cassandra.config().withOnlyPath("datastax-java-driver"));
    Valve toCassandra = new Valve();
    TcpRelay relay =
        TcpRelay.start(
            cassandra.contactPoint(),
            () -> new TcpRelay.Connection(toCassandra, InputStream::transferTo));
    LocalCluster cluster =
        LocalCluster.start(
            new LocalCluster.Settings(
                2,
                0,
                "127.0.0.1:" + relay.port(),
                cassandra.localDatacenter(),
                keyspace,
                TOKEN,
                false));
    killAtExit(cluster);
    try {
      return new ApiCluster(cluster, toCassandra, cluster.awaitReady(), storage);
    } catch (TimeoutException | RuntimeException e) {
      cluster.close();
      throw new IllegalStateException("the nodes did not start", e);
    } catch (InterruptedException e) {
      cluster.close();
      Thread.currentThread().interrupt();
      throw new IllegalStateException(e);
    }
  }

  /** By themselves, the nodes would try for many seconds to leave in order, without Cassandra. */
  private static void killAtExit(LocalCluster cluster) {
    List<ProcessHandle> nodes =
        cluster.nodes().stream().flatMap(node -> ProcessHandle.of(node.pid()).stream()).toList();
    Runtime.getRuntime()
        .addShutdownHook(new Thread(() -> nodes.forEach(ProcessHandle::destroyForcibly)));
  }

  /** An answer with its JSON, if it has any. */
  public record Answer(int status, HttpResponse<String> response) {
    public JsonNode json() {
      try {
        return JSON.readTree(response.body());
      } catch (IOException e) {
        throw new UncheckedIOException("no JSON: " + response.body(), e);
      }
    }

    String header(String name) {
      return response.headers().firstValue(name).orElse("");
    }
  }

  String keyspace() {
    return storage.getString("holdfast.cassandra.keyspace");
  }

  public URI node(int index) {
    return addresses.get(index);
  }

  /** Runs an action while no request of the nodes reaches Cassandra. */
  public void withoutCassandra(Runnable action) {
    toCassandra.hold();
    try {
      action.run();
    } finally {
      toCassandra.release();
    }
  }

  /** Runs an action, and gives the orders that it places their deadlines only afterwards. */
  public void whileNoOrderExpires(Runnable action) {
    assertThat(post(0, EXPIRY + "/pause", "{}").status()).isEqualTo(200);
    try {
      await()
          .untilAsserted(() ->
              assertThat(
                      get(0, "/api/subscriptions")
                          .json()
                          .at("/subscriptions/1/instances")
                          .findValuesAsText("state"))
                  .containsOnly("PAUSED"));
      action.run();
    } finally {
      assertThat(post(0, EXPIRY + "/resume", "{}").status()).isEqualTo(200);
    }
  }

  /** Stores an event of the type {@code Stored} in each stream, as another program would. */
  public void appendWithJavaApi(List<String> streamIds) throws Exception {
    Config config =
        ConfigFactory.parseString(
                "pekko { remote.artery.canonical.port = 0, coordinated-shutdown.exit-jvm = off }")
            .withFallback(storage)
            .withFallback(ConfigFactory.parseResources("node.conf"));
    ActorSystem<Void> system =
        ActorSystem.create(Behaviors.empty(), "other", ConfigFactory.load(config));
    try {
      Cluster own = Cluster.get(system);
      own.manager().tell(Join.create(own.selfMember().address()));
      EventStore store = EventStore.of(system);
      for (String streamId : streamIds) {
        Patience.get(store.append(AppendEventInput.of(streamId, "Stored", Map.of())));
      }
    } finally {
      system.terminate();
      Patience.get(system.getWhenTerminated());
    }
  }

  LocalCluster processes() {
    return cluster;
  }

  HttpClient http() {
    return http;
  }

  /** A request with the token. */
  HttpRequest.Builder request(int node, String path) {
    return HttpRequest.newBuilder(node(node).resolve(path))
        .timeout(Patience.LIMIT)
        .header("Authorization", "Bearer " + TOKEN);
  }

  Answer send(HttpRequest.Builder request) {
    try {
      HttpResponse<String> response = http.send(request.build(), BodyHandlers.ofString());
      return new Answer(response.statusCode(), response);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException(e);
    }
  }

  /** Sends a request again while the node is too busy for it, so that nothing was done. */
  private Answer sendUntilAvailable(HttpRequest.Builder request) {
    return await().until(() -> send(request), answer -> answer.status() != 503);
  }

  /** Spares later tests the events of a large stream, which each search of the feed would read. */
  void delete(String streamId) {
    Answer answer = post(0, "/api/streams/" + streamId + "/delete", "{}");
    assertThat(answer.status()).as(answer::toString).isEqualTo(200);
  }

  public Answer get(int node, String path) {
    return sendUntilAvailable(request(node, path));
  }

  /** Sends JSON, with further headers: a name, its value, and so on. */
  public Answer post(int node, String path, String json, String... headers) {
    HttpRequest.Builder request =
        request(node, path)
            .header("Content-Type", "application/json")
            .POST(BodyPublishers.ofString(json));
    return sendUntilAvailable(headers.length == 0 ? request : request.headers(headers));
  }
}
