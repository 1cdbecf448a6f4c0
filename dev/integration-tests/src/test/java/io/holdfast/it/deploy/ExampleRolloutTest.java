// SPDX-License-Identifier: Apache-2.0
package io.holdfast.it.deploy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.holdfast.it.fixtures.ConsumerBuild;
import io.holdfast.it.fixtures.Page;
import io.holdfast.test.Patience;
import io.holdfast.test.Postgres;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.CertificateException;
import java.sql.Connection;
import java.sql.DriverManager;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.SSLSocketFactory;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.SingleConnectionDataSource;

/** Follows the manual from the example to three replicas, and replaces each under load. */
@Tag("slow")
@Tag("alone")
@Tag("replicas")
@EnabledOnOs(OS.LINUX) // Other systems have only one loopback address.
@EnabledIf("io.holdfast.test.Postgres#canTest")
class ExampleRolloutTest {
  private static final Page MANUAL = Page.ofDocs("operations/deploying.md");
  private static final int HTTP = 8080;

  /** The pods to which the service sends requests. */
  private final List<Pod> endpoints = new CopyOnWriteArrayList<>();

  @TempDir private Path folder;

  @Test
  void formOneClusterAndARollingRestartFailsNoCall() throws Exception {
    ConsumerBuild build = new ConsumerBuild(folder);
    build.ofExample("package", "-Dmaven.test.skip");
    Path project = build.project();
    try (SecuredCassandra cassandra = new SecuredCassandra(folder);
        Postgres postgres = new Postgres();
        Connection connection = DriverManager.getConnection(postgres.url());
        Kubelet kubelet = new Kubelet(folder)) {
      JdbcTemplate sql = new JdbcTemplate(new SingleConnectionDataSource(connection, true));
      Path settings = project.resolve("kubernetes/kustomization.yaml");
      Files.writeString(
          settings,
          Files.readString(settings)
              .replaceFirst(
                  "(?<=CASSANDRA_CONTACT_POINT=).*",
                  "127.0.0.1:" + cassandra.node.contactPoint().getPort()));
      cassandra.execute(MANUAL.blocks("sql").get(0).code().replace(": 3}", ": 1}"));
      sql.execute(Files.readString(project.resolve("src/main/resources/schema.sql")));
      createSecrets(project, cassandra, postgres);

      Workload job = new Workload(project, folder.resolve("job"), "schema-job.yaml");
      Workload replica =
          new Workload(project, folder.resolve("node"), "base/deployment.yaml", "deployment.yaml");
      assertThat(job.start(kubelet, "schema").exitCode()).isZero();
      for (int i = 0; i < 3; i++) {
        endpoints.add(replica.start(kubelet, "holdfast"));
      }
      endpoints.forEach(Pod::awaitReady);
      endpoints.forEach(pod -> pod.awaitMembers(endpoints));
      assertSpeaksTls(endpoints.get(0));
      assertThat(cassandra.administrator.execute("SELECT * FROM system_views.clients").all())
          .filteredOn(client -> "orders_node".equals(client.getString("username")))
          .hasSizeGreaterThanOrEqualTo(3)
          .allMatch(client -> client.getBoolean("ssl_enabled"));

      assertThat(job.start(kubelet, "schema").exitCode())
          .as("the job of the next rollout")
          .isZero();
      int orders = rollOutUnderLoad(kubelet, replica);

      await()
          .untilAsserted(() ->
              assertThat(sql.queryForObject("SELECT COUNT(parcel) FROM order_list", Integer.class))
                  .isEqualTo(orders));
      assertThat(endpoints.get(0).get(HTTP, "/actuator/prometheus")).contains("holdfast_");
    }
  }

  /** Returns the number of orders. */
  private int rollOutUnderLoad(Kubelet kubelet, Workload replica) throws Exception {
    try (Load load = new Load(2, Duration.ofMillis(150), this::placeAndShip)) {
      for (Pod old : List.copyOf(endpoints)) {
        Pod added = replica.start(kubelet, "holdfast");
        added.awaitReady();
        endpoints.set(endpoints.indexOf(old), added);
        load.awaitProgress(); // In place of the preStop hook.
        kubelet.delete(old);
        endpoints.forEach(pod -> pod.awaitMembers(endpoints));
      }
      load.awaitProgress();
      return load.finish().stream().mapToInt(Integer::intValue).sum();
    }
  }

  private void placeAndShip(int client, int number) throws Exception {
    String order = "/orders/%s-%s".formatted(client, number);
    endpoints.get(number % 3).put(HTTP, order, "{\"item\": \"book\", \"quantity\": 2}");
    assertThat(
            endpoints.get((number + 1) % 3).put(HTTP, order + "/parcel", "{\"parcel\": \"P-1\"}"))
        .contains("book", "P-1");
  }

  private void createSecrets(Path project, SecuredCassandra cassandra, Postgres postgres)
      throws Exception {
    String script = MANUAL.blocks("sh").get(1).code();
    assertThat(script).startsWith("mkdir").doesNotContain("kubectl");
    Path log = folder.resolve("secrets.log");
    ProcessBuilder shell =
        new ProcessBuilder("bash", "-euc", script)
            .directory(project.toFile())
            .redirectErrorStream(true)
            .redirectOutput(log.toFile());
    shell
        .environment()
        .putAll(
            Map.of(
                "PATH",
                Kubelet.JAVA.getParent() + ":" + System.getenv("PATH"),
                "NODE_PASSWORD",
                "node-password",
                "OPERATOR_PASSWORD",
                "operator-password",
                "CASSANDRA_CA",
                cassandra.certificate.toString(),
                "DATABASE_URL",
                postgres.url()));
    int exitCode = Patience.get(shell.start().onExit()).exitValue();
    assertThat(exitCode).as("%s", Files.readString(log)).isZero();
  }

  /** The node shows a certificate, whose private authority this JVM does not know. */
  private static void assertSpeaksTls(Pod pod) throws IOException {
    try (SSLSocket socket =
        (SSLSocket) SSLSocketFactory.getDefault().createSocket(pod.ip(), 17_355)) {
      socket.setSoTimeout((int) Patience.LIMIT.toMillis());
      assertThatThrownBy(socket::startHandshake).hasCauseInstanceOf(CertificateException.class);
    }
  }
}
