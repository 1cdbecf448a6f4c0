// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.entity;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.typesafe.config.ConfigFactory;
import io.holdfast.eventstore.EventQuery;
import io.holdfast.eventstore.ExpectedVersion;
import io.holdfast.eventstore.ReadConsistency;
import io.holdfast.eventstore.protocol.StreamChange;
import io.holdfast.eventstore.protocol.StreamCommand;
import io.holdfast.eventstore.protocol.StreamReply;
import io.holdfast.internal.attempt.Attempt;
import io.holdfast.internal.attempt.AttemptReply;
import io.holdfast.internal.attempt.InheritedTerms;
import io.holdfast.internal.attempt.Stamp;
import io.holdfast.internal.attempt.Ticket;
import io.holdfast.internal.attempt.UnansweredAttempts;
import io.holdfast.internal.cassandra.memory.Overloads;
import io.holdfast.internal.criteria.Truncation;
import io.holdfast.internal.errors.StorageException;
import io.holdfast.internal.errors.StorageException.Effect;
import io.holdfast.internal.errors.StreamTakenException;
import io.holdfast.internal.failover.LocalStreams;
import io.holdfast.internal.fitness.Contact;
import io.holdfast.internal.journal.OwnerAnswer;
import io.holdfast.internal.journal.OwnerRequest;
import io.holdfast.internal.memory.SizeBound;
import io.holdfast.internal.query.StreamReader;
import io.holdfast.serialization.EventData;
import io.holdfast.serialization.SerializedPayload;
import io.holdfast.test.Patience;
import java.io.IOException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.UUID;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.LinkedBlockingQueue;
import org.apache.pekko.actor.testkit.typed.javadsl.ManualTime;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.Props;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.util.ByteString;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A stream whose journal is the test, which answers when it likes; and time is the test's, too. */
@Tag("store")
class StreamEntityTest {
  private final BlockingQueue<Object> requests = new LinkedBlockingQueue<>();
  private final BlockingQueue<Object> replies = new LinkedBlockingQueue<>();
  private final LocalStreams local = new LocalStreams();
  private final InheritedTerms terms = new InheritedTerms(Duration.ofDays(1), System::nanoTime);
  private ActorSystem<Object> system;
  private ActorRef<Object> journal;
  private ActorRef<Object> client;
  private ActorRef<StreamCommand> stream;

  @BeforeEach
  void start() {
    system =
        ActorSystem.create(
            Behaviors.empty(), "streams", ManualTime.config().withFallback(ConfigFactory.load()));
    journal = system.systemActorOf(collecting(requests), "journal", Props.empty());
    client = system.systemActorOf(collecting(replies), "client", Props.empty());
    stream = startStream("s");
  }

  private ActorRef<StreamCommand> startStream(String name) {
    return system.systemActorOf(
        StreamEntity.create(
            "s",
            new StreamEntity.Environment(
                TestSettings.of(10, 10_000),
                Adapter.toClassic(journal),
                new StreamReader(system, "holdfast"),
                InstantSource.system(),
                local,
                terms,
                CallQueue.unlimited(),
                () -> CompletableFuture.completedFuture(null),
                new Contact()),
            system.ignoreRef()),
        name,
        Props.empty());
  }

  @AfterEach
  void stop() throws Exception {
    system.terminate();
    Patience.get(system.getWhenTerminated());
  }

  private static Behavior<Object> collecting(BlockingQueue<Object> messages) {
    return Behaviors.receiveMessage(message -> {
      messages.add(message);
      return Behaviors.same();
    });
  }

  private <T> T request(Class<T> type) throws InterruptedException {
    return next(requests, type);
  }

  private <T> T reply(Class<T> type) throws InterruptedException {
    return next(replies, type);
  }

  /** The journal has been silent for longer than the stream waits. */
  private <T> T replyToSilence(Class<T> type) throws InterruptedException {
    ManualTime time = ManualTime.get(system);
    // The stream may not have begun to wait yet.
    await()
        .until(() -> {
          time.timePasses(Duration.ofSeconds(1));
          return !replies.isEmpty();
        });
    return reply(type);
  }

  private static <T> T next(BlockingQueue<Object> messages, Class<T> type)
      throws InterruptedException {
    Object message = Patience.take(messages);
    assertThat(message).isInstanceOf(type);
    return type.cast(message);
  }

  private void append(String id, ExpectedVersion expected) {
    OptionalLong drawnAt = OptionalLong.of(System.currentTimeMillis());
    stream
        .unsafeUpcast()
        .tell(
            new Attempt(
                new StreamCommand.Append(
                    Answers.event(id), expected, drawnAt, client.unsafeUpcast()),
                Answers.WAITING));
  }

  private void answer(OwnerRequest request, OwnerAnswer answer) {
    request.replyTo().tell(answer, Adapter.toClassic(journal));
  }

  private void answerWithVersion(OwnerRequest recover, long version) {
    answer(
        recover,
        new OwnerAnswer.State(
            recover.correlation(), version, 0, null, Truncation.NONE, 1, SizeBound.NONE));
  }

  /** The event store's own appends are not checked in full before they are sent. */
  @Test
  void refusesEventsThatCouldNotBeReadAgain() throws Exception {
    ByteString latin1 = ByteString.fromArray("\"Größe\"".getBytes(ISO_8859_1));
    SerializedPayload json = SerializedPayload.json(1, ByteString.fromString("1"));
    for (EventData event :
        List.of(
            new EventData("a", "Told", SerializedPayload.json(1, latin1), null),
            new EventData("a", "Told", json, "[]"))) {
      stream.tell(new StreamCommand.Append(event, ExpectedVersion.any(), client.unsafeUpcast()));
      stream.tell(
          new StreamCommand.AppendBatch(
              List.of(Answers.event("b"), event), ExpectedVersion.any(), client.unsafeUpcast()));
      for (int i = 0; i < 2; i++) {
        assertThat(reply(StreamReply.Rejected.class).reason()).contains("could not be read again");
      }
    }
    assertThat(requests).isEmpty();
  }

  /** Both share a writer, so the fence would confirm the old version of the first. */
  @Test
  void secondActorOnOneNodeBeginsWhenTheFirstHasStopped() throws Exception {
    append("a", ExpectedVersion.any());
    answerWithVersion(request(OwnerRequest.Recover.class), 10);
    OwnerRequest.Append write = request(OwnerRequest.Append.class);

    stream = startStream("second");
    append("b", ExpectedVersion.any());
    // An invalid command is answered at once, so the second actor has seen the append.
    stream.tell(
        new StreamCommand.Append(
            new EventData("c", "Told", Answers.event("c").payload(), "[]"),
            ExpectedVersion.any(),
            client.unsafeUpcast()));
    reply(StreamReply.Rejected.class);
    assertThat(requests).isEmpty();

    answer(write, new OwnerAnswer.Appended(write.correlation(), SizeBound.NONE));
    assertThat(reply(StreamReply.Appended.class).currentVersion()).isEqualTo(11);
    answerWithVersion(request(OwnerRequest.Recover.class), 11);
    assertThat(request(OwnerRequest.Append.class).highestSequenceNr()).isEqualTo(11);
  }

  private void appendFromAnotherNode(long term) {
    StreamCommand append =
        new StreamCommand.Append(
            Answers.event("a"),
            ExpectedVersion.exactly(10),
            OptionalLong.of(0),
            client.unsafeUpcast());
    stream.unsafeUpcast().tell(new Attempt(append, new Stamp(term, UnansweredAttempts.NONE, null)));
  }

  private void answerInEpoch(long epoch) throws InterruptedException {
    OwnerRequest recover = request(OwnerRequest.Recover.class);
    answer(
        recover,
        new OwnerAnswer.State(
            recover.correlation(), 10, 0, null, Truncation.NONE, epoch, SizeBound.NONE));
  }

  @Test
  void aTicketOutlivesItsActorOnlyWithinOneOwnership() throws Exception {
    appendFromAnotherNode(Ticket.NO_TERM);
    answerInEpoch(1);
    long first = reply(AttemptReply.Returned.class).ticket().term();

    stream = startStream("after-a-claim");
    appendFromAnotherNode(first);
    answerInEpoch(2);
    long second = reply(AttemptReply.Returned.class).ticket().term();
    assertThat(second).isNotEqualTo(first);

    stream = startStream("after-an-eviction");
    appendFromAnotherNode(second);
    answerInEpoch(2);
    assertThat(request(OwnerRequest.Append.class).highestSequenceNr()).isEqualTo(10);
  }

  private void askForVersion(ReadConsistency consistency) {
    stream.tell(new StreamCommand.GetVersion(consistency, client.unsafeUpcast()));
  }

  private void answerLook(long version) throws InterruptedException {
    OwnerRequest.ReadState look = request(OwnerRequest.ReadState.class);
    answer(
        look,
        new OwnerAnswer.Seen(
            new OwnerAnswer.State(
                look.correlation(), version, 0, null, Truncation.NONE, 1, SizeBound.NONE)));
    assertThat(reply(StreamReply.Version.class).version()).isEqualTo(version);
  }

  @Test
  void looksForEachLinearizableQueryAndClaimsForTheFirstCommand() throws Exception {
    for (long version : List.of(10L, 11L)) {
      askForVersion(ReadConsistency.LINEARIZABLE);
      answerLook(version);
    }
    askForVersion(ReadConsistency.OWNER);
    assertThat(reply(StreamReply.Version.class).version()).isEqualTo(11);

    append("a", ExpectedVersion.any());
    answerWithVersion(request(OwnerRequest.Recover.class), 12);
    assertThat(request(OwnerRequest.Append.class).highestSequenceNr()).isEqualTo(12);
  }

  @Test
  void aQueryOutlivesTheFailedClaimOfACommand() throws Exception {
    append("a", ExpectedVersion.any());
    askForVersion(ReadConsistency.LINEARIZABLE);
    OwnerRequest.Recover claim = request(OwnerRequest.Recover.class);
    answer(
        claim,
        new OwnerAnswer.Failed(claim.correlation(), new StorageException("full", Effect.NONE)));

    reply(StreamReply.Unavailable.class);
    answerLook(10);
  }

  private void answerTaken(OwnerRequest request, Effect effect) {
    answer(
        request,
        new OwnerAnswer.Failed(request.correlation(), new StreamTakenException("taken", effect)));
  }

  @Test
  void aPartReservesItsStreamInItsTurnAndNeverWaitsForItAgain() throws Exception {
    append("a", ExpectedVersion.any());
    var part =
        new StreamCommand.Prepare(
            List.of(Answers.event("b")),
            ExpectedVersion.any(),
            OptionalLong.of(0),
            Optional.of(UUID.randomUUID()),
            client.narrow());
    stream.unsafeUpcast().tell(new Attempt(part, Answers.WAITING, client.narrow()));
    answerWithVersion(request(OwnerRequest.Recover.class), 10);
    OwnerRequest write = request(OwnerRequest.Append.class);
    answer(write, new OwnerAnswer.Appended(write.correlation(), SizeBound.NONE));
    reply(StreamReply.Appended.class);
    reply(AttemptReply.Reserved.class);

    answerTaken(request(OwnerRequest.TakePart.class), Effect.NONE);
    reply(AttemptReply.Displaced.class);
  }

  /** A stand-in has written versions 11 and 12. */
  @Test
  void decidesAnewWhatHadNoEffectWhenTheStreamWasTaken() throws Exception {
    append("a", ExpectedVersion.exactly(12));
    answerWithVersion(request(OwnerRequest.Recover.class), 10);
    answerTaken(request(OwnerRequest.Confirm.class), Effect.UNKNOWN);
    answerWithVersion(request(OwnerRequest.Recover.class), 12);
    OwnerRequest.Append write = request(OwnerRequest.Append.class);
    answer(write, new OwnerAnswer.Appended(write.correlation(), SizeBound.NONE));
    assertThat(reply(StreamReply.Appended.class).currentVersion()).isEqualTo(13);

    append("b", ExpectedVersion.any());
    answerTaken(request(OwnerRequest.Append.class), Effect.NONE);
    answerWithVersion(request(OwnerRequest.Recover.class), 20);
    write = request(OwnerRequest.Append.class);
    answer(write, new OwnerAnswer.Appended(write.correlation(), SizeBound.NONE));
    assertThat(reply(StreamReply.Appended.class).currentVersion()).isEqualTo(21);

    stream.tell(
        new StreamCommand.Change(
            new StreamChange.Close(), ExpectedVersion.any(), client.unsafeUpcast()));
    answerTaken(request(OwnerRequest.Change.class), Effect.NONE);
    answerWithVersion(request(OwnerRequest.Recover.class), 30);
    request(OwnerRequest.Change.class);
    assertThat(replies).isEmpty();
  }

  @Test
  void repeatsNoWriteThatMayBeStoredAndTakesAStreamBackOnlyOnce() throws Exception {
    stream.tell(
        new StreamCommand.Change(
            new StreamChange.Close(), ExpectedVersion.any(), client.unsafeUpcast()));
    answerWithVersion(request(OwnerRequest.Recover.class), 10);
    answerTaken(request(OwnerRequest.Change.class), Effect.NONE);
    answerWithVersion(request(OwnerRequest.Recover.class), 11);
    answerTaken(request(OwnerRequest.Change.class), Effect.NONE);
    reply(StreamReply.Unavailable.class);

    append("b", ExpectedVersion.any());
    answerWithVersion(request(OwnerRequest.Recover.class), 12);
    answerTaken(request(OwnerRequest.Append.class), Effect.UNKNOWN);
    reply(StreamReply.Unknown.class);
    assertThat(requests).isEmpty();
  }

  /** As a caller on another node sends it. */
  private void attempt(ExpectedVersion expected, long term, UnansweredAttempts earlier) {
    StreamCommand append =
        new StreamCommand.Append(
            Answers.event("a"), expected, OptionalLong.of(0), client.unsafeUpcast());
    stream.unsafeUpcast().tell(new Attempt(append, new Stamp(term, earlier, null)));
  }

  @Test
  void returnsAnAttemptAfterEachRecovery() throws Exception {
    attempt(ExpectedVersion.any(), Ticket.NO_TERM, UnansweredAttempts.NONE);
    for (int version = 10; version < 13; version++) {
      answerWithVersion(request(OwnerRequest.Recover.class), version);
      Ticket ticket = reply(AttemptReply.Returned.class).ticket();
      assertThat(ticket.version()).isEqualTo(version);
      assertThat(requests).isEmpty();
      attempt(ExpectedVersion.any(), ticket.term(), UnansweredAttempts.NONE);
      answerTaken(request(OwnerRequest.Append.class), Effect.NONE);
    }
  }

  /** With an older version, a retry would take an earlier deletion for that of its call. */
  @Test
  void givesAChangeOnlyATicketWithAConfirmedVersion() throws Exception {
    attempt(ExpectedVersion.any(), Ticket.NO_TERM, UnansweredAttempts.NONE);
    answerWithVersion(request(OwnerRequest.Recover.class), 5);
    reply(AttemptReply.Returned.class);

    StreamCommand delete =
        new StreamCommand.Change(
            new StreamChange.Delete(), ExpectedVersion.exactly(5), client.unsafeUpcast());
    for (int version = 7; version < 9; version++) {
      stream
          .unsafeUpcast()
          .tell(new Attempt(delete, new Stamp(Ticket.NO_TERM, UnansweredAttempts.NONE, null)));
      await().until(() -> !requests.isEmpty() || !replies.isEmpty());
      assertThat(replies).isEmpty();
      answerTaken(request(OwnerRequest.Confirm.class), Effect.NONE);
      answerWithVersion(request(OwnerRequest.Recover.class), version);
      OwnerRequest.Confirm confirm = request(OwnerRequest.Confirm.class);
      answer(confirm, new OwnerAnswer.Confirmed(confirm.correlation()));
      assertThat(reply(AttemptReply.Returned.class).ticket().version()).isEqualTo(version);
    }
  }

  /** Otherwise another node could create it with the first attempt. */
  @Test
  void createsABlankStreamBeforeItRefusesARetry() throws Exception {
    UnansweredAttempts earlier = UnansweredAttempts.NONE.with(Ticket.FIRST);
    attempt(ExpectedVersion.streamExists(), Ticket.NO_TERM, earlier);
    answerWithVersion(request(OwnerRequest.Recover.class), 0);
    attempt(
        ExpectedVersion.streamExists(),
        reply(AttemptReply.Returned.class).ticket().term(),
        earlier);
    OwnerRequest.Change creation = request(OwnerRequest.Change.class);
    answer(
        creation,
        new OwnerAnswer.State(
            creation.correlation(),
            0,
            0,
            creation.properties().orElseThrow(),
            Truncation.NONE,
            1,
            SizeBound.NONE));
    OwnerRequest.Confirm confirm = request(OwnerRequest.Confirm.class);
    answer(confirm, new OwnerAnswer.Confirmed(confirm.correlation()));
    reply(StreamReply.Conflict.class);

    attempt(ExpectedVersion.streamExists(), Ticket.FIRST.term(), UnansweredAttempts.NONE);
    reply(AttemptReply.Returned.class);
  }

  @Test
  void doesNotTakeALateAnswerForWhereItStands() throws Exception {
    append("a", ExpectedVersion.any());
    OwnerRequest.Recover first = request(OwnerRequest.Recover.class);
    assertThat(replyToSilence(StreamReply.Unavailable.class).reason()).contains("gave no answer");
    answerWithVersion(first, 10);

    append("b", ExpectedVersion.exactly(10));
    answerWithVersion(request(OwnerRequest.Recover.class), 10);
    OwnerRequest.Append write = request(OwnerRequest.Append.class);
    assertThat(write.highestSequenceNr()).isEqualTo(10);
    answer(write, new OwnerAnswer.Appended(write.correlation(), SizeBound.NONE));
    assertThat(reply(StreamReply.Appended.class).currentVersion()).isEqualTo(11);
  }

  @Test
  @Tag("slow")
  void doesNotTakeWhatWasNeverStoredForStored() throws Exception {
    append("a", ExpectedVersion.any());
    answerWithVersion(request(OwnerRequest.Recover.class), 10);
    request(OwnerRequest.Append.class);
    // Behind the write, whose outcome nobody knows; and so its recovery.
    append("b", ExpectedVersion.any());
    replyToSilence(StreamReply.Unknown.class);
    OwnerRequest.Recover late = request(OwnerRequest.Recover.class);
    replyToSilence(StreamReply.Unavailable.class);
    answerWithVersion(late, 10);

    append("c", ExpectedVersion.any());
    answerWithVersion(request(OwnerRequest.Recover.class), 10);
    assertThat(request(OwnerRequest.Append.class).highestSequenceNr()).isEqualTo(10);
  }

  /** The journal and the fence put exceptions of their own around it. */
  @Test
  void saysThatAReadWasRefusedForWantOfRoom() throws Exception {
    StorageException refusal = Overloads.refusal();
    StorageException cause = new StorageException("too much at a time", Effect.NONE, refusal);

    append("a", ExpectedVersion.any());
    OwnerRequest.Recover recover = request(OwnerRequest.Recover.class);
    answer(recover, new OwnerAnswer.Failed(recover.correlation(), cause));
    assertThat(reply(StreamReply.Overloaded.class).reason())
        .isEqualTo("the stream could not be recovered: too much at a time");

    append("b", ExpectedVersion.any());
    answerWithVersion(request(OwnerRequest.Recover.class), 10);
    OwnerRequest.Append write = request(OwnerRequest.Append.class);
    answer(write, new OwnerAnswer.Failed(write.correlation(), cause));
    assertThat(reply(StreamReply.Overloaded.class).reason()).isEqualTo("too much at a time");

    StreamReply.ToAny read = StoredEvents.refusal("no events", new CompletionException(refusal));
    assertThat(read).isEqualTo(new StreamReply.Overloaded("no events: " + refusal.getMessage()));
    assertThat(StoredEvents.refusal("no events", new CompletionException(new IOException("cut"))))
        .isEqualTo(new StreamReply.Unavailable("no events: cut"));
  }

  @Test
  void holdsAQuestionThatComesDuringAWriteUntilTheVersionHasItsEvents() throws Exception {
    append("a", ExpectedVersion.any());
    answerWithVersion(request(OwnerRequest.Recover.class), 10);
    OwnerRequest.Append write = request(OwnerRequest.Append.class);
    // Readers may see the event already.
    stream.tell(new StreamCommand.GetVersion(ReadConsistency.LINEARIZABLE, client.unsafeUpcast()));
    answer(write, new OwnerAnswer.Appended(write.correlation(), SizeBound.NONE));
    reply(StreamReply.Appended.class);
    OwnerRequest.Confirm confirm = request(OwnerRequest.Confirm.class);
    answer(confirm, new OwnerAnswer.Confirmed(confirm.correlation()));
    assertThat(reply(StreamReply.Version.class).version()).isEqualTo(11);
  }

  @Test
  void waitsForTheDecisionAboutATransaction() throws Exception {
    UUID transaction = UUID.randomUUID();
    stream
        .unsafeUpcast()
        .tell(
            new Attempt(
                new StreamCommand.Prepare(
                    List.of(Answers.event("a")),
                    ExpectedVersion.exactly(10),
                    OptionalLong.of(System.currentTimeMillis()),
                    Optional.of(transaction),
                    client.unsafeUpcast()),
                Answers.WAITING));
    answerWithVersion(request(OwnerRequest.Recover.class), 10);
    OwnerRequest.TakePart part = request(OwnerRequest.TakePart.class);
    append("b", ExpectedVersion.exactly(11));
    stream.tell(StreamCommand.Stop.INSTANCE);
    CompletionStage<Boolean> decision = part.prepared().get();
    ActorRef<StreamCommand> prepared =
        Objects.requireNonNull(reply(StreamReply.Prepared.class).stream());

    prepared.tell(
        new StreamCommand.EndTransaction(UUID.randomUUID(), false, client.unsafeUpcast()));
    reply(StreamReply.Unavailable.class);
    assertThat(decision.toCompletableFuture()).isNotDone();
    assertThat(requests).isEmpty();

    prepared.tell(new StreamCommand.EndTransaction(transaction, true, client.unsafeUpcast()));
    assertThat(Patience.get(decision)).isTrue();
    answer(part, new OwnerAnswer.Appended(part.correlation(), SizeBound.NONE));
    assertThat(reply(StreamReply.Appended.class).currentVersion()).isEqualTo(11);
    assertThat(request(OwnerRequest.Append.class).highestSequenceNr()).isEqualTo(11);
  }

  @Test
  void writesNothingWhenItIsOnlyAskedWhetherAnAppendFits() throws Exception {
    for (long expected : List.of(10L, 9L)) {
      stream
          .unsafeUpcast()
          .tell(
              new Attempt(
                  new StreamCommand.Prepare(
                      List.of(Answers.event("a")),
                      ExpectedVersion.exactly(expected),
                      OptionalLong.of(System.currentTimeMillis()),
                      Optional.empty(),
                      client.unsafeUpcast()),
                  Answers.WAITING));
    }
    answerWithVersion(request(OwnerRequest.Recover.class), 10);
    OwnerRequest.Confirm confirm = request(OwnerRequest.Confirm.class);
    answer(confirm, new OwnerAnswer.Confirmed(confirm.correlation()));
    assertThat(reply(StreamReply.Prepared.class).stream()).isNull();
    assertThat(reply(StreamReply.Conflict.class).actualVersion()).isEqualTo(10);
  }

  /** Storage never answers here. */
  @Test
  void goesOnWhileItSearchesOlderEvents() throws Exception {
    append("a", ExpectedVersion.noneMatching(EventQuery.tags("x"), 0));
    answerWithVersion(request(OwnerRequest.Recover.class), 10);
    append("b", ExpectedVersion.any());
    OwnerRequest.Append write = request(OwnerRequest.Append.class);
    assertThat(write.events()).extracting(event -> event.data().id()).containsExactly("b");
  }

  @Test
  @Tag("slow")
  void livesOnWhenALateAnswerWasForAQuestion() throws Exception {
    StreamCommand.GetVersion question =
        new StreamCommand.GetVersion(ReadConsistency.LINEARIZABLE, client.unsafeUpcast());
    stream.tell(question);
    OwnerRequest.ReadState first = request(OwnerRequest.ReadState.class);
    replyToSilence(StreamReply.Unavailable.class);
    answerWithVersion(first, 10);

    stream.tell(question);
    answerWithVersion(request(OwnerRequest.ReadState.class), 10);
    assertThat(reply(StreamReply.Version.class).version()).isEqualTo(10);
  }
}
