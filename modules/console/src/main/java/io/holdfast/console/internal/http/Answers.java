// SPDX-License-Identifier: Apache-2.0
package io.holdfast.console.internal.http;

import com.fasterxml.jackson.databind.JsonNode;
import io.holdfast.internal.pekko.PortableCalls;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.apache.pekko.NotUsed;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.http.javadsl.model.ContentType;
import org.apache.pekko.http.javadsl.model.ContentTypes;
import org.apache.pekko.http.javadsl.model.HttpCharsets;
import org.apache.pekko.http.javadsl.model.HttpEntities;
import org.apache.pekko.http.javadsl.model.HttpRequest;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.http.javadsl.model.MediaTypes;
import org.apache.pekko.http.javadsl.model.headers.RawHeader;
import org.apache.pekko.japi.Pair;
import org.apache.pekko.stream.javadsl.Flow;
import org.apache.pekko.stream.javadsl.Sink;
import org.apache.pekko.stream.javadsl.Source;
import org.apache.pekko.util.ByteString;

/** Builds responses of the API. */
public final class Answers {
  static final ByteString NEW_LINE = ByteString.fromString("\n");

  /**
   * Sent while no line is found. The server, and proxies, close a connection after a minute of
   * silence. A read that fails does so earlier than the first of these lines comes, so that its
   * failure is an error response.
   */
  static final Pieces.Heartbeat EMPTY_LINE = new Pieces.Heartbeat(Duration.ofSeconds(35), NEW_LINE);

  private static final ContentType JSON_LINES =
      ContentTypes.create(MediaTypes.applicationWithFixedCharset("x-ndjson", HttpCharsets.UTF_8));

  private Answers() {}

  public static HttpResponse json(int status, JsonNode body) {
    return HttpResponse.create()
        .withStatus(status)
        .withEntity(HttpEntities.create(ContentTypes.APPLICATION_JSON, ApiJson.write(body)));
  }

  public static HttpResponse ok(JsonNode body) {
    return json(200, body);
  }

  /** A response with one line for each element, streamed as fast as the client reads. */
  public static HttpResponse lines(Source<ByteString, NotUsed> lines) {
    return HttpResponse.create().withEntity(HttpEntities.create(JSON_LINES, lines));
  }

  /**
   * A response with lines that may take long to find, such as the events of a rare type. While none
   * is found, it has an empty line from time to time. A failure before the first line becomes an
   * error response; later damage becomes {@linkplain #orProblem(Source) the last line}.
   */
  public static CompletionStage<HttpResponse> found(
      ActorSystem<?> system, Source<ByteString, NotUsed> lines) {
    return found(system, lines, EMPTY_LINE);
  }

  static CompletionStage<HttpResponse> found(
      ActorSystem<?> system, Source<ByteString, NotUsed> lines, Pieces.Heartbeat emptyLine) {
    AtomicBoolean hasBegun = new AtomicBoolean();
    Flow<ByteString, ByteString, NotUsed> beginning =
        Flow.fromFunction(bytes -> {
          hasBegun.set(true);
          return bytes;
        });
    // A failure must not reach the pieces, or it cuts a line. An empty line begins a response, too.
    Source<ByteString, NotUsed> told = orProblem(lines.via(beginning), hasBegun::get);
    return begun(system, told.via(new Pieces(emptyLine)).via(beginning)).thenApply(Answers::lines);
  }

  /** Ends with a line {@code {"problem": …}} at an event that is damaged or unreadable. */
  public static Source<ByteString, NotUsed> orProblem(Source<ByteString, NotUsed> lines) {
    return orProblem(lines, () -> true);
  }

  private static Source<ByteString, NotUsed> orProblem(
      Source<ByteString, NotUsed> lines, BooleanSupplier hasBegun) {
    return lines.recover(
        PortableCalls.<Throwable, Throwable, ByteString>partial(
            Throwable.class,
            failure -> hasBegun.getAsBoolean() && Failures.isLasting(failure),
            failure ->
                line(
                    ApiJson.MAPPER
                        .createObjectNode()
                        .set("problem", Failures.problem(failure).json()))));
  }

  /**
   * Waits for the first element, then returns all of them. A failure at the beginning then becomes
   * an error response and does not break off a response that has started.
   */
  public static <T> CompletionStage<Source<T, NotUsed>> begun(
      ActorSystem<?> system, Source<T, NotUsed> elements) {
    return elements
        .prefixAndTail(1)
        .runWith(Sink.head(), system)
        .thenApply(begun -> first(begun.first()).concatLazy(begun.second()));
  }

  /** Emits the first elements without holding them for the duration of the response. */
  private static <T> Source<T, NotUsed> first(List<T> elements) {
    Queue<T> left = new ArrayDeque<>(elements);
    return Source.unfold(
        left, queue -> Optional.ofNullable(queue.poll()).map(next -> Pair.create(queue, next)));
  }

  public static ByteString line(JsonNode json) {
    return ByteString.fromArrayUnsafe(ApiJson.write(json)).concat(NEW_LINE);
  }

  /** A response with the version; without a body if the client has that version. */
  public static HttpResponse ifNew(
      HttpRequest request, long version, Supplier<HttpResponse> response) {
    return Preconditions.isKnown(request, version)
        ? notModified(version)
        : at(version, response.get());
  }

  static HttpResponse notModified(long version) {
    return at(version, HttpResponse.create().withStatus(304));
  }

  /** Adds the stream's version to a response. */
  public static HttpResponse at(long version, HttpResponse response) {
    return response.addHeader(RawHeader.create("ETag", "\"%s\"".formatted(version)));
  }
}
