// SPDX-License-Identifier: Apache-2.0
package io.holdfast.console.internal.http;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import io.holdfast.eventstore.EventStore;
import io.holdfast.eventstore.OverloadedException;
import io.holdfast.eventstore.ReadStreamOptions;
import io.holdfast.eventstore.StreamDomainEvent;
import io.holdfast.eventstore.StreamInfo;
import io.holdfast.internal.pekko.PortableCalls;
import java.util.OptionalLong;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.NotUsed;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.http.javadsl.model.ContentTypes;
import org.apache.pekko.http.javadsl.model.HttpEntities;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.stream.Graph;
import org.apache.pekko.stream.SourceShape;
import org.apache.pekko.stream.javadsl.Source;
import org.apache.pekko.util.ByteString;

/**
 * A response with events of a stream. It contains as many events as requested, but not many more
 * bytes than one batch may have. The events are read while the response is sent, as fast as the
 * client reads. For a slow client, the node holds one page of events and not the whole response. If
 * the node becomes overloaded with reads in the middle, or meets a damaged or unreadable event, the
 * response ends there and tells where to continue. The next request then gets the problem.
 */
final class StreamResponse {
  private static final long MAX_BYTES = 8 << 20;

  /**
   * The most versions that one response goes through if only some events are requested. Otherwise,
   * a request for a rare type could read for minutes.
   */
  private static final long MAX_SEARCHED = 20_000;

  private final StreamInfo stream;
  private final ReadStreamOptions range;

  /** The part of the range that this response goes through. */
  private final ReadStreamOptions part;

  private final int limit;
  private int events;
  private long bytes;

  /** The version that follows the last event sent, in the direction of the read. */
  private long next;

  /** Whether the response ends before its events do. */
  private boolean isCut;

  private StreamResponse(
      StreamInfo stream, ReadStreamOptions range, ReadStreamOptions part, int limit) {
    this.stream = stream;
    this.range = range;
    this.part = part;
    this.limit = limit;
    this.next = range.reverse() ? range.toVersion() : range.fromVersion();
  }

  static CompletionStage<HttpResponse> read(
      ActorSystem<?> system,
      EventStore store,
      StreamInfo stream,
      ReadStreamOptions all,
      int limit) {
    ReadStreamOptions range =
        all.fromVersion(Math.max(all.fromVersion(), stream.firstVersion()))
            .toVersion(Math.min(all.toVersion(), stream.version()));
    ReadStreamOptions part = range.query().isAll() ? range : searched(range);
    return Answers.begun(system, store.streamEvents(stream.streamId(), part.limit(limit)))
        .thenApply(events -> new StreamResponse(stream, range, part, limit).answer(events));
  }

  private static ReadStreamOptions searched(ReadStreamOptions range) {
    long further = Math.min(range.toVersion() - range.fromVersion(), MAX_SEARCHED - 1);
    return range.reverse()
        ? range.fromVersion(range.toVersion() - further)
        : range.toVersion(range.fromVersion() + further);
  }

  private HttpResponse answer(Source<StreamDomainEvent<?>, NotUsed> read) {
    Source<ByteString, NotUsed> written =
        read.recoverWithRetries(
                1,
                PortableCalls
                    .<Throwable, Throwable, Graph<SourceShape<StreamDomainEvent<?>>, NotUsed>>
                        partial(
                            Throwable.class,
                            failure ->
                                failure instanceof OverloadedException
                                    || Failures.isLasting(failure),
                            failure -> {
                              isCut = true;
                              return Source.empty();
                            }))
            .takeWhile(this::takes)
            .map(this::write);
    return Answers.at(
        stream.version(),
        HttpResponse.create()
            .withEntity(
                HttpEntities.create(
                    ContentTypes.APPLICATION_JSON,
                    Source.single(begin())
                        .concatLazy(written)
                        .concatLazy(Source.lazySingle(this::end)))));
  }

  private ByteString begin() {
    return ByteString.fromString(
        "{\"streamId\":%s,\"currentVersion\":%s,\"events\":["
            .formatted(
                JsonNodeFactory.instance.textNode(stream.streamId()).toString(), stream.version()));
  }

  private boolean takes(StreamDomainEvent<?> event) {
    isCut = bytes > MAX_BYTES;
    return !isCut;
  }

  private ByteString write(StreamDomainEvent<?> event) {
    byte[] json = ApiJson.write(EventJson.write(event));
    bytes += json.length;
    next = range.reverse() ? event.version() - 1 : event.version() + 1;
    ByteString separator = ByteString.fromString(events == 0 ? "" : ",");
    events++;
    return separator.concat(ByteString.fromArrayUnsafe(json));
  }

  private ByteString end() {
    OptionalLong from = continueFrom();
    return ByteString.fromString(
        "],\"continueFrom\":%s}"
            .formatted(from.isPresent() ? Long.toString(from.getAsLong()) : "null"));
  }

  /** The version at which the next request must begin; empty if the range has no more events. */
  private OptionalLong continueFrom() {
    if (isCut) {
      return ifInRange(next);
    }
    boolean isFiltered = !range.query().isAll();
    if (!isFiltered && stream.metadata().maxAge().isEmpty()) {
      // The limit has counted stored events. Upcasters may have dropped the last ones: with a limit
      // of 10
      // from version 1, the next request begins at 11, even if the last event sent has version 8.
      return ifInRange(
          range.reverse()
              ? Math.min(next, range.toVersion() - limit)
              : Math.max(next, range.fromVersion() + limit));
    }
    if (events >= limit) {
      return ifInRange(next);
    }
    // The read has reached the end of its part. Without a filter, that part was the whole range.
    return isFiltered
        ? ifInRange(range.reverse() ? part.fromVersion() - 1 : part.toVersion() + 1)
        : OptionalLong.empty();
  }

  private OptionalLong ifInRange(long version) {
    return version >= range.fromVersion() && version <= range.toVersion()
        ? OptionalLong.of(version)
        : OptionalLong.empty();
  }
}
