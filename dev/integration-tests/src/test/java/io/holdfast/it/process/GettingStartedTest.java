// SPDX-License-Identifier: Apache-2.0
package io.holdfast.it.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.typesafe.config.ConfigFactory;
import io.holdfast.it.fixtures.Page;
import io.holdfast.it.fixtures.PageCompiler;
import io.holdfast.it.fixtures.TestConfig;
import io.holdfast.test.ChildJvm;
import io.holdfast.test.FreePort;
import io.holdfast.test.Patience;
import io.holdfast.testkit.CassandraExtension;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Runs the programs of {@code docs/guide/getting-started.md} as processes. */
@Tag("slow")
class GettingStartedTest {
  @RegisterExtension static final CassandraExtension CASSANDRA = CassandraExtension.shared();

  /** Follows the feed with the page's read model, and then runs the shop once more. */
  private static final String RESTART =
      """
      import org.apache.pekko.actor.typed.ActorSystem;

      class Restart {
        public static void main(String[] args) {
          var system =
              ActorSystem.create(org.apache.pekko.actor.typed.javadsl.Behaviors.empty(), "holdfast");
          var store = io.holdfast.eventstore.EventStore.start(system, OrderEvent.class);
          io.holdfast.eventstore.Blocking.await(store.ready());
          Books books = new Books();
          books.follow(store, system);
          org.awaitility.Awaitility.await().until(() -> !books.byOrder.isEmpty());
          System.out.println("Books: " + books.byOrder);
          system.terminate();
          system.getWhenTerminated().toCompletableFuture().join();
          ShopNode.main(args);
        }
      }
      """;

  @TempDir private Path folder;

  @Test
  void theShopEndsAfterEachRunAndTheReadModelOutlivesARestart() throws IOException {
    Page page = Page.ofDocs("guide/getting-started.md");
    assertThat(Page.ofDocs("../README.md").text()).contains(page.blocks("java").get(0).code());
    String keyspace = CASSANDRA.newKeyspaceName();
    String address =
        CASSANDRA.contactPoint().getHostString() + ":" + CASSANDRA.contactPoint().getPort();
    String text =
        page.text().replace("127.0.0.1:9042", address).replace("\"shop\"", '"' + keyspace + '"');
    PageCompiler.compile(new Page(page.file(), text), folder, RESTART);
    Files.writeString(folder.resolve("application.conf"), TestConfig.PATIENT.root().render());

    String order = "OrderPlaced[item=book, quantity=2]";
    assertThat(run("Shop")).contains("Order 17: " + List.of(order));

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

    assertThat(run("Restart"))
        .contains("Books: {Order|17=2}", "Order 17: " + List.of(order, order));
  }

  /** Returns the output, once the program has ended by itself. */
  private List<String> run(String main) {
    ChildJvm program =
        ChildJvm.startSmall(
            main,
            folder + File.pathSeparator + System.getProperty("java.class.path"),
            ProcessBuilder.Redirect.PIPE,
            List.of(main));
    List<String> lines = new CopyOnWriteArrayList<>();
    AtomicBoolean ended = new AtomicBoolean();
    program.readErrors(lines::add);
    program.readAnswers(lines::add, () -> ended.set(true));
    try {
      await()
          .atMost(Patience.WHOLE_JOB)
          .untilAsserted(() -> assertThat(ended).as("ended after %s", lines).isTrue());
    } finally {
      program.kill();
    }
    return lines;
  }
}
