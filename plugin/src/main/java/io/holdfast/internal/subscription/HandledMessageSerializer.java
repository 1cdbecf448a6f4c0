// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.subscription;

import io.holdfast.eventstore.subscription.InstanceStatus.Lag;
import io.holdfast.eventstore.subscription.InstanceStatus.State;
import io.holdfast.internal.serialization.WireMessage;
import io.holdfast.internal.serialization.WireSerializer;
import io.holdfast.internal.subscription.HandledAnswer.Behind;
import io.holdfast.internal.subscription.HandledAnswer.Handled;
import io.holdfast.internal.subscription.HandledAnswer.Parked;
import io.holdfast.internal.subscription.HandledMessage.Answer;
import io.holdfast.internal.subscription.HandledMessage.Question;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.function.Function;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.typed.ActorRefResolver;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.jspecify.annotations.Nullable;

/**
 * Writes {@link HandledMessage}s to the network, and reads them. Its format may only grow, like
 * that of the stream protocol: the test has the bytes.
 */
final class HandledMessageSerializer extends WireSerializer {
  record QuestionBody(
      long number,
      String stream,
      long from,
      long to,
      long recorded,
      long waitMillis,
      String replyTo,
      @Nullable String generation) {}

  record HandledBody(long number) {}

  record ParkedBody(long number, long version, String error) {}

  /**
   * @param events how many events are ahead; null if that is not known
   * @param more whether there may be more
   * @param behind the age of the first of them, in milliseconds
   */
  record BehindBody(
      long number,
      String state,
      @Nullable String error,
      @Nullable Integer events,
      boolean more,
      long behind) {
    static BehindBody of(long number, Behind answer) {
      Lag lag = answer.lag();
      return new BehindBody(
          number,
          answer.state().name(),
          answer.error(),
          lag == null ? null : (Integer) lag.events(),
          lag != null && lag.atLeast(),
          lag == null ? 0 : lag.time().toMillis());
    }

    Answer answer() {
      Lag lag = events == null ? null : new Lag(events, more, Duration.ofMillis(behind));
      return new Answer(number, new Behind(State.valueOf(state), error, lag));
    }
  }

  HandledMessageSerializer(ExtendedActorSystem system) {
    super(system, "subscription protocol", messages(ActorRefResolver.get(Adapter.toTyped(system))));
  }

  private static List<WireMessage<?, ?>> messages(ActorRefResolver refs) {
    return List.of(
        new WireMessage<>(
            "Q1",
            Question.class,
            QuestionBody.class,
            question -> body(question, refs),
            body -> question(body, refs)),
        answer(
            "h1",
            Handled.class,
            HandledBody.class,
            sent -> new HandledBody(sent.number()),
            body -> new Answer(body.number(), new Handled())),
        answer(
            "p1",
            Parked.class,
            ParkedBody.class,
            sent -> {
              Parked parked = (Parked) sent.answer();
              return new ParkedBody(sent.number(), parked.version(), parked.error());
            },
            body -> new Answer(body.number(), new Parked(body.version(), body.error()))),
        answer(
            "b1",
            Behind.class,
            BehindBody.class,
            sent -> BehindBody.of(sent.number(), (Behind) sent.answer()),
            BehindBody::answer));
  }

  private static <B> WireMessage<Answer, B> answer(
      String manifest,
      Class<? extends HandledAnswer> kind,
      Class<B> body,
      Function<Answer, B> writer,
      Function<B, Answer> reader) {
    return new WireMessage<>(
        manifest, Answer.class, body, writer, reader, sent -> kind.isInstance(sent.answer()));
  }

  private static QuestionBody body(Question question, ActorRefResolver refs) {
    AwaitedEvents events = question.events();
    return new QuestionBody(
        question.number(),
        events.streamId(),
        events.fromVersion(),
        events.toVersion(),
        events.recordedAtMillis(),
        question.waitTime().toMillis(),
        refs.toSerializationFormat(question.replyTo()),
        events.generation() == null ? null : events.generation().toString());
  }

  private static Question question(QuestionBody body, ActorRefResolver refs) {
    return new Question(
        body.number(),
        new AwaitedEvents(
            body.stream(),
            body.from(),
            body.to(),
            body.recorded(),
            body.generation() == null ? null : UUID.fromString(body.generation())),
        Duration.ofMillis(body.waitMillis()),
        refs.resolveActorRef(body.replyTo()));
  }
}
