// SPDX-License-Identifier: Apache-2.0
package io.holdfast.it.process;

import static io.holdfast.it.fixtures.Stages.get;
import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.typesafe.config.ConfigFactory;
import io.holdfast.eventstore.EventStore;
import io.holdfast.eventstore.ReadStreamResult;
import io.holdfast.eventstore.StreamDomainEvent;
import io.holdfast.eventstore.subscription.DurableSubscription;
import io.holdfast.feed.FeedFilter;
import io.holdfast.internal.cassandra.CassandraStorage;
import io.holdfast.internal.writerlog.RegisteredWriter;
import io.holdfast.it.fixtures.Keyspaces;
import io.holdfast.it.fixtures.Page;
import io.holdfast.it.fixtures.PageCompiler;
import io.holdfast.it.fixtures.TestCluster;
import io.holdfast.it.fixtures.TestConfig;
import io.holdfast.testkit.CassandraExtension;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Props;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.cluster.ClusterEvent.MemberRemoved;
import org.apache.pekko.cluster.MemberStatus;
import org.apache.pekko.cluster.typed.Cluster;
import org.apache.pekko.cluster.typed.Subscribe;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/**
 * Stops the application of {@code docs/guide/spring-boot.md} under load, in a process of its own.
 * It forms a cluster with a node of this test, so half of the orders are in streams of the other
 * node.
 *
 * <p>The application has the class path of this test: Spring Boot 3, or with the Maven profile
 * {@code spring-boot-4}, Spring Boot 4.
 */
@Tag("slow")
@Tag("tooling")
class SpringBootShutdownTest {
  /** On a busy machine, the nodes would take each other for dead. */
  private static final String PATIENT = "pekko.cluster.failure-detector.acceptable-heartbeat-pause";

  private static final String PAUSE = "1h";

  @RegisterExtension static final CassandraExtension CASSANDRA = CassandraExtension.shared();
  @RegisterExtension static final Keyspaces KEYSPACES = new Keyspaces();

  private static final int CLIENTS = 4;
  private static final int OPEN_REQUESTS = 10;

  /** The exit code of a JVM that SIGTERM has ended. */
  private static final int TERMINATED = 143;

  /** Starts the application of the page, and writes the port of the web server to a file. */
  private static final String MAIN =
      """
      package com.example.orders;

      class Main {
        public static void main(String[] arguments) throws java.io.IOException {
          var application =
              org.springframework.boot.SpringApplication.run(OrdersApplication.class, arguments);
          java.nio.file.Files.writeString(
              java.nio.file.Path.of(System.getProperty("port.file")),
              application.getEnvironment().getProperty("local.server.port"));
        }
      }
      """;

  /**
   * No step of the shutdown is cut short, neither by Spring nor by Pekko: a step that would hang
   * makes the test fail.
   */
  private static final String UNLIMITED_SHUTDOWN =
      """
      pekko.coordinated-shutdown {
        default-phase-timeout = 1 h
        phases {
          before-service-unbind.timeout = 1 h
          cluster-sharding-shutdown-region.timeout = 1 h
          cluster-exiting.timeout = 1 h
          actor-system-terminate.timeout = 1 h
        }
      }
      """;

  @TempDir private Path folder;
  private final String keyspace = KEYSPACES.empty();
  private final AtomicInteger orders = new AtomicInteger();
  private final Queue<Integer> acknowledged = new ConcurrentLinkedQueue<>();

  private Process start(ActorSystem<Void> seed) throws IOException {
    Page page = Page.ofDocs("guide/spring-boot.md");
    PageCompiler.compile(page, folder, MAIN);
    Files.writeString(
        folder.resolve("application.properties"), page.blocks("properties").get(0).code());
    Files.writeString(
        folder.resolve("application.conf"),
        ConfigFactory.parseString(UNLIMITED_SHUTDOWN)
            .withFallback(TestConfig.PATIENT)
            .root()
            .render());
    String classPath =
        System.getProperty("surefire.test.class.path", System.getProperty("java.class.path"));
    InetSocketAddress cassandra = CASSANDRA.contactPoint();
    Process application =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-Xmx256m",
                "-XX:+UseSerialGC",
                "-XX:TieredStopAtLevel=1",
                "-XX:MetaspaceSize=256m",
                "-XX:+UnlockDiagnosticVMOptions",
                "-XX:-BytecodeVerificationRemote",
                "-Dport.file=" + folder.resolve("port"),
                "-cp",
                folder + File.pathSeparator + classPath,
                "com.example.orders.Main",
                "--holdfast.cassandra.keyspace=" + keyspace,
                "--spring.cassandra.contact-points=%s:%s"
                    .formatted(cassandra.getHostString(), cassandra.getPort()),
                "--spring.cassandra.local-datacenter=" + CASSANDRA.localDatacenter(),
                "--spring.cassandra.config=classpath:application.conf",
                "--holdfast.spring.system-name=" + seed.name(),
                "--pekko.cluster.seed-nodes=" + seed.address(),
                "--" + PATIENT + "=" + PAUSE,
                "--pekko.remote.artery.canonical.hostname=127.0.0.1",
                "--pekko.remote.artery.canonical.port=0",
                "--server.address=127.0.0.1",
                "--server.port=0",
                "--server.tomcat.connection-timeout=1h",
                "--spring.mvc.async.request-timeout=1h",
                "--spring.lifecycle.timeout-per-shutdown-phase=1h")
            .redirectErrorStream(true)
            .redirectOutput(folder.resolve("log").toFile())
            .start();
    Runtime.getRuntime().addShutdownHook(new Thread(application::destroyForcibly));
    return application;
  }

  private int awaitPort(Process application) throws IOException {
    Path file = folder.resolve("port");
    await().until(() -> !application.isAlive() || (Files.exists(file) && Files.size(file) > 0));
    assertThat(application.isAlive()).as(this::log).isTrue();
    return Integer.parseInt(Files.readString(file));
  }

  @Test
  void answersAllAcceptedRequestsAfterSigtermAndLeavesTheCluster() throws Exception {
    try (TestCluster cluster = TestCluster.start(CASSANDRA, keyspace, 1, PATIENT + " = " + PAUSE)) {
      TestCluster.Node node = cluster.node(0);
      // As on every node: the oldest one coordinates the instances.
      DurableSubscription.named("confirmations")
          .filter(FeedFilter.all().entityType("Order"))
          .start(node.store(), event -> completedFuture(null));
      Queue<MemberStatus> removed = removedMembers(node.system());

      stopUnderLoad(start(node.system()));

      verifyStored(node.store());
      verifyEnded(new CassandraStorage(node.system()));
      await().until(() -> !removed.isEmpty());
      assertThat(removed).containsExactly(MemberStatus.exiting());
    }
  }

  /** The last status of each member that was removed: exiting, or down after a failure. */
  private static Queue<MemberStatus> removedMembers(ActorSystem<Void> system) {
    Queue<MemberStatus> removed = new ConcurrentLinkedQueue<>();
    ActorRef<MemberRemoved> listener =
        system.systemActorOf(
            Behaviors.receiveMessage(event -> {
              removed.add(event.previousStatus());
              return Behaviors.same();
            }),
            "removed-members",
            Props.empty());
    Cluster.get(system).subscriptions().tell(Subscribe.create(listener, MemberRemoved.class));
    return removed;
  }

  private void stopUnderLoad(Process application) throws IOException {
    try {
      int port = awaitPort(application);
      List<CompletableFuture<Void>> clients =
          Stream.generate(
                  () -> CompletableFuture.runAsync(() -> placeOrders(port), this::startThread))
              .limit(CLIENTS)
              .toList();
      await()
          .until(() ->
              acknowledged.size() >= 40 || clients.stream().anyMatch(CompletableFuture::isDone));
      List<AcceptedRequest> open = new ArrayList<>();
      for (int i = 0; i < OPEN_REQUESTS; i++) {
        open.add(AcceptedRequest.send(port, orders.incrementAndGet()).orElseThrow());
      }
      assertThat(clients).noneMatch(CompletableFuture::isDone);

      application.destroy();

      clients.forEach(client -> get(client));
      for (AcceptedRequest request : open) {
        complete(request);
      }
      assertThat(get(application.onExit()).exitValue()).isEqualTo(TERMINATED);
    } finally {
      application.destroyForcibly();
    }
  }

  private void startThread(Runnable client) {
    new Thread(client, "client").start();
  }

  /** Places one order after the other, until the server accepts no more. */
  private void placeOrders(int port) {
    try {
      for (; ; ) {
        var request = AcceptedRequest.send(port, orders.incrementAndGet());
        if (request.isEmpty()) {
          return;
        }
        complete(request.get());
      }
    } catch (IOException e) {
      throw new UncheckedIOException(log(), e);
    }
  }

  private void complete(AcceptedRequest request) throws IOException {
    assertThat(request.complete()).as(this::log).startsWith("HTTP/1.1 200 ").contains("version 1");
    acknowledged.add(request.order());
  }

  private void verifyStored(EventStore store) {
    Map<Integer, CompletionStage<ReadStreamResult>> reads = new HashMap<>();
    for (int order : acknowledged) {
      reads.put(order, store.readStream("Order|" + order));
    }
    reads.forEach((order, read) ->
        assertThat(get(read).events())
            .extracting(StreamDomainEvent::id)
            .containsExactly("key-" + order));
  }

  /** The last step of an actor system that ends in order is to note the end of its log. */
  private static void verifyEnded(CassandraStorage storage) {
    assertThat(get(storage.readWriters(RegisteredWriter.FIRST_NUMBER)))
        .filteredOn(writer -> writer.end().isPresent())
        .hasSize(1);
  }

  private String log() {
    try {
      return Files.readString(folder.resolve("log"));
    } catch (IOException e) {
      return "no log: " + e;
    }
  }
}
