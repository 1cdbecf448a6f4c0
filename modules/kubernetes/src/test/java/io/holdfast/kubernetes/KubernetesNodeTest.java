// SPDX-License-Identifier: Apache-2.0
package io.holdfast.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.holdfast.internal.query.ToolSystems;
import io.holdfast.test.FreePort;
import io.holdfast.test.KubernetesApi;
import io.holdfast.test.KubernetesApi.State;
import io.holdfast.test.Patience;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.pekko.actor.AbstractActor;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.actor.Props;
import org.apache.pekko.cluster.Cluster;
import org.apache.pekko.cluster.Member;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Actor systems as pods. Their application never gets ready, so no probe asks for Cassandra. */
class KubernetesNodeTest {
  private static KubernetesApi api;

  private final HttpClient http = HttpClient.newHttpClient();
  private final List<ActorSystem> systems = new ArrayList<>();
  private final Map<String, Integer> ports = new HashMap<>();
  private String ip = "127.0.0.1";

  @BeforeAll
  static void startApiServer(@TempDir Path folder) throws Exception {
    api = new KubernetesApi(folder);
  }

  @AfterAll
  static void stopApiServer() {
    api.close();
  }

  @AfterEach
  void stopPods() throws Exception {
    api.forbid(false);
    ports.keySet().forEach(api::remove);
    for (ActorSystem system : systems) {
      stop(system);
    }
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          pekko.cluster.seed-nodes                   | ["pekko://holdfast@127.0.0.1:17355"] | remove the setting
          pekko.remote.artery.canonical.hostname     | "0.0.0.0" | other pods reach this one at 127.0.0.1
          pekko.actor.provider                       | "local"   | must be cluster
          pekko.cluster.downing-provider-class       | ""        | name a provider
          pekko.extensions | ["org.apache.pekko.management.cluster.bootstrap.ClusterBootstrap"] | remove it
          holdfast.kubernetes.pod-ip                 | ""        | POD_IP from status.podIP
          holdfast.kubernetes.api-host               | ""        | turn holdfast.kubernetes.enabled off
          holdfast.kubernetes.label-value            | "app=shop" | only the label's value
          holdfast.kubernetes.port                   | 0         | from 1 to 65,535
          """)
  void refusesASettingWithItsRemedy(String path, String value, String remedy) {
    String setting = path + " = " + value;
    assertThatThrownBy(() -> PodSettings.of(config("a", setting)))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContainingAll(setting, remedy);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "transport = tls-tcp, ssl.config-ssl-engine.require-mutual-authentication = off"
      })
  void refusesRemotingThatAnyPodCanUse(String artery) {
    assertThatThrownBy(() -> PodSettings.of(unguarded(artery)))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContainingAll("holdfast.kubernetes.remoting-guarded", "tls-tcp");
  }

  @Test
  void tlsWithClientCertificatesNeedsNoDeclaredGuard() {
    assertThat(PodSettings.of(unguarded("transport = tls-tcp")).name()).isEqualTo("a");
  }

  /** With the default of {@code remoting-guarded}. */
  private Config unguarded(String artery) {
    return config("a", "pekko.remote.artery { %s }".formatted(artery))
        .withoutPath("holdfast.kubernetes.remoting-guarded")
        .withFallback(ConfigFactory.defaultReference());
  }

  /** The console in a service reads with such a system. */
  @Test
  void aSystemThatReadsBesideANodeIsNoPod() {
    ActorSystem reading = ToolSystems.startReadOnlyBeside(start("a", ""));
    systems.add(reading);
    assertThat(reading.settings().config().getBoolean("holdfast.kubernetes.enabled")).isFalse();
  }

  @Test
  void withoutItsDefaultsTheStartNamesTheInclude() {
    Config config = ConfigFactory.parseString("holdfast.kubernetes.enabled = on");
    assertThatThrownBy(() -> ActorSystem.create("holdfast", config))
        .hasMessageContaining("include classpath(\"io/holdfast/kubernetes.conf\")");
  }

  @Test
  void aSinglePodFoundsAClusterAndIsAliveUntilItsSystemEnds() throws Exception {
    list("a", "shop", State.RUNNING);
    ActorSystem system = start("a", "");
    awaitProblem("a", "the shop is not ready");
    assertThat(probe("a", "/alive").statusCode()).isEqualTo(200);
    stop(system);
    assertThatThrownBy(() -> probe("a", "/alive")).isInstanceOf(IOException.class);
  }

  @Test
  @Tag("slow")
  @Tag("tooling")
  void aDownedNodeWhoseShutdownHangsIsNotAlive() throws Exception {
    list("a", "shop", State.RUNNING);
    String shortPhases =
        ConfigFactory.load().getObject("pekko.coordinated-shutdown.phases").keySet().stream()
            .map("pekko.coordinated-shutdown.phases.%s.timeout = 300 ms\n"::formatted)
            .collect(Collectors.joining());
    ActorSystem system = start("a", shortPhases);
    awaitProblem("a", "the shop is not ready");
    CompletableFuture<Void> mayStop = new CompletableFuture<>();
    system.actorOf(Props.create(SlowToStop.class, () -> new SlowToStop(mayStop)));
    try {
      Cluster.get(system).down(Cluster.get(system).selfAddress());
      await().until(() -> probe("a", "/alive").statusCode() == 503);
      assertThat(probe("a", "/alive").body()).contains("shutdown");
    } finally {
      mayStop.complete(null);
    }
  }

  private static final class SlowToStop extends AbstractActor {
    private final CompletableFuture<Void> mayStop;

    SlowToStop(CompletableFuture<Void> mayStop) {
      this.mayStop = mayStop;
    }

    @Override
    public Receive createReceive() {
      return emptyBehavior();
    }

    @Override
    public void postStop() {
      mayStop.join();
    }
  }

  @ParameterizedTest
  @CsvSource({"401, token", "403, role", "429, busy"})
  void eachRefusalOfTheApiServerHasItsOwnAdvice(int status, String advice) {
    api.refuseWith(status);
    assertThatThrownBy(() -> new ApiServer(PodSettings.of(config("a", ""))).pods("app=shop"))
        .hasMessageContaining("status " + status)
        .satisfies(failure ->
            assertThat(Stream.of("token", "role", "busy").filter(failure.getMessage()::contains))
                .containsExactly(advice));
  }

  @Test
  @Tag("slow")
  @Tag("tooling")
  void saysWhatItWaitsForAndContinuesWhenThatIsFixed() {
    api.forbid(true);
    start("a", "");
    awaitProblem("a", "status 403", "get and list pods");
    api.put("a", "shop", ip, port("other"), State.RUNNING);
    api.forbid(false);
    awaitProblem("a", "declares port " + port("a"));
    list("b", "shop", State.RUNNING);
    list("c", "shop", State.RUNNING);
    list("d", "bank", State.RUNNING);
    list("a", "shop", State.RUNNING);
    awaitProblem("a", "the pods [b, c] do not answer");
    list("b", "shop", State.CRASHED);
    list("c", "shop", State.TERMINATING);
    awaitProblem("a", "the shop is not ready");
  }

  @Test
  @Tag("slow")
  @Tag("tooling")
  void aCrashedNodeRejoinsAtItsOldAddress() throws Exception {
    List.of("a", "b", "c").forEach(pod -> list(pod, "shop", State.RUNNING));
    String address = "pekko.remote.artery.canonical.port = " + port("remoting");
    ActorSystem crashing = start("a", address);
    ActorSystem survivor = start("b", "");
    start("c", "");
    List.of("a", "b", "c").forEach(pod -> awaitProblem(pod, "the shop is not ready"));
    stop(crashing);
    Cluster restarted = Cluster.get(start("a", address));
    await()
        .untilAsserted(() ->
            assertThat(Cluster.get(survivor).state().getMembers())
                .hasSize(3)
                .allMatch(Report::isActive)
                .map(Member::uniqueAddress)
                .contains(restarted.selfUniqueAddress()));
  }

  @Test
  @Tag("slow")
  @Tag("tooling")
  void podsJoinAFounderThatWaitsForMoreMembers() {
    List<String> pods = List.of("a", "b", "c");
    pods.forEach(pod -> list(pod, "shop", State.RUNNING));
    pods.forEach(pod -> start(pod, "pekko.cluster.min-nr-of-members = 2"));
    awaitOneCluster();
  }

  @Test
  @Tag("slow")
  @Tag("tooling")
  void aRelabelledPodFoundsNothing() {
    list("a", "debugging", State.RUNNING);
    start("a", "holdfast.kubernetes.label-value = shop");
    awaitProblem("a", "does not list the pod a", "app=shop");
    list("a", "shop", State.RUNNING);
    awaitProblem("a", "the shop is not ready");
  }

  /** The pod that may not found a cluster has the lowest address. */
  @Test
  @Tag("slow")
  @Tag("tooling")
  void withNewClustersForbiddenAPodOnlyJoins() {
    List<String> pods = Stream.of("a", "b").sorted(Comparator.comparingInt(this::port)).toList();
    list(pods.get(0), "shop", State.RUNNING);
    start(pods.get(0), "holdfast.kubernetes.new-cluster-enabled = off");
    awaitProblem(pods.get(0), "new-cluster-enabled is off");
    list(pods.get(1), "shop", State.RUNNING);
    start(pods.get(1), "");
    awaitOneCluster();
  }

  @Test
  @Tag("slow")
  @Tag("tooling")
  void podsWithIpv6AddressesFormACluster() {
    ip = "::1";
    assertThatThrownBy(() -> PodSettings.of(config("a", "")))
        .hasMessageContaining("KubernetesNode.withPodAddress");
    List<String> pods = List.of("a", "b");
    pods.forEach(pod -> list(pod, "shop", State.RUNNING));
    pods.forEach(pod -> start(pod, ""));
    awaitOneCluster();
    awaitProblem("a", "the shop is not ready");
  }

  private void awaitOneCluster() {
    await()
        .untilAsserted(() ->
            assertThat(systems)
                .allSatisfy(system ->
                    assertThat(Cluster.get(system).state().getMembers())
                        .hasSameSizeAs(systems)
                        .allMatch(Report::isActive)));
  }

  private int port(String pod) {
    return ports.computeIfAbsent(pod, name -> FreePort.on(ip));
  }

  private void list(String pod, String app, State state) {
    api.put(pod, app, ip, port(pod), state);
  }

  private Config config(String pod, String settings) {
    String file =
        """
        include classpath("io/holdfast/kubernetes.conf")
        POD_NAME = %s
        POD_IP = "%s"
        holdfast.kubernetes { port = %s, service-account = "%s", remoting-guarded = on }
        pekko.remote.artery.canonical.port = 0
        pekko.cluster.jmx.enabled = off
        pekko.coordinated-shutdown.run-by-actor-system-terminate = off
        """
            .formatted(pod, ip, port(pod), api.serviceAccount());
    return ConfigFactory.load(
        ConfigFactory.parseString(file + settings)
            .withFallback(ConfigFactory.parseMap(api.environment())));
  }

  private ActorSystem start(String pod, String settings) {
    ActorSystem system =
        ActorSystem.create("holdfast", KubernetesNode.withPodAddress(config(pod, settings)));
    systems.add(system);
    KubernetesNode.get(system).readyWhen("the shop", () -> false);
    return system;
  }

  /** The node does not leave its cluster. */
  private static void stop(ActorSystem system) throws Exception {
    system.terminate();
    Patience.get(system.getWhenTerminated());
  }

  private void awaitProblem(String pod, String... parts) {
    await()
        .untilAsserted(() -> {
          HttpResponse<String> response = probe(pod, "/ready");
          assertThat(response.body()).contains(parts);
          assertThat(response.statusCode()).isEqualTo(503);
        });
  }

  private HttpResponse<String> probe(String pod, String path) throws Exception {
    URI address = URI.create("http://%s:%s%s".formatted(PodSettings.host(ip), port(pod), path));
    return http.send(HttpRequest.newBuilder(address).build(), HttpResponse.BodyHandlers.ofString());
  }
}
