// SPDX-License-Identifier: Apache-2.0
package io.holdfast.console.internal.http;

import com.typesafe.config.Config;
import io.holdfast.internal.pekko.PortableCalls;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.http.javadsl.Http;
import org.apache.pekko.http.javadsl.ServerBinding;
import org.apache.pekko.http.javadsl.ServerBuilder;
import org.apache.pekko.http.javadsl.model.AttributeKeys;
import org.apache.pekko.http.javadsl.model.HttpEntities;
import org.apache.pekko.http.javadsl.model.HttpEntity;
import org.apache.pekko.http.javadsl.model.HttpHeader;
import org.apache.pekko.http.javadsl.model.HttpMethods;
import org.apache.pekko.http.javadsl.model.HttpRequest;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.http.javadsl.model.ResponseEntity;
import org.apache.pekko.http.javadsl.model.headers.RawHeader;
import org.apache.pekko.http.javadsl.server.AllDirectives;
import org.apache.pekko.http.javadsl.server.ExceptionHandler;
import org.apache.pekko.http.javadsl.server.RejectionHandler;
import org.apache.pekko.http.javadsl.server.Route;
import org.apache.pekko.http.javadsl.settings.ServerSettings;
import org.apache.pekko.io.Inet;
import org.apache.pekko.stream.javadsl.Flow;
import org.apache.pekko.util.ByteString;

/**
 * The HTTP server of a node. Every error that it answers is a {@link Problem} with an outcome, also
 * if Pekko HTTP refuses a request or ends the waiting for a response.
 */
public final class Server extends AllDirectives {
  /** Some proxies keep responses without such a header for minutes. */
  private static final HttpHeader NO_CACHE = RawHeader.create("Cache-Control", "no-cache");

  private final Connections connections;
  private final Proxies proxies;

  private Server(Connections connections, Proxies proxies) {
    this.connections = connections;
    this.proxies = proxies;
  }

  /**
   * Starts to serve a route.
   *
   * @throws IllegalArgumentException if the files for TLS or the proxies cannot be used
   */
  public static CompletionStage<ServerBinding> bind(
      ActorSystem<?> system, HttpSettings settings, Route route) {
    Http http = Http.get(system);
    ServerBuilder server = http.newServerAt(settings.host(), settings.port());
    if (settings.hasTls()) {
      NodeCertificate certificate = new NodeCertificate(settings);
      http.setDefaultClientHttpsContext(certificate.forNodes());
      server = server.enableHttps(certificate.forClients());
    }
    return bind(system, settings, server, route);
  }

  /** The same inside a service, whose HTTP clients and other servers keep their settings. */
  static CompletionStage<ServerBinding> bindApart(
      ActorSystem<?> system, HttpSettings settings, Config pekko, Route route) {
    ServerBuilder server =
        Http.get(system)
            .newServerAt(settings.host(), settings.port())
            .withSettings(ServerSettings.create(pekko));
    return bind(
        system,
        settings,
        settings.hasTls() ? server.enableHttps(new NodeCertificate(settings).forClients()) : server,
        route);
  }

  private static CompletionStage<ServerBinding> bind(
      ActorSystem<?> system, HttpSettings settings, ServerBuilder server, Route route) {
    Connections connections = new Connections(system, settings);
    return server
        .adaptSettings(defaults ->
            defaults
                .withSocketOptions(with(defaults.getSocketOptions(), connections))
                .withRawRequestUriHeader(true)
                .withRemoteAddressAttribute(true)
                .withTerminationDeadlineExceededResponse(
                    Failures.unknown("the node is being stopped").response()))
        .bindFlow(new Server(connections, new Proxies(settings)).counted(route).flow(system));
  }

  private static List<Inet.SocketOption> with(
      Iterable<Inet.SocketOption> options, Inet.SocketOption more) {
    List<Inet.SocketOption> all = new ArrayList<>();
    options.forEach(all::add);
    all.add(more);
    return all;
  }

  /** The client that sent a request. */
  static String client(HttpRequest request) {
    return request
        .getAttribute(AttributeKeys.remoteAddress)
        .flatMap(remote -> remote.getAddress())
        .map(Server::client)
        .orElse("");
  }

  /** The client with an IP address. All addresses of an IPv6 network (/64) count as one client. */
  static String client(InetAddress address) {
    return address instanceof Inet6Address
        ? HexFormat.of().formatHex(address.getAddress(), 0, 8)
        : address.getHostAddress();
  }

  /**
   * Tells {@link #connections} about each request and the end of its response. Larger responses are
   * sent in pieces, so that their end is known, and so that the time without any progress is
   * limited.
   */
  private Route counted(Route route) {
    return extractRequest(request -> {
      Connections.Exchange exchange = connections.begin(request);
      return mapResponse(
          response -> counted(exchange, request, response),
          () -> mapRequest(proxies::fromClient, () -> withProblems(route)));
    });
  }

  private HttpResponse counted(
      Connections.Exchange exchange, HttpRequest request, HttpResponse response) {
    ResponseEntity entity = response.entity();
    int held = entity instanceof HttpEntity.Strict strict ? strict.getData().size() : 0;
    if (entity instanceof HttpEntity.Strict && held <= Pieces.BYTES) {
      exchange.end();
      return response;
    }
    // The client of a change learns its result in any case.
    if (held > 0 && !exchange.hold(client(proxies.fromClient(request)), held) && isRead(request)) {
      exchange.end();
      return Problem.of(429, "overloaded", "this node holds as many unread responses as it may")
          .retryAfter(1)
          .response();
    }
    var bytes =
        entity
            .getDataBytes()
            .via(new Pieces())
            .via(
                Flow.<ByteString>create()
                    .watchTermination((before, ended) -> {
                      ended.whenComplete((done, failure) -> exchange.end());
                      return before;
                    }));
    OptionalLong length = entity.getContentLengthOption();
    return response.withEntity(
        length.isPresent()
            ? HttpEntities.create(entity.getContentType(), length.getAsLong(), bytes)
            : HttpEntities.createChunked(entity.getContentType(), bytes));
  }

  private Route withProblems(Route route) {
    ExceptionHandler exceptions =
        ExceptionHandler.of(
            PortableCalls.partial(
                Throwable.class,
                failure -> true,
                failure -> complete(Failures.problem(failure).response())));
    return withRequestTimeoutResponse(
        Server::noAnswer,
        () ->
            mapResponse(
                Server::refusedByProblem,
                () ->
                    respondWithDefaultHeader(
                        NO_CACHE,
                        () -> route.seal(RejectionHandler.defaultHandler(), exceptions))));
  }

  private static boolean isRead(HttpRequest request) {
    return request.method().equals(HttpMethods.GET) || request.method().equals(HttpMethods.HEAD);
  }

  private static HttpResponse noAnswer(HttpRequest request) {
    return (isRead(request) ? Failures.unavailable() : Failures.unknown("no answer in time"))
        .response();
  }

  /**
   * Pekko HTTP refuses some requests itself, for example conditional ones. This turns its responses
   * into problems.
   */
  private static HttpResponse refusedByProblem(HttpResponse response) {
    if (!response.status().isFailure() || Problem.isProblem(response)) {
      return response;
    }
    return Problem.of(response.status().intValue(), "refused", detail(response))
        .response()
        .addHeaders(response.getHeaders());
  }

  private static String detail(HttpResponse response) {
    return response.entity() instanceof HttpEntity.Strict strict
        ? strict.getData().utf8String()
        : response.status().defaultMessage();
  }
}
