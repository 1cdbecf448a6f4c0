// SPDX-License-Identifier: Apache-2.0
package io.holdfast.console.internal.http;

import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import org.apache.pekko.http.javadsl.model.HttpRequest;

/**
 * Protects a node from web pages of other sites, which a browser on the same machine or network may
 * show. Such a page can send requests to the node. It can also give its own host name the node's
 * address (DNS rebinding), and then read the answers, too. Thread-safe.
 */
final class TrustedHosts {
  private static final Pattern LOOPBACK =
      Pattern.compile("localhost|127(\\.\\d{1,3}){3}|\\[?(::1|0:0:0:0:0:0:0:1)]?");

  /** The values of Sec-Fetch-Site for requests of this node's own page, and of no page. */
  private static final Set<String> OWN_SITE = Set.of("same-origin", "none");

  private final Set<String> allowed = new HashSet<>();

  /** The names of the node itself. */
  private final Set<String> own = new HashSet<>();

  private final String advertisedAddress;
  private final String section;

  /**
   * @param nodeHost the host at which other nodes reach this one
   */
  TrustedHosts(HttpSettings settings, String nodeHost) {
    settings.allowedHosts().forEach(name -> allowed.add(name.toLowerCase(Locale.ROOT)));
    for (String name : List.of(settings.advertisedHost(), settings.host(), nodeHost)) {
      own.add(name.toLowerCase(Locale.ROOT));
    }
    section = settings.section();
    advertisedAddress = settings.advertisedAddress().replaceFirst("/$", "");
  }

  /**
   * Checks that a request names this node as its host.
   *
   * @throws Problem if it names another host
   */
  void checkHost(HttpRequest request) {
    String host = request.getUri().getHost().address();
    if (!isTrusted(host)) {
      throw Problem.of(
              421,
              "unknown-host",
              "this node does not serve that host; %s.allowed-hosts names further hosts"
                  .formatted(section))
          .with("value", host);
    }
  }

  /**
   * Checks that no web page of another site has sent a request.
   *
   * @throws Problem if one has
   */
  void checkSite(HttpRequest request) {
    Optional<String> site = StreamRoutes.header(request, "Sec-Fetch-Site");
    Optional<String> origin = StreamRoutes.header(request, "Origin");
    if (!site.map(OWN_SITE::contains).orElse(true)
        || !origin.map(from -> isOwn(from, request)).orElse(true)) {
      throw Problem.of(403, "cross-site", "a web page of another site may not use this API")
          .with("value", origin.or(() -> site).orElse(""));
    }
  }

  /**
   * Whether the origin is that of the request itself, or that of a proxy. Another port of the same
   * host is another site.
   */
  private boolean isOwn(String origin, HttpRequest request) {
    String authority = origin.replaceFirst("^https?://", "");
    return authority.equalsIgnoreCase(StreamRoutes.header(request, "Host").orElse(""))
        || (!origin.isEmpty() && origin.equalsIgnoreCase(advertisedAddress))
        || allowed.contains(authority.replaceFirst(":\\d+$", "").toLowerCase(Locale.ROOT));
  }

  /** Whether only programs on the same machine reach this host. */
  static boolean isLoopback(String host) {
    return LOOPBACK.matcher(host.toLowerCase(Locale.ROOT)).matches();
  }

  private boolean isTrusted(String host) {
    String name = host.toLowerCase(Locale.ROOT);
    return isLoopback(name) || own.contains(name) || allowed.contains(name);
  }
}
