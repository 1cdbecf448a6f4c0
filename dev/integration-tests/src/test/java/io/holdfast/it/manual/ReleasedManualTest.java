// SPDX-License-Identifier: Apache-2.0
package io.holdfast.it.manual;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.params.provider.Arguments.argumentSet;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.holdfast.it.fixtures.Page;
import io.holdfast.it.fixtures.PageCompiler;
import io.holdfast.it.fixtures.PageSettings;
import io.holdfast.it.fixtures.Program;
import io.holdfast.it.fixtures.Stages;
import io.holdfast.it.fixtures.TestConfig;
import io.holdfast.test.FreePort;
import io.holdfast.test.Patience;
import io.holdfast.test.Release;
import io.holdfast.testkit.CassandraExtension;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * A program that follows the manual of the latest release works with this build. If a page fails,
 * restore what it needs. Or, if users gain from the break, add a row to "From the previous build"
 * in {@code CHANGELOG.md}, and a line to {@link UpgradeStep#ALL}.
 *
 * <p>Each program runs as a process, with longer timeouts, and most start their own Cassandra. They
 * have the libraries of this module, so Spring Boot is version 3. The manual's one block of Kotlin
 * is left out, because this module has no compiler for it.
 */
@Tag("released")
@Tag("alone")
class ReleasedManualTest {
  @RegisterExtension static final CassandraExtension CASSANDRA = CassandraExtension.shared();

  private static final Pattern MAIN = Pattern.compile("\\bvoid main\\(");
  private static final Pattern CLASS = Pattern.compile("\\bclass (\\w+)");
  private static final Pattern TEST = Pattern.compile("@Test\\b");
  private static final String SPRING_GUIDE = "docs/guide/spring-boot.md";
  private static final String ORDER = "Order 17: [OrderPlaced[item=book, quantity=2]]";

  /** Pekko's Jackson module is not on this class path, because every actor system would load it. */
  private static final String CART_SERIALIZER =
      """
      public class Items extends org.apache.pekko.serialization.JSerializer {
        public int identifier() { return 4711; }
        public boolean includeManifest() { return false; }
        public byte[] toBinary(Object event) { return ((ItemAdded) event).item().getBytes(); }
        public Object fromBinaryJava(byte[] bytes, Class<?> type) {
          return new ItemAdded(new String(bytes));
        }
      }
      """;

  private static Manual manual;

  @TempDir private Path folder;

  @BeforeAll
  static void followTheUpgradeSteps() throws IOException {
    String changelog = Files.readString(Path.of("../../CHANGELOG.md"));
    manual = Manual.in(Release.latest().sources()).after(UpgradeStep.ALL, changelog);
  }

  private static Stream<Page> pagesWithJava() {
    return manual.pages().stream().filter(page -> !page.blocks("java").isEmpty());
  }

  private static Stream<Page> pagesWithSettings() {
    return manual.pages().stream()
        .filter(page -> !page.blocks("hocon").isEmpty() || !page.blocks("properties").isEmpty());
  }

  private static Stream<Page> pagesWithTests() {
    return pagesWithJava().filter(page -> testsOf(page) > 0);
  }

  private static long testsOf(Page page) {
    return page.blocks("java").stream()
        .flatMap(block -> TEST.matcher(block.code()).results())
        .count();
  }

  /** Each block with a main method, by its page and its first class. */
  private static Stream<Arguments> programs() {
    return pagesWithJava()
        .flatMap(page ->
            page.blocks("java").stream()
                .filter(block -> MAIN.matcher(block.code()).find())
                .map(block -> manual.nameOf(page) + ": " + classOf(block))
                .map(program -> argumentSet(program, program, page)));
  }

  private static String classOf(Page.Block block) {
    Matcher name = CLASS.matcher(block.code());
    return name.find() ? name.group(1) : "line " + block.line();
  }

  @ParameterizedTest
  @MethodSource("pagesWithJava")
  void compiles(Page page) throws IOException {
    PageCompiler.compile(page, folder);
  }

  @ParameterizedTest
  @MethodSource("pagesWithSettings")
  void hasKnownSettings(Page page) {
    PageSettings.assertKnown(page);
  }

  @ParameterizedTest
  @MethodSource("pagesWithTests")
  void passesItsTests(Page page) throws IOException {
    install(page);
    if (manual.nameOf(page).equals(SPRING_GUIDE)) {
      configureSpring(page, page.blocks("properties").get(1).code());
    }
    assertThat(run(PageTests.class.getName())).contains("Passed: " + testsOf(page));
  }

  @ParameterizedTest
  @MethodSource("programs")
  void runs(String program, Page page) throws Exception {
    install(page);
    switch (program) {
      case "README.md: Shop" ->
          assertThat(run("Shop"))
              .containsSubsequence(
                  "Exists: false",
                  "1: OrderPlaced[item=book, quantity=2]",
                  "2: OrderShipped[carrier=bike]",
                  "3: OrderShipped[carrier=van]");
      case "docs/guide/getting-started.md: Shop" -> assertThat(run("Shop")).contains(ORDER);
      case "docs/guide/getting-started.md: ShopNode" -> runClusterNode(page);
      case "docs/guide/pekko.md: Carts" -> runCarts(page);
      case SPRING_GUIDE + ": OrdersApplication" -> runSpringService(page);
      case "docs/guide/testing.md: ThreeNodes" -> run("ThreeNodes"); // It prints nothing.
      default -> throw new AssertionError("add a case that runs " + program);
    }
  }

  private void runClusterNode(Page page) throws IOException {
    String port = Integer.toString(FreePort.on("127.0.0.1"));
    String settings = page.blocks("hocon").getFirst().code().replace("17355", port);
    configure(
        ConfigFactory.parseString("holdfast.cassandra.keyspace = " + CASSANDRA.newKeyspaceName())
            .withFallback(CASSANDRA.config())
            .withFallback(ConfigFactory.parseString(settings)));

    assertThat(run("ShopNode")).contains(ORDER);
  }

  private void runCarts(Page page) throws IOException {
    PageCompiler.compile(page, folder, CART_SERIALIZER);
    configure(
        ConfigFactory.parseString(
            String.join(
                "\n",
                manual.page("README.md").blocks("hocon").getFirst().code(),
                page.blocks("hocon").get(1).code().replace("com.example.", ""),
                "pekko.actor.serializers.jackson-json = Items")));

    assertThat(run("Carts")).contains("Items: 1");
    assertThat(run("Carts")).contains("Items: 2");
  }

  private void runSpringService(Page page) throws IOException, InterruptedException {
    int port = FreePort.on("127.0.0.1");
    configureSpring(page, "holdfast.spring.embedded-cassandra-folder=data\nserver.port=" + port);

    try (Program service = new Program(folder, "com.example.orders.OrdersApplication");
        HttpClient client = HttpClient.newHttpClient()) {
      service.awaitText("Started OrdersApplication");

      assertThat(place(client, port, "key-17").body()).isEqualTo("version 1");
      assertThat(place(client, port, "key-17").body()).isEqualTo("version 1");
      assertThat(place(client, port, "another").statusCode()).isEqualTo(409);
      service.awaitText("Confirmed Order|17");

      service.jvm().terminate();
      service.awaitEnd();
    }
  }

  private static HttpResponse<String> place(HttpClient client, int port, String key)
      throws IOException, InterruptedException {
    return client.send(
        HttpRequest.newBuilder(URI.create("http://127.0.0.1:%s/orders/17".formatted(port)))
            .timeout(Patience.LIMIT)
            .header("Idempotency-Key", key)
            .header("Content-Type", "application/json")
            .PUT(HttpRequest.BodyPublishers.ofString("{\"item\": \"book\", \"quantity\": 2}"))
            .build(),
        HttpResponse.BodyHandlers.ofString());
  }

  private void install(Page page) throws IOException {
    PageCompiler.compile(page, folder);
    configure(ConfigFactory.empty());
  }

  private void configure(Config settings) throws IOException {
    Files.writeString(
        folder.resolve("application.conf"),
        settings.withFallback(TestConfig.PATIENT).root().render());
  }

  private void configureSpring(Page page, String overrides) throws IOException {
    Files.writeString(
        folder.resolve("application.properties"), page.blocks("properties").getFirst().code());
    Files.writeString(
        Files.createDirectory(folder.resolve("config")).resolve("application.properties"),
        overrides + "\nserver.address=127.0.0.1\n");
  }

  /** Returns the output of a program, which must end by itself, and without a failure. */
  private List<String> run(String main) throws IOException {
    try (Program program = new Program(folder, main)) {
      List<String> output = program.awaitEnd();
      assertThat(Stages.get(program.jvm().exitCode()))
          .as("exit code of %s after:%n%s", main, String.join("\n", output))
          .isZero();
      return output;
    }
  }
}
