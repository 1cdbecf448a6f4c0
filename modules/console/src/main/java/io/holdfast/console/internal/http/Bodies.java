// SPDX-License-Identifier: Apache-2.0
package io.holdfast.console.internal.http;

import java.io.ByteArrayOutputStream;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.http.javadsl.model.HttpEntity;
import org.apache.pekko.http.javadsl.model.HttpRequest;
import org.apache.pekko.stream.javadsl.Sink;
import org.apache.pekko.util.ByteString;
import org.jspecify.annotations.Nullable;

/**
 * Reads complete request bodies. The size and the time of each body are limited, and so is the
 * total size of all bodies. Bytes count when they arrive, not when they are announced. Parsed JSON
 * counts, too: the text {@code {}} takes 80 bytes in memory. Thread-safe.
 */
public final class Bodies {
  /** Larger bodies leave a quarter of the memory to smaller ones. */
  private static final int SMALL_BODY_BYTES = 256 << 10;

  /** About the memory of a bracket, a name or a value of parsed JSON. */
  private static final long TOKEN_BYTES = 40;

  /** About the memory of a parsed string for each of its bytes. */
  private static final long TEXT_BYTES = 2;

  private final ActorSystem<?> system;
  private final HttpSettings settings;
  private final AtomicLong bytesInFlight = new AtomicLong();

  public Bodies(ActorSystem<?> system, HttpSettings settings) {
    this.system = system;
    this.settings = settings;
  }

  /** Reads the body of a JSON request. It counts towards the total until the response is ready. */
  public <T> CompletionStage<T> withJson(
      HttpRequest request, Function<byte[], CompletionStage<T>> handler) {
    Problem refusal = checkType(request);
    if (refusal == null
        && request.entity().getContentLengthOption().orElse(0) > settings.maxBodyBytes()) {
      refusal = Failures.tooLarge(settings.maxBodyBytes());
    }
    if (refusal != null) {
      return refuse(request, refusal);
    }
    Body body = new Body();
    return body.read(request)
        .thenApply(body::withRoomToParse)
        .thenCompose(handler)
        .whenComplete((done, failure) -> body.release());
  }

  private static @Nullable Problem checkType(HttpRequest request) {
    String type = request.entity().getContentType().mediaType().toString();
    if (!type.equals("application/json")) {
      return Failures.unsupported("the body must be application/json", type);
    }
    String encoding = StreamRoutes.header(request, "Content-Encoding").orElse("identity");
    return encoding.equalsIgnoreCase("identity")
        ? null
        : Failures.unsupported(
            "the body must have no Content-Encoding; that is for imports", encoding);
  }

  /** Reads some of a refused body, so that a client that is still sending gets the response. */
  public <T> CompletionStage<T> refuse(HttpRequest request, Problem problem) {
    request
        .entity()
        .withSizeLimit(2 * settings.maxBodyBytes())
        .getDataBytes()
        .completionTimeout(settings.bodyTimeout())
        .to(Sink.ignore())
        .run(system);
    return CompletableFuture.failedFuture(problem);
  }

  /** One body, while it arrives and is handled. */
  private final class Body {
    private ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    private final CompletableFuture<byte[]> whole = new CompletableFuture<>();
    private long counted;

    CompletionStage<byte[]> read(HttpRequest request) {
      // A body that has come with the headers needs no stream and no timer.
      if (request.entity() instanceof HttpEntity.Strict complete) {
        add(complete.getData());
        end(null);
        return whole;
      }
      request
          .entity()
          .withSizeLimit(settings.maxBodyBytes())
          .getDataBytes()
          .completionTimeout(settings.bodyTimeout())
          .runWith(Sink.foreach(this::add), system)
          .whenComplete((done, failure) -> end(failure));
      return whole.orTimeout(settings.bodyTimeout().toSeconds() + 5, TimeUnit.SECONDS);
    }

    /**
     * Adds bytes, or refuses the body if there is no room for them. The rest of a refused body is
     * ignored, and read so that the client gets the response.
     */
    private synchronized void add(ByteString chunk) {
      if (whole.isDone()) {
        return;
      }
      if (hasRoom(chunk.size())) {
        bytes.writeBytes(chunk.toArray());
      } else {
        whole.completeExceptionally(overloaded());
      }
    }

    /** Counts more bytes, and says whether there is room for them. */
    private boolean hasRoom(long more) {
      counted += more;
      long most = settings.maxBytesInFlight();
      return bytesInFlight.addAndGet(more) <= (counted > SMALL_BODY_BYTES ? most - most / 4 : most);
    }

    private Problem overloaded() {
      return Problem.of(429, "overloaded", "this node holds as many bodies as it may")
          .with("limit", settings.maxBytesInFlight())
          .retryAfter(1);
    }

    synchronized byte[] withRoomToParse(byte[] json) {
      if (!hasRoom(Math.max(TOKEN_BYTES * ApiJson.countTokens(json), TEXT_BYTES * json.length))) {
        throw overloaded();
      }
      return json;
    }

    private void end(@Nullable Throwable failure) {
      if (failure == null) {
        byte[] all = bytes.toByteArray();
        // It may be twice as large, and this object lasts until the response is ready.
        bytes = new ByteArrayOutputStream(0);
        whole.complete(all);
      } else {
        whole.completeExceptionally(
            failure instanceof TimeoutException
                ? Failures.slowBody(
                    "the body did not arrive within %s s"
                        .formatted(settings.bodyTimeout().toSeconds()))
                : failure);
      }
    }

    synchronized void release() {
      bytesInFlight.addAndGet(-counted);
      counted = 0;
    }
  }
}
