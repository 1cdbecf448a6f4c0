// SPDX-License-Identifier: Apache-2.0
package io.holdfast.it.process;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.test.Patience;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketException;
import java.util.Optional;

/**
 * An HTTP request to place an order, without its body. The server has accepted it: it has asked for
 * the body.
 */
record AcceptedRequest(int order, Socket socket) {
  private static final byte[] BODY = "{\"item\":\"tea\",\"quantity\":1}".getBytes(US_ASCII);
  private static final String CONTINUE = "HTTP/1.1 100 \r\n\r\n";

  /**
   * How Tomcat answers once it takes no more requests: with 503, or with 400, because it then does
   * not read the head and so misses the header {@code Host}.
   */
  private static final String REFUSAL = "(?s)HTTP/1.1 (503|400) .*";

  /**
   * Sends a request. Empty if the server refuses the connection, closes it, or refuses the request
   * without having asked for the body.
   */
  static Optional<AcceptedRequest> send(int port, int order) throws IOException {
    String head =
        """
        PUT /orders/%s HTTP/1.1
        Host: localhost
        Connection: close
        Expect: 100-continue
        Idempotency-Key: key-%s
        Content-Type: application/json
        Content-Length: %s

        """
            .formatted(order, order, BODY.length)
            .replace("\n", "\r\n");
    Socket socket = new Socket();
    try {
      socket.setSoTimeout((int) Patience.LIMIT.toMillis());
      socket.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
      socket.getOutputStream().write(head.getBytes(US_ASCII));
      String answer = new String(socket.getInputStream().readNBytes(CONTINUE.length()), US_ASCII);
      if (answer.equals(CONTINUE)) {
        return Optional.of(new AcceptedRequest(order, socket));
      }
      assertThat(answer).matches(refusal -> refusal.isEmpty() || refusal.matches(REFUSAL));
    } catch (SocketException refused) {
      // No answer can come.
    }
    socket.close();
    return Optional.empty();
  }

  /** Sends the body, and returns the answer. */
  String complete() throws IOException {
    try (socket) {
      socket.getOutputStream().write(BODY);
      return new String(socket.getInputStream().readAllBytes(), US_ASCII);
    }
  }
}
