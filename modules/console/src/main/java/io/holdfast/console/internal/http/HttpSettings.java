// SPDX-License-Identifier: Apache-2.0
package io.holdfast.console.internal.http;

import com.typesafe.config.Config;
import java.net.InetSocketAddress;
import java.net.URI;
import java.time.Duration;
import java.util.List;

/**
 * The settings of an HTTP server.
 *
 * @param allowedHosts further names by which clients may address the node
 * @param trustedProxies IP addresses and networks of proxies that name the clients of their
 *     requests
 * @param certificateFile the certificate for TLS; empty for plain HTTP
 * @param token that every API request must contain; empty for none
 * @param maxBytesInFlight about the memory for all bodies, and their JSON, at a time
 * @param headerTimeout how long a connection may wait for a complete request head
 * @param searchTime how long a request may search the feed
 * @param section the path of these settings, for messages
 */
public record HttpSettings(
    String host,
    int port,
    String advertisedAddress,
    List<String> allowedHosts,
    List<String> trustedProxies,
    String certificateFile,
    String keyFile,
    String token,
    long maxBodyBytes,
    long maxImportBytes,
    long maxBytesInFlight,
    Duration headerTimeout,
    Duration bodyTimeout,
    int maxConnectionsPerClient,
    int maxEventStreams,
    int maxEventStreamsPerClient,
    Duration searchTime,
    String section) {

  /** The settings of a node of the sample application, which has its own section. */
  public static HttpSettings of(Config config) {
    return at(config, "holdfast.sample.http");
  }

  /**
   * Checks that a server outside loopback has a token.
   *
   * @throws IllegalArgumentException if other machines could use the API without a token
   */
  public static void requireToken(String section, String host, String token) {
    if (token.isEmpty() && !TrustedHosts.isLoopback(host)) {
      throw new IllegalArgumentException(
          "%s.host is '%s', which other machines may reach; set %s.token to a secret of your own, or listen on 127.0.0.1"
              .formatted(section, host, section));
    }
  }

  static HttpSettings at(Config config, String section) {
    Config http = config.getConfig(section);
    return new HttpSettings(
        http.getString("host"),
        http.getInt("port"),
        http.getString("advertised-address"),
        http.getStringList("allowed-hosts"),
        http.getStringList("trusted-proxies"),
        http.getString("certificate-file"),
        http.getString("key-file"),
        http.getString("token"),
        http.getBytes("max-body-bytes"),
        http.getBytes("max-import-bytes"),
        http.getBytes("max-bytes-in-flight"),
        http.getDuration("header-timeout"),
        http.getDuration("body-timeout"),
        http.getInt("max-connections-per-client"),
        http.getInt("max-event-streams"),
        http.getInt("max-event-streams-per-client"),
        http.getDuration("search-time"),
        section);
  }

  boolean hasTls() {
    return !certificateFile.isEmpty() || !keyFile.isEmpty();
  }

  /** The address at which clients reach a node that is bound to {@code bound}. */
  public URI address(InetSocketAddress bound) {
    return advertisedAddress.isEmpty()
        ? address(host, bound.getPort())
        : URI.create(advertisedAddress);
  }

  /**
   * The address at which other nodes reach a node that is bound to {@code bound}. Clients may reach
   * it at another one, for example from outside its containers. If the node listens on loopback,
   * nodes on other machines reach it like clients, through a proxy.
   *
   * @param nodeHost the host at which Pekko reaches the node
   */
  public URI addressForNodes(InetSocketAddress bound, String nodeHost) {
    boolean isBehindProxy =
        bound.getAddress().isLoopbackAddress() && !TrustedHosts.isLoopback(nodeHost);
    if (isBehindProxy && !advertisedAddress.isEmpty()) {
      return URI.create(advertisedAddress.replaceFirst("/$", ""));
    }
    // Without a proxy, nobody answers there. At the loopback address, a node would ask itself.
    boolean isOwnHost = !isBehindProxy && !bound.getAddress().isAnyLocalAddress();
    return address(isOwnHost ? host : nodeHost, bound.getPort());
  }

  private URI address(String name, int port) {
    return URI.create(
        "%s://%s:%s"
            .formatted(
                hasTls() ? "https" : "http", name.contains(":") ? "[" + name + "]" : name, port));
  }

  /** The host by which others reach the node. An IPv6 address has no brackets. */
  String advertisedHost() {
    return advertisedAddress.isEmpty()
        ? host
        : String.valueOf(URI.create(advertisedAddress).getHost()).replaceAll("[\\[\\]]", "");
  }
}
