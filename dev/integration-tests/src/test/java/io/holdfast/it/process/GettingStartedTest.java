// SPDX-License-Identifier: Apache-2.0
package io.holdfast.it.process;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import io.holdfast.it.fixtures.Keyspaces;
import io.holdfast.it.fixtures.Page;
import io.holdfast.it.fixtures.PageCompiler;
import io.holdfast.it.fixtures.Program;
import io.holdfast.it.fixtures.TestConfig;
import io.holdfast.test.FreePort;
import io.holdfast.testkit.CassandraExtension;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Runs the programs of {@code docs/guide/getting-started.md} as processes. */
@Tag("slow")
@Tag("tooling")
class GettingStartedTest {
  @RegisterExtension static final CassandraExtension CASSANDRA = CassandraExtension.shared();
  @RegisterExtension static final Keyspaces KEYSPACES = new Keyspaces();

  /** Follows the feed with the page's read model, and then runs its test and its cluster. */
  private static final String RESTART =
      """
      import org.apache.pekko.actor.typed.ActorSystem;

      class Restart {
        public static void main(String[] args) {
          var system =
              ActorSystem.create(org.apache.pekko.actor.typed.javadsl.Behaviors.empty(), "holdfast");
          var store = io.holdfast.eventstore.EventStore.of(system, OrderEvent.class);
          io.holdfast.eventstore.Blocking.await(store.ready());
          Books books = new Books();
          books.follow(store, system);
          org.awaitility.Awaitility.await().until(() -> !books.byOrder.isEmpty());
          System.out.println("Books: " + books.byOrder);
          system.terminate();
          system.getWhenTerminated().toCompletableFuture().join();
          new FirstTest().shipsAnOrder();
          ShopNode.main(args);
        }
      }
      """;

  private final Page page = Page.ofDocs("guide/getting-started.md");

  @TempDir private Path folder;

  @Test
  void theShopEndsAfterEachRunAndTheReadModelOutlivesARestart() throws IOException {
    // This test replaces the start of the node. FirstEventTest runs it, in the README's program.
    String shop = page.blocks("java").get(0).code();
    String start = shop.substring(shop.indexOf("sealed interface"), shop.indexOf("var orders"));
    assertThat(Page.ofDocs("../README.md").text()).contains(start);
    String keyspace = CASSANDRA.newKeyspaceName();
    compile(page.text(), keyspace, RESTART, "");

    String order = "OrderPlaced[item=book, quantity=2]";
    assertThat(Program.run(folder, "Shop")).contains("Order 17: " + List.of(order));

    configureCluster(keyspace);
    assertThat(Program.run(folder, "Restart"))
        .contains("Books: {Order|17=2}", "Order 17: " + List.of(order, order));
  }

  /** In a component of type {@code Object}, a small {@code Long} is read as an {@code Integer}. */
  @Test
  void theTestAndBothProgramsRejectAnEventThatLosesAValue() throws IOException {
    String lossy =
        page.text()
            .replace("OrderPlaced(String item", "OrderPlaced(Object item")
            .replace("OrderPlaced(\"book\"", "OrderPlaced(5L");
    String main =
        """
        class Single {
          public static void main(String[] args) {
            report("FirstTest", () -> new FirstTest().shipsAnOrder());
            report("Shop", () -> Shop.main(args));
          }

          static void report(String name, Runnable program) {
            Throwable failure = org.assertj.core.api.Assertions.catchThrowable(program::run);
            System.out.println(name + ": " + failure);
          }
        }

        class Clustered {
          public static void main(String[] args) {
            Single.report("ShopNode", () -> ShopNode.main(args));
          }
        }
        """;
    String keyspace = KEYSPACES.empty();
    compile(lossy, keyspace, main, "");

    List<String> single = Program.run(folder, "Single");
    String rejection = outcome(single, "Shop");
    assertThat(rejection).contains("RejectedException", "OrderPlaced");
    assertThat(outcome(single, "FirstTest")).isEqualTo(rejection);

    configureCluster(keyspace);
    assertThat(outcome(Program.run(folder, "Clustered"), "ShopNode")).isEqualTo(rejection);
  }

  private static String outcome(List<String> output, String program) {
    String prefix = program + ": ";
    return output.stream()
        .filter(line -> line.startsWith(prefix))
        .map(line -> line.substring(prefix.length()))
        .findFirst()
        .orElseThrow(() -> new AssertionError("no outcome of " + program + " in " + output));
  }

  private void configureCluster(String keyspace) throws IOException {
    String settings =
        page.blocks("hocon")
            .get(0)
            .code()
            .replace("17355", Integer.toString(FreePort.on("127.0.0.1")))
            .replace("\"shop\"", keyspace);
    Files.writeString(
        folder.resolve("application.conf"),
        CASSANDRA
            .config()
            .withFallback(ConfigFactory.parseString(settings))
            .withFallback(TestConfig.PATIENT)
            .root()
            .render());
  }

  /** The connection takes longer than requests wait for it, as in a JVM that starts slowly. */
  @Test
  void aSlowStartIsQuietAndTheDriverDoesNotHoldTheJvm() throws IOException {
    String main =
        """
        class Threads {
          public static void main(String[] args) {
            Shop.main(args);
            Thread.getAllStackTraces().keySet().stream()
                .filter(thread -> !thread.isDaemon())
                .forEach(thread -> System.out.println("Alive: " + thread.getName()));
          }
        }
        """;
    compile(page.text(), KEYSPACES.empty(), main, "holdfast.cassandra.connect.timeout = 1 ms");

    assertThat(Program.run(folder, "Threads"))
        .contains("Alive: main")
        .noneMatch(line -> line.matches("WARN \\S+CassandraConnection .*"))
        .noneMatch(line -> line.matches("INFO org.apache.pekko.(actor|cluster|remote).*"))
        .noneMatch(line -> line.startsWith("Alive: s0-"));
  }

  private static String address() {
    return CASSANDRA.contactPoint().getHostString() + ":" + CASSANDRA.contactPoint().getPort();
  }

  /** Changes the one line of the shop, as the page says for a real Cassandra. */
  private void compile(String shown, String keyspace, String main, String settings)
      throws IOException {
    String text =
        shown.replace(
            "EmbeddedSingleNode.start(\"data\", \"shop\"",
            "io.holdfast.eventstore.SingleNode.start(\"%s\", \"%s\""
                .formatted(address(), keyspace));
    assertThat(text).contains(keyspace);
    PageCompiler.compile(new Page(page.file(), text), folder, main);
    Files.writeString(
        folder.resolve("application.conf"),
        ConfigFactory.parseString(settings).withFallback(TestConfig.PATIENT).root().render());
  }
}
