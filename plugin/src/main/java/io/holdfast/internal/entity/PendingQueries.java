// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.entity;

import io.holdfast.eventstore.ReadConsistency;
import io.holdfast.eventstore.protocol.StreamCommand;
import io.holdfast.eventstore.protocol.StreamReply;
import io.holdfast.internal.memory.SizeBound;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.apache.pekko.actor.typed.ActorRef;
import org.jspecify.annotations.Nullable;

/**
 * The queries that wait in a stream's actor, up to a limit. Another node may have taken the stream
 * over, so the actor cannot answer a linearizable query from memory alone. The query waits here
 * until a journal request that began after its arrival has succeeded. Not thread-safe.
 */
final class PendingQueries {
  /** A query or a read of events. Its {@code answer} replies, given the stream's state. */
  record Query(
      ReadConsistency consistency,
      ActorRef<? super StreamReply.ToAny> replyTo,
      Consumer<StreamReply.Info> answer,
      Previews.@Nullable Receiver preview) {

    Query(
        ReadConsistency consistency,
        ActorRef<? super StreamReply.ToAny> replyTo,
        Consumer<StreamReply.Info> answer) {
      this(consistency, replyTo, answer, /* preview= */ null);
    }

    static Query of(StreamCommand.GetInfo ask) {
      return new Query(ask.consistency(), ask.replyTo(), ask.replyTo()::tell);
    }

    static Query of(SizedQuery query, Supplier<SizeBound> sizes) {
      StreamCommand.GetInfo ask = query.command();
      ActorRef<Object> caller = ask.replyTo().unsafeUpcast();
      Previews.Receiver preview =
          query.previewTo() == null ? null : new Previews.Receiver(query.previewTo());
      return new Query(
          ask.consistency(),
          ask.replyTo(),
          info ->
              caller.tell(
                  new SizedQuery.Answer(info, sizes.get(), preview != null && preview.isSettled())),
          preview);
    }

    static Query of(StreamCommand.GetVersion ask) {
      return new Query(
          ask.consistency(),
          ask.replyTo(),
          info -> ask.replyTo().tell(new StreamReply.Version(info.version())));
    }

    static Query of(StreamCommand.Exists ask) {
      return new Query(
          ask.consistency(),
          ask.replyTo(),
          info -> ask.replyTo().tell(new StreamReply.Existence(info.exists())));
    }

    static Query of(
        StreamCommand.Read read, BiConsumer<StreamReply.Info, StreamCommand.Read> answer) {
      return new Query(read.consistency(), read.replyTo(), info -> answer.accept(info, read));
    }
  }

  private final List<Query> queries = new ArrayList<>();
  private final int max;
  private final String configSection;

  /** The number of queries that the request in flight answers. They arrived before it began. */
  private int asked;

  PendingQueries(int max, String configSection) {
    this.max = max;
    this.configSection = configSection;
  }

  /** Adds the query, or refuses it if there is no room. */
  void add(Query query) {
    if (queries.size() < max) {
      queries.add(query);
    } else {
      query
          .replyTo()
          .tell(
              new StreamReply.Overloaded(
                  String.format(
                      Locale.ROOT,
                      "%,d queries wait in this stream, the limit (%s.max-pending-appends); try again with backoff",
                      queries.size(),
                      configSection)));
    }
  }

  boolean isEmpty() {
    return queries.isEmpty();
  }

  /**
   * Records that a journal request begins, whose success will answer all queries that wait now.
   *
   * @return the queries that want the probable answer in advance. Those left over from a failed
   *     request are excluded, because they may have had it already
   */
  Previews ask() {
    List<Previews.Receiver> receivers = new ArrayList<>();
    for (Query query : queries.subList(asked, queries.size())) {
      if (query.preview() != null) {
        receivers.add(query.preview());
      }
    }
    asked = queries.size();
    return new Previews(receivers);
  }

  /** Answers the queries of the request that has succeeded. */
  void answer(StreamReply.Info info) {
    List<Query> answered = queries.subList(0, asked);
    answered.forEach(query -> query.answer().accept(info));
    answered.clear();
    asked = 0;
  }

  void refuse(StreamReply.ToAny refusal) {
    queries.forEach(query -> query.replyTo().tell(refusal));
    queries.clear();
    asked = 0;
  }
}
