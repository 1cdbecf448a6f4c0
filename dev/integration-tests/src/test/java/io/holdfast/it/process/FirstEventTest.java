// SPDX-License-Identifier: Apache-2.0
package io.holdfast.it.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.holdfast.embedded.EmbeddedSingleNode;
import io.holdfast.it.fixtures.Page;
import io.holdfast.it.fixtures.PageCompiler;
import io.holdfast.it.fixtures.Program;
import io.holdfast.test.FreePort;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * The first example of the README, outside the checkout and without a database. It has the default
 * timeouts, so it runs alone.
 */
@Tag("slow")
@Tag("alone")
@Tag("replicas")
class FirstEventTest {
  private static final String ORDER =
      "Order 17: [OrderPlaced[item=book, quantity=2], OrderShipped[carrier=bike],"
          + " OrderShipped[carrier=van]]";

  /** Runs until it is stopped, and then still appends. */
  private static final String SERVICE =
      """
      import static io.holdfast.eventstore.Blocking.await;

      import org.apache.pekko.Done;
      import org.apache.pekko.actor.CoordinatedShutdown;

      class Service {
        public static void main(String[] args) {
          var node = io.holdfast.embedded.EmbeddedSingleNode.start("data", "shop", OrderEvent.class);
          var orders = node.store().streams("Order", OrderEvent.class);
          CoordinatedShutdown.get(node.system())
              .addTask("service-requests-done", "ship", () ->
                  orders.append("17", 3, new OrderShipped("bike")).thenApply(shipped -> {
                    System.out.println("Shipped");
                    return Done.getInstance();
                  }));
          System.out.println("Order 17: " + await(orders.read("17")).payloads());
        }
      }
      """;

  @TempDir private Path folder;

  @Test
  @Tag("essential")
  void keepsItsEventsAndItsFolderAndStopsQuietly() throws Exception {
    PageCompiler.compile(Page.ofDocs("../README.md"), folder, SERVICE);
    Path data = folder.resolve("data");
    Path usersFile = Files.createFile(Files.createDirectories(data.resolve("tmp")).resolve("mine"));

    assertThat(Program.run(folder, "Shop"))
        .contains("Exists: false")
        .endsWith(
            "1: OrderPlaced[item=book, quantity=2]",
            "2: OrderShipped[carrier=bike]",
            "3: OrderShipped[carrier=van]")
        .noneMatch(FirstEventTest::isProblem);

    try (Program service = new Program(folder, "Service")) {
      service.awaitLine(ORDER);
      assertThatThrownBy(() -> EmbeddedSingleNode.start(data.toString(), "shop"))
          .hasMessageContainingAll("embedded-cassandra", "is in use by another node");

      // Ctrl-C reaches both processes. A build in the background hides SIGINT from the service.
      ProcessHandle cassandra =
          ProcessHandle.of(service.jvm().pid()).orElseThrow().children().findAny().orElseThrow();
      assertThat(new ProcessBuilder("sh", "-c", "kill -INT " + cassandra.pid()).start().waitFor())
          .isZero();
      service.jvm().terminate();

      assertThat(service.awaitEnd()).contains("Shipped").noneMatch(FirstEventTest::isProblem);
      assertThat(cassandra.isAlive()).isFalse();
    }
    assertThat(usersFile).exists();
  }

  @Test
  void endsWithAJvmWhoseActorSystemDoesNotTerminate() throws IOException {
    PageCompiler.compile(Page.ofDocs("../README.md"), folder, SERVICE);
    Files.writeString(
        folder.resolve("application.conf"),
        "pekko.coordinated-shutdown { terminate-actor-system = off, run-by-actor-system-terminate = off }");

    try (Program service = new Program(folder, "Service")) {
      service.awaitLine("Order 17: []");
      ProcessHandle cassandra =
          ProcessHandle.of(service.jvm().pid()).orElseThrow().children().findAny().orElseThrow();
      service.jvm().terminate();

      await().until(() -> !cassandra.isAlive());
    }
  }

  @Test
  void warnsOnceOfAMissingCassandraAndFailsShortly() throws IOException {
    String address = "127.0.0.1:" + FreePort.on("127.0.0.1");
    String main =
        """
        class Missing {
          public static void main(String[] args) {
            System.setErr(System.out);
            io.holdfast.eventstore.SingleNode.start("%s", "shop");
          }
        }
        """
            .formatted(address);
    PageCompiler.compile(Page.ofDocs("../README.md"), folder, main);
    Files.writeString(
        folder.resolve("application.conf"), "holdfast.event-store.append-timeout = 9 s");

    List<String> lines = Program.run(folder, "Missing");

    assertThat(lines)
        .filteredOn(FirstEventTest::isProblem)
        .singleElement()
        .asString()
        .contains(address)
        .endsWith("Connection refused");
    assertThat(lines)
        .hasSizeLessThan(20)
        .anyMatch(line -> line.contains("there is no Cassandra at " + address))
        .noneMatch(line -> line.contains("contact-points") || line.contains("connect.timeout"));
  }

  @ParameterizedTest
  @ValueSource(strings = {" ", "127.0.0.1:9042", "db1:9042, db2:9042"})
  void takesNoAddressForAFolder(String wrong) {
    assertThatThrownBy(() -> EmbeddedSingleNode.start(wrong, "shop"))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContainingAll("'" + wrong + "'", "SingleNode.start");
  }

  private static boolean isProblem(String line) {
    return line.startsWith("WARN ") || line.startsWith("ERROR ") || line.contains("dead letters");
  }
}
