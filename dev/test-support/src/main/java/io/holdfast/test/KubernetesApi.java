// SPDX-License-Identifier: Apache-2.0
package io.holdfast.test;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;

/**
 * Stands in for the API server of Kubernetes, on loopback. It gets and lists the pods of one
 * namespace, over TLS and for one token. Thread-safe.
 */
public final class KubernetesApi implements AutoCloseable {
  /** The password of {@link #keyStore}. */
  public static final String PASSWORD = "changeit";

  private static final String PODS = "/api/v1/namespaces/test/pods";

  /** The state of a pod. */
  public enum State {
    RUNNING,
    CRASHED,
    TERMINATING
  }

  private record Listed(String app, String json) {}

  private final Map<String, Listed> pods = new ConcurrentHashMap<>();
  private final String token = UUID.randomUUID().toString();
  private final Path folder;
  private final HttpsServer server;

  /** The status with which each request is refused; 0 for none. */
  private volatile int refusal;

  /** Starts it, and writes the files of a service account into a folder. */
  public KubernetesApi(Path folder) throws Exception {
    this.folder = Files.createDirectories(folder);
    Path file = folder.resolve("server.p12");
    keyStore(file, folder.resolve("ca.crt"));
    Files.writeString(folder.resolve("token"), token);
    Files.writeString(folder.resolve("namespace"), "test");
    KeyManagerFactory keys = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
    keys.init(KeyStore.getInstance(file.toFile(), PASSWORD.toCharArray()), PASSWORD.toCharArray());
    SSLContext tls = SSLContext.getInstance("TLS");
    tls.init(keys.getKeyManagers(), null, null);
    server = HttpsServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.setHttpsConfigurator(new HttpsConfigurator(tls));
    server.createContext(PODS, this::handle);
    server.start();
  }

  /** Makes a key store for a server at 127.0.0.1, and writes its self-signed certificate as PEM. */
  public static void keyStore(Path file, Path certificate) throws Exception {
    List<String> command = new ArrayList<>();
    command.add(Path.of(System.getProperty("java.home"), "bin", "keytool").toString());
    command.addAll(
        List.of(
            "-J-Xmx64m -genkeypair -alias test -keyalg RSA -dname CN=test -ext san=ip:127.0.0.1,dns:localhost"
                .split(" ")));
    command.addAll(List.of("-storepass", PASSWORD, "-keystore", file.toString()));
    if (Patience.get(new ProcessBuilder(command).start().onExit()).exitValue() != 0) {
      throw new IOException(command + " has failed");
    }
    byte[] encoded =
        KeyStore.getInstance(file.toFile(), PASSWORD.toCharArray())
            .getCertificate("test")
            .getEncoded();
    Files.writeString(
        certificate,
        "-----BEGIN CERTIFICATE-----\n%s\n-----END CERTIFICATE-----\n"
            .formatted(Base64.getMimeEncoder().encodeToString(encoded)));
  }

  public Path serviceAccount() {
    return folder;
  }

  /** The variables that Kubernetes gives each container. */
  public Map<String, String> environment() {
    return Map.of(
        "KUBERNETES_SERVICE_HOST",
        "127.0.0.1",
        "KUBERNETES_SERVICE_PORT",
        Integer.toString(server.getAddress().getPort()));
  }

  /** Adds or replaces a pod, with its label {@code app} and its port {@code management}. */
  public void put(String name, String app, String ip, int port, State state) {
    String deletion =
        state == State.TERMINATING ? ", \"deletionTimestamp\": \"2026-01-01T00:00:00Z\"" : "";
    pods.put(
        name,
        new Listed(
            app,
            """
            {"metadata": {"name": "%s", "labels": {"app": "%s"}%s},
             "spec": {"containers": [{"name": "node", "ports": [{"name": "management", "containerPort": %s}]}]},
             "status": {"phase": "Running", "podIP": "%s", "containerStatuses": [{"name": "node", "state": {"%s": {}}}]}}
            """
                .formatted(
                    name,
                    app,
                    deletion,
                    port,
                    ip,
                    state == State.CRASHED ? "waiting" : "running")));
  }

  public void remove(String name) {
    pods.remove(name);
  }

  /** Takes the service account's role away, or gives it back. */
  public void forbid(boolean isForbidden) {
    refuseWith(isForbidden ? 403 : 0);
  }

  public void refuseWith(int status) {
    refusal = status;
  }

  private void handle(HttpExchange exchange) throws IOException {
    try (exchange) {
      int status = refusal;
      if (status != 0
          || !("Bearer " + token).equals(exchange.getRequestHeaders().getFirst("Authorization"))) {
        exchange.sendResponseHeaders(status == 0 ? 401 : status, -1);
        return;
      }
      Optional<String> found = find(exchange.getRequestURI());
      byte[] body = found.orElse("{}").getBytes(UTF_8);
      exchange.getResponseHeaders().set("Content-Type", "application/json");
      exchange.sendResponseHeaders(found.isPresent() ? 200 : 404, body.length);
      exchange.getResponseBody().write(body);
    }
  }

  private Optional<String> find(URI request) {
    if (!request.getPath().equals(PODS)) {
      return Optional.ofNullable(pods.get(request.getPath().substring(PODS.length() + 1)))
          .map(Listed::json);
    }
    return Optional.of(
        pods.values().stream()
            .filter(pod -> ("labelSelector=app=" + pod.app()).equals(request.getQuery()))
            .map(Listed::json)
            .collect(Collectors.joining(",", "{\"items\": [", "]}")));
  }

  @Override
  public void close() {
    server.stop(0);
  }
}
