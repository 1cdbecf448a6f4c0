// SPDX-License-Identifier: Apache-2.0
package io.holdfast.sample.transfer;

import io.holdfast.console.internal.common.TemporaryFile;
import io.holdfast.console.internal.http.HttpSettings;
import io.holdfast.console.internal.http.Problem;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.pekko.Done;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.http.javadsl.model.HttpRequest;
import org.apache.pekko.stream.javadsl.Sink;
import org.apache.pekko.util.ByteString;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Receives the bodies of imports into temporary files of a limited total size. Thread-safe. */
final class Uploads {
  private static final Logger LOG = LoggerFactory.getLogger(Uploads.class);

  private final ActorSystem<?> system;
  private final Executor blocking;
  private final HttpSettings settings;
  private final long maxTotalBytes;
  private final AtomicLong totalBytes = new AtomicLong();

  /**
   * @param bodies how many bodies of the maximum size fit
   */
  Uploads(ActorSystem<?> system, Executor blocking, HttpSettings settings, int bodies) {
    this.system = system;
    this.blocking = blocking;
    this.settings = settings;
    this.maxTotalBytes = bodies * settings.maxImportBytes();
  }

  /** The caller must close the body. */
  CompletionStage<Body> receive(HttpRequest request) {
    Body body = new Body();
    return request
        .entity()
        .withSizeLimit(settings.maxImportBytes())
        .getDataBytes()
        .via(new Pace(settings.bodyTimeout()))
        .mapAsync(1, chunk -> CompletableFuture.supplyAsync(() -> body.add(chunk), blocking))
        .runWith(Sink.ignore(), system)
        .thenApply(done -> body)
        .whenComplete((received, failure) -> {
          if (failure != null) {
            blocking.execute(body::close);
          }
        });
  }

  static Problem noDisk(IOException failure) {
    LOG.warn("A temporary file of an import failed", failure);
    return Problem.of(
        503,
        "unavailable",
        "this node cannot keep the log in a temporary file; check the space in its java.io.tmpdir");
  }

  /** One body. Its methods block. */
  final class Body {
    private @Nullable FileChannel file;
    private long bytes;
    private boolean isClosed;

    private synchronized Done add(ByteString chunk) {
      if (isClosed) {
        return Done.done();
      }
      bytes += chunk.size();
      if (totalBytes.addAndGet(chunk.size()) > maxTotalBytes) {
        throw Problem.of(429, "overloaded", "this node holds as many bytes of logs as it may")
            .with("limit", maxTotalBytes)
            .retryAfter(2);
      }
      try {
        if (file == null) {
          file = TemporaryFile.open();
        }
        for (ByteBuffer rest = chunk.asByteBuffer(); rest.hasRemaining(); ) {
          file.write(rest);
        }
        return Done.done();
      } catch (IOException e) {
        throw noDisk(e);
      }
    }

    /** The bytes from their beginning. An earlier stream must not be used any more. */
    synchronized InputStream open() throws IOException {
      return file == null
          ? InputStream.nullInputStream()
          : Channels.newInputStream(file.position(0));
    }

    synchronized void close() {
      isClosed = true;
      totalBytes.addAndGet(-bytes);
      bytes = 0;
      TemporaryFile.discard(file);
    }
  }
}
