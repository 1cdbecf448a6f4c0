// SPDX-License-Identifier: Apache-2.0
package io.holdfast.console.internal.http;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.holdfast.internal.pekko.PortableCalls;
import java.net.InetAddress;
import java.time.Instant;
import java.util.LinkedHashSet;
import java.util.Set;
import org.apache.pekko.NotUsed;
import org.apache.pekko.http.javadsl.model.AttributeKeys;
import org.apache.pekko.http.javadsl.model.HttpRequest;
import org.apache.pekko.http.javadsl.model.RemoteAddress;
import org.apache.pekko.stream.javadsl.Source;

/**
 * The server-sent event streams that are open. Limits their number: they last as long as their
 * clients want, and would otherwise take all connections of the node. Thread-safe.
 */
public final class EventStreams {
  private static final int MAX_PROGRAM = 200;
  private static final int MAX_TARGET = 1_000;

  private final int max;
  private final int maxOfClient;
  private final Set<Open> open = new LinkedHashSet<>();

  public EventStreams(HttpSettings settings) {
    this.max = settings.maxEventStreams();
    this.maxOfClient = settings.maxEventStreamsPerClient();
  }

  /** One stream. Each is different from all others. */
  private static final class Open {
    private final String client;
    private final String address;
    private final String program;
    private final String target;
    private final Instant since = Instant.now();

    Open(HttpRequest request) {
      this.client = Server.client(request);
      this.address =
          request
              .getAttribute(AttributeKeys.remoteAddress)
              .flatMap(RemoteAddress::getAddress)
              .map(InetAddress::getHostAddress)
              .orElse("");
      this.program = cut(StreamRoutes.header(request, "User-Agent").orElse(""), MAX_PROGRAM);
      this.target = cut(request.getUri().toRelative().toString(), MAX_TARGET);
    }

    private static String cut(String text, int max) {
      return Problem.encodable(text.substring(0, Math.min(text.length(), max)));
    }
  }

  /**
   * Counts a stream while it runs.
   *
   * @throws Problem if there are as many as may be open
   */
  <T> Source<T, NotUsed> limited(HttpRequest request, Source<T, NotUsed> events) {
    String client = Server.client(request);
    if (!hasRoom(client)) {
      throw Problem.of(429, "overloaded", "too many event streams are open")
          .with("limit", ofClient(client) < maxOfClient ? max : maxOfClient)
          .retryAfter(5);
    }
    // A response may never be sent, if its client has gone. It counts from when it is sent.
    return PortableCalls.fromAttributes(attributes -> {
      Open begun = new Open(request);
      return begin(begun)
          ? events.watchTermination((before, ended) -> {
            ended.whenComplete((done, failure) -> end(begun));
            return before;
          })
          : Source.<T>empty();
    });
  }

  private synchronized boolean hasRoom(String client) {
    return open.size() < max && ofClient(client) < maxOfClient;
  }

  private synchronized long ofClient(String client) {
    return open.stream().filter(other -> other.client.equals(client)).count();
  }

  private synchronized boolean begin(Open begun) {
    return hasRoom(begun.client) && open.add(begun);
  }

  private synchronized void end(Open ended) {
    open.remove(ended);
  }

  /** The streams that are open, the oldest first. */
  public synchronized ObjectNode json() {
    ObjectNode json = ApiJson.MAPPER.createObjectNode();
    ArrayNode streams = json.putArray("eventStreams");
    for (Open stream : open) {
      streams
          .addObject()
          .put("client", stream.address)
          .put("program", stream.program)
          .put("target", stream.target)
          .put("since", stream.since.toString());
    }
    return json;
  }
}
