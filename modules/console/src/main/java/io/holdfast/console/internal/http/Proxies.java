// SPDX-License-Identifier: Apache-2.0
package io.holdfast.console.internal.http;

import java.math.BigInteger;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;
import org.apache.pekko.http.javadsl.model.AttributeKeys;
import org.apache.pekko.http.javadsl.model.Host;
import org.apache.pekko.http.javadsl.model.HttpRequest;
import org.apache.pekko.http.javadsl.model.RemoteAddress;
import org.apache.pekko.http.javadsl.model.headers.XForwardedFor;
import org.apache.pekko.http.scaladsl.model.IllegalUriException;

/**
 * Finds the clients of requests that trusted proxies pass on, by {@code X-Forwarded-For}. Otherwise
 * all these clients would share the limits of one, and one of them could use them up. Thread-safe.
 */
final class Proxies {
  private final List<Network> trusted;

  /** The addresses that begin with the same bits. */
  private record Network(InetAddress address, int bits) {
    static Network parse(String text, String section) {
      String[] parts = text.split("/", 2);
      try {
        Host host = Host.create(parts[0]);
        // The address of a name would be looked up.
        if (host.isIPv4() || host.isIPv6()) {
          InetAddress address = host.getInetAddresses().iterator().next();
          int all = Byte.SIZE * address.getAddress().length;
          int bits = parts.length == 1 ? all : Integer.parseInt(parts[1]);
          if (bits >= 0 && bits <= all) {
            return new Network(address, bits);
          }
        }
      } catch (IllegalUriException | NumberFormatException e) {
        // The exception below says what is right.
      }
      throw new IllegalArgumentException(
          "%s.trusted-proxies: '%s' is neither an IP address nor a network such as 10.0.0.0/8"
              .formatted(section, text));
    }

    boolean has(InetAddress other) {
      byte[] bytes = other.getAddress();
      int rest = Byte.SIZE * bytes.length - bits;
      return bytes.length == address.getAddress().length
          && new BigInteger(1, bytes)
              .shiftRight(rest)
              .equals(new BigInteger(1, address.getAddress()).shiftRight(rest));
    }
  }

  /**
   * Reads the settings.
   *
   * @throws IllegalArgumentException if one of the proxies is no address
   */
  Proxies(HttpSettings settings) {
    this.trusted =
        settings.trustedProxies().stream()
            .map(text -> Network.parse(text, settings.section()))
            .toList();
  }

  /** The request, with the address of its client instead of that of a trusted proxy. */
  HttpRequest fromClient(HttpRequest request) {
    RemoteAddress sender = request.getAttribute(AttributeKeys.remoteAddress).orElse(null);
    if (sender == null || !isTrusted(sender)) {
      return request;
    }
    // Each proxy appends the address that it sees, and a client can send any address before them.
    List<RemoteAddress> addresses = new ArrayList<>();
    for (XForwardedFor header : request.getHeaders(XForwardedFor.class)) {
      header.getAddresses().forEach(addresses::add);
    }
    RemoteAddress client = sender;
    for (int i = addresses.size() - 1; i >= 0 && isTrusted(client); i--) {
      client = addresses.get(i);
    }
    return request.addAttribute(AttributeKeys.remoteAddress, client);
  }

  private boolean isTrusted(RemoteAddress address) {
    return address
        .getAddress()
        .filter(ip -> trusted.stream().anyMatch(network -> network.has(ip)))
        .isPresent();
  }
}
