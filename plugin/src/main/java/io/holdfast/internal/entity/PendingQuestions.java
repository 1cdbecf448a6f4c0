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
 * The queries that wait in a stream's actor, up to a limit. Another node may have taken the stream over, so the actor cannot answer a linearizable query from memory alone. The query waits here until a journal request that began after its arrival has succeeded. Not thread-safe.
 */
final class PendingQuestions {
  /** A query or a read of events. Its {@code answer} replies, given the stream's state. */
  record Question(
      ReadConsistency consistency,
      ActorRef<? super StreamReply.ToAny> replyTo,
      Consumer<StreamReply.Info> answer,
      Previews.@Nullable Receiver preview) {

    Question(
        ReadConsistency consistency,
        ActorRef<? super StreamReply.ToAny> replyTo,
        Consumer<StreamReply.Info> answer) {
      this(consistency, replyTo, answer, /* preview= */ null);
    }

    static Question of(StreamCommand.GetInfo ask) {
      return new Question(ask.consistency(), ask.replyTo(), ask.replyTo()::tell);
    }

    static Question of(SizedQuery query, Supplier<SizeBound> sizes) {
      StreamCommand.GetInfo ask = query.command();
      ActorRef<Object> caller = ask.replyTo().unsafeUpcast();
      Previews.Receiver preview =
          query.previewTo() == null ? null : new Previews.Receiver(query.previewTo());
      return new Question(
          ask.consistency(),
          ask.replyTo(),
          info ->
              caller.tell(
                  new SizedQuery.Answer(info, sizes.get(), preview != null && preview.isSettled())),
          preview);
    }

    static Question of(StreamCommand.GetVersion ask) {
      return new Question(
          ask.consistency(),
          ask.replyTo(),
          info -> ask.replyTo().tell(new StreamReply.Version(info.version())));
    }

    static Question of(StreamCommand.Exists ask) {
      return new Question(
          ask.consistency(),
          ask.replyTo(),
          info -> ask.replyTo().tell(new StreamReply.Existence(info.exists())));
    }

    static Question of(
        StreamCommand.Read read, BiConsumer<StreamReply.Info, StreamCommand.Read> answer) {
      return new Question(read.consistency(), read.replyTo(), info -> answer.accept(info, read));
    }
  }

  private final List<Question> questions = new ArrayList<>();
  private final int max;
  private final String configSection;

  /** The number of queries that the request in flight answers. They arrived before it began. */
  private int asked;

  PendingQuestions(int max, String configSection) {
    this.max = max;
    this.configSection = configSection;
  }

  /** Adds the query, or refuses it if there is no room. */
  void add(Question question) {
    if (questions.size() < max) {
      questions.add(question);
    } else {
      question
          .replyTo()
          .tell(
              new StreamReply.Overloaded(
                  String.format(
                      Locale.ROOT,
                      "%,d queries wait in this stream, the limit (%s.max-pending-appends); try again with backoff",
                      questions.size(),
                      configSection)));
    }
  }

  boolean isEmpty() {
    return questions.isEmpty();
  }

  /**
   * Records that a journal request begins, whose success will answer all queries that wait now.
   * @return the queries that want the probable answer in advance. Those left over from a failed request are excluded, because they may have had it already
   */
  Previews ask() {
    List<Previews.Receiver> receivers = new ArrayList<>();
    for (Question question : questions.subList(asked, questions.size())) {
      if (question.preview() != null) {
        receivers.add(question.preview());
      }
    }
    asked = questions.size();
    return new Previews(receivers);
  }

  /** Answers the queries of the request that has succeeded. */
  void answer(StreamReply.Info info) {
    List<Question> answered = questions.subList(0, asked);
    answered.forEach(question -> question.answer().accept(info));
    answered.clear();
    asked = 0;
  }

  void refuse(StreamReply.ToAny refusal) {
    questions.forEach(question -> question.replyTo().tell(refusal));
    questions.clear();
    asked = 0;
  }
}
