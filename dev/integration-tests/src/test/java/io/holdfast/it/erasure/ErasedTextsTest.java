// SPDX-License-Identifier: Apache-2.0
package io.holdfast.it.erasure;

import static io.holdfast.it.fixtures.Stages.failure;
import static io.holdfast.it.fixtures.Stages.get;
import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.ThrowableProxyUtil;
import ch.qos.logback.core.AppenderBase;
import com.datastax.oss.driver.api.core.cql.Row;
import io.holdfast.eventstore.AppendBatchInput;
import io.holdfast.eventstore.AppendEventInput;
import io.holdfast.eventstore.AppendToStreams;
import io.holdfast.eventstore.EventStore;
import io.holdfast.eventstore.FeedEvent;
import io.holdfast.eventstore.NewEvent;
import io.holdfast.eventstore.RejectedException;
import io.holdfast.eventstore.StreamSnapshot;
import io.holdfast.eventstore.UnreadableEventException;
import io.holdfast.eventstore.decider.CommandService;
import io.holdfast.eventstore.decider.StatePolicy;
import io.holdfast.eventstore.decider.StateSnapshots;
import io.holdfast.eventstore.decider.StreamDecider;
import io.holdfast.eventstore.subscription.DurableSubscription;
import io.holdfast.eventstore.subscription.DurableSubscriptionBuilder;
import io.holdfast.eventstore.subscription.FailurePolicy;
import io.holdfast.eventstore.subscription.FeedBatch;
import io.holdfast.eventstore.subscription.ParkEventException;
import io.holdfast.eventstore.subscription.TransactionalFeedHandler;
import io.holdfast.eventstore.tracing.TracingEventStore;
import io.holdfast.feed.FeedFilter;
import io.holdfast.feed.ParkedEvent;
import io.holdfast.it.fixtures.CqlGate;
import io.holdfast.it.fixtures.Keyspaces;
import io.holdfast.it.fixtures.Page;
import io.holdfast.it.fixtures.StatusHistory;
import io.holdfast.it.fixtures.TestCluster;
import io.holdfast.serialization.EventSerializer;
import io.holdfast.serialization.JsonEventSerializer;
import io.holdfast.serialization.MasterKey;
import io.holdfast.serialization.SerializationException;
import io.holdfast.test.Patience;
import io.holdfast.testkit.CassandraExtension;
import io.opentelemetry.sdk.testing.junit5.OpenTelemetryExtension;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.pekko.actor.typed.ActorSystem;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

/**
 * Each test causes failures that quote a subject's payload. After each, the subject is erased, and
 * a marker from the payload must be in no table, log line, span or exception of the store.
 */
@Tag("store")
class ErasedTextsTest {
  @RegisterExtension static final CassandraExtension CASSANDRA = CassandraExtension.shared();
  @RegisterExtension static final Keyspaces KEYSPACES = new Keyspaces();
  @RegisterExtension static final OpenTelemetryExtension TRACES = OpenTelemetryExtension.create();

  interface Personal {
    String person();
  }

  record Called(String person, String phone) implements Personal {}

  /** Cannot read what {@link Called} has written. */
  record CalledNumber(String person, long phone) implements Personal {}

  /** Changes when it is read back. */
  record Shouted(String person, String text) implements Personal {
    Shouted {
      text += "!";
    }
  }

  /** A state that changes when it is read back. Only its snapshot names the subject. */
  record Notes(String all) {
    Notes {
      all += "!";
    }
  }

  /** Its subject cannot be told. */
  record Unnamed(String text) implements Personal {
    @Override
    public String person() {
      throw new IllegalStateException("no person in " + this);
    }
  }

  /** Has a redacted form. */
  record Met(String person, String place) implements Personal {}

  record Counted(int count) {}

  private static final String SETTINGS =
      "holdfast.subscription { max-attempts = 2, min-backoff = 10 ms }";

  private static String keyspace;
  private static CqlGate gate;
  private static StatusHistory statuses;
  private static TestCluster cluster;
  private static MasterKey masterKey;

  private final String marker = "marker-" + UUID.randomUUID();
  private final String ann = "ann-" + UUID.randomUUID();
  private final String category = "c" + UUID.randomUUID().toString().replace("-", "");
  private final String stream = category + "|1";
  private final Queue<String> texts = new ConcurrentLinkedQueue<>();
  private final Logger root = (Logger) LoggerFactory.getLogger(Logger.ROOT_LOGGER_NAME);
  private final AppenderBase<ILoggingEvent> log =
      new AppenderBase<>() {
        @Override
        protected void append(ILoggingEvent line) {
          texts.add(
              line.getFormattedMessage() + ThrowableProxyUtil.asString(line.getThrowableProxy()));
        }
      };
  private final EventStore store =
      storeWith(
          JsonEventSerializer.of(
              Called.class, Shouted.class, Notes.class, Unnamed.class, Counted.class));

  @BeforeAll
  static void start(@TempDir Path folder) throws IOException {
    String key = Base64.getEncoder().encodeToString(new byte[32]);
    masterKey = MasterKey.ofFile(Files.writeString(folder.resolve("master-key"), key));
    keyspace = KEYSPACES.empty();
    gate = CqlGate.start(CASSANDRA.contactPoint());
    statuses = new StatusHistory(gate);
    cluster = TestCluster.start(CASSANDRA, keyspace, 1, gate.settings() + SETTINGS);
    get(cluster.store(0).ready());
  }

  @AfterAll
  static void stop() {
    cluster.close();
    gate.close();
  }

  @BeforeEach
  void listen() {
    log.start();
    root.addAppender(log);
  }

  @AfterEach
  void findsTheMarkerNowhereAfterAnErasure() {
    root.detachAppender(log);
    get(store.subjects().erase(ann));
    texts.addAll(statuses.errors());
    TRACES.getSpans().forEach(span -> texts.add(span.toString()));
    for (Row table :
        CASSANDRA
            .session()
            .execute(
                "SELECT table_name FROM system_schema.tables WHERE keyspace_name = ?", keyspace)) {
      for (Row row :
          CASSANDRA
              .session()
              .execute("SELECT * FROM %s.%s".formatted(keyspace, table.getString(0)))) {
        for (int i = 0; i < row.size(); i++) {
          ByteBuffer value = row.getBytesUnsafe(i);
          if (value != null) {
            texts.add(table.getString(0) + ": " + UTF_8.decode(value.duplicate()));
          }
        }
      }
    }
    assertThat(texts).contains("subject_keys: " + ann);
    assertThat(texts).filteredOn(text -> text.contains(marker)).isEmpty();
  }

  private static ActorSystem<?> system() {
    return cluster.node(0).system();
  }

  private static EventStore storeWith(EventSerializer serializer) {
    return TracingEventStore.of(
        EventStore.builder(system())
            .serializer(serializer)
            .encryption(
                masterKey,
                (type, payload) ->
                    payload instanceof Personal data
                        ? Optional.of(data.person())
                        : Optional.empty())
            .redaction((type, payload) ->
                payload instanceof Met met
                    ? Optional.of(new Met(met.person(), ""))
                    : Optional.empty())
            .start(),
        TRACES.getOpenTelemetry());
  }

  private void append(Object... payloads) {
    for (Object payload : payloads) {
      get(store.append(AppendEventInput.of(stream, payload)));
    }
  }

  /** The exception of a stage, which is also searched for the marker, with all its causes. */
  private <E extends RejectedException> E refusal(CompletionStage<?> stage, Class<E> type) {
    E refusal = failure(stage, type);
    StringWriter trace = new StringWriter();
    refusal.printStackTrace(new PrintWriter(trace));
    texts.add(trace.toString());
    return refusal;
  }

  private DurableSubscriptionBuilder subscription(String name) {
    return DurableSubscription.named(category + name)
        .keepsNoPersonalData()
        .onFailure(FailurePolicy.parkEvent())
        .filter(FeedFilter.all().entityType(category));
  }

  /** The errors of this number of parked events, which fail once more. */
  private static List<String> parkedErrors(DurableSubscription subscription, int events) {
    await().until(() -> get(subscription.parked()).size() == events);
    assertThat(get(subscription.replayParked()).failed()).isEqualTo(events);
    return get(subscription.parked()).stream().map(ParkedEvent::error).toList();
  }

  private static String firstError(DurableSubscription subscription) {
    return await()
        .until(() -> statuses.errorsOf(subscription.name()), errors -> !errors.isEmpty())
        .get(0);
  }

  private static CompletionStage<?> quote(FeedEvent event) {
    Object payload = event.event().payload();
    throw new IllegalStateException("no " + payload, new ArithmeticException("in " + payload));
  }

  @Test
  void eventThatNoLongerFitsItsClass() {
    append(new Called(ann, marker));
    EventStore later =
        storeWith(JsonEventSerializer.lossless().register("Called", CalledNumber.class).build());
    DurableSubscription reader = subscription("").start(later, event -> completedFuture(event));
    assertThat(parkedErrors(reader, 1).get(0))
        .contains("cannot be read as", "InvalidFormatException", "field 'phone'", "withheld");
    assertThat(refusal(later.readStream(stream), UnreadableEventException.class))
        .hasCauseInstanceOf(SerializationException.class);
  }

  @Test
  @Tag("slow")
  void redactedEventAndCallbackThatQuotesARow() {
    EventStore redacting = storeWith(JsonEventSerializer.of(Met.class));
    get(redacting.append(AppendEventInput.of(stream, new Met(ann, marker))));
    AtomicBoolean isMended = new AtomicBoolean();
    DurableSubscription reader =
        subscription("")
            .onErased(subject ->
                isMended.get() || !subject.equals(ann)
                    ? completedFuture(subject)
                    : failedFuture(new IllegalStateException("row " + marker)))
            .start(redacting, event -> completedFuture(event));
    get(reader.awaitCaughtUp(Patience.LIMIT));

    get(redacting.subjects().erase(ann));

    assertThat(firstError(reader)).contains("onErased", ann, "withheld");
    isMended.set(true);
    get(reader.awaitCaughtUp(Patience.LIMIT));
    assertThat(get(reader.parked())).isEmpty();
    get(reader.stop());
  }

  @Test
  void upcasterThatFails() {
    append(new Called(ann, marker));
    EventStore later =
        storeWith(
            JsonEventSerializer.lossless()
                .register("Called", Called.class, 2)
                .upcaster(
                    "Called",
                    1,
                    Set.of("Called"),
                    event -> {
                      throw new AssertionError(event.payload());
                    })
                .build());
    DurableSubscription reader =
        subscription("").startInBatches(later, 10, events -> completedFuture(events));
    assertThat(parkedErrors(reader, 1).get(0))
        .contains("the upcaster of event type 'Called'", "AssertionError", "ErasedTextsTest.java");
  }

  @Test
  void handlersThatQuoteTheirEvents() {
    append(new Called(ann, marker), new Counted(1));
    List<DurableSubscription> subscriptions =
        List.of(
            subscription("one").start(store, ErasedTextsTest::quote),
            subscription("batch").startInBatches(store, 10, all -> quote(all.get(0))),
            subscription("transaction").startInTransactions(store, 10, new Database()));
    for (DurableSubscription subscription : subscriptions) {
      List<String> errors = parkedErrors(subscription, 2);
      assertThat(errors.get(0))
          .contains("IllegalStateException", "ArithmeticException", "ErasedTextsTest.quote");
      assertThat(errors.get(1)).isEqualTo("java.lang.IllegalStateException: no Counted[count=1]");
    }
  }

  @Test
  void handlerThatDemandsParking() {
    append(new Called(ann, marker));
    DurableSubscription subscription =
        subscription("").start(store, event -> failedFuture(new ParkEventException("no " + event)));
    assertThat(parkedErrors(subscription, 1).get(0)).contains("ParkEventException");
    assertThat(get(subscription.parked()).get(0).attempts()).isEqualTo(1);
  }

  @Test
  void instanceThatRetries() {
    append(new Called(ann, marker));
    AtomicBoolean hasFailed = new AtomicBoolean();
    CompletableFuture<Void> retry = new CompletableFuture<>();
    DurableSubscription subscription =
        subscription("").start(store, event -> hasFailed.getAndSet(true) ? retry : quote(event));
    String error = firstError(subscription);
    assertThat(error).contains("IllegalStateException");
    await()
        .untilAsserted(() ->
            assertThat(get(subscription.status()).instances().get(0).error()).contains(error));
    retry.complete(null);
    get(subscription.awaitHandled(stream, 1, Patience.LIMIT));
    await()
        .untilAsserted(() ->
            assertThat(statuses.of(subscription.name()))
                .extracting(StatusHistory.Report::state)
                .containsSubsequence("RETRYING", "RUNNING"));
  }

  @Test
  void databaseThatQuotesItsFailedTransaction() {
    append(new Counted(1), new Called(ann, marker));
    CompletableFuture<Void> retry = new CompletableFuture<>();
    Database broken =
        new Database() {
          private final AtomicInteger failedReads = new AtomicInteger();
          private volatile String aborted = "";

          @Override
          public CompletionStage<Optional<String>> offset(int instance) {
            if (aborted.isEmpty()) {
              return super.offset(instance);
            }
            // An instance reports only its latest failure, so the retry waits for the first report.
            // Two reads come before it: one looks for a replay, and one for a lost answer.
            return (failedReads.incrementAndGet() > 2 ? retry : completedFuture(null))
                .thenCompose(now -> failedFuture(new IllegalStateException(aborted)));
          }

          @Override
          public CompletionStage<?> handle(FeedBatch batch) {
            if (batch.events().toString().contains(marker)) {
              aborted = "aborted: " + batch;
              throw new IllegalArgumentException(aborted);
            }
            return super.handle(new FeedBatch(List.of(), batch.offset()));
          }
        };
    DurableSubscription subscription = subscription("").startInTransactions(store, 10, broken);
    assertThat(firstError(subscription))
        .contains("IllegalArgumentException", "cannot read its offset", "IllegalStateException");
    retry.complete(null);
    await()
        .untilAsserted(() ->
            assertThat(statuses.errorsOf(subscription.name()))
                .anyMatch(error -> error.startsWith("java.lang.IllegalStateException")));
    get(subscription.pause());
  }

  /** Stores offsets, and fails at each event. */
  private static class Database implements TransactionalFeedHandler {
    private volatile Optional<String> offset = Optional.empty();

    @Override
    public CompletionStage<Optional<String>> offset(int instance) {
      return completedFuture(offset);
    }

    @Override
    public CompletionStage<?> handle(FeedBatch batch) {
      if (!batch.events().isEmpty()) {
        return quote(batch.events().get(0));
      }
      offset = batch.offset().map(FeedBatch.OffsetChange::after);
      return completedFuture(batch);
    }
  }

  @Test
  void payloadsThatAreNotTaken() {
    Shouted shouted = new Shouted(ann, marker);
    assertThat(refusal(store.append(AppendEventInput.of(stream, shouted)), RejectedException.class))
        .hasMessageContaining("would lose something");
    AppendToStreams several =
        AppendToStreams.of(
            AppendBatchInput.of(category + "|2", List.of(NewEvent.of(new Counted(1)))),
            AppendBatchInput.of(stream, List.of(NewEvent.of(shouted))));
    assertThat(refusal(store.appendAll(several), RejectedException.class).streamId())
        .isEqualTo(stream);
    refusal(
        store.append(AppendEventInput.of(stream, new Unnamed(marker))), RejectedException.class);

    // Without a subject, the message is whole, also beside a payload that has one.
    List<NewEvent<?>> mixed =
        List.of(NewEvent.of(new Called(ann, marker)), NewEvent.of(new Notes("open")));
    assertThat(
            refusal(store.appendBatch(AppendBatchInput.of(stream, mixed)), RejectedException.class))
        .hasMessageContaining("\"open!\" would come back as");
  }

  @Test
  void stateOfADeciderThatCannotBeSaved() {
    StreamDecider<Called, Notes, Called> notes =
        new StreamDecider<>() {
          @Override
          public Notes initialState() {
            return new Notes("");
          }

          @Override
          public StatePolicy<Notes> statePolicy() {
            return StatePolicy.immutable();
          }

          @Override
          public List<Called> decide(Called command, Notes state) {
            return List.of(command);
          }

          @Override
          public Notes evolve(Notes state, Called event) {
            return new Notes(event.phone());
          }
        };
    get(
        CommandService.of(store.streams(category, Called.class), notes)
            .withSnapshots(StateSnapshots.of("notes", 1, Notes.class).withInterval(1))
            .handle("1", new Called(ann, marker)));
    await().until(() -> texts.toString().contains("States cannot be saved as snapshots"));
  }

  @Test
  void snapshotThatNoLongerFitsItsClass() {
    append(new Counted(1));
    get(store.saveSnapshot(new StreamSnapshot<>(stream, "last", 1, 1, 1, new Called(ann, marker))));
    EventStore later =
        storeWith(JsonEventSerializer.lossless().register("Called", CalledNumber.class).build());
    assertThat(get(later.readSnapshot(get(store.getStreamInfo(stream)), "last", 1))).isEmpty();
    assertThat(texts).anyMatch(text -> text.contains("is ignored, since it cannot be read"));
  }

  @Test
  void textsThatEarlierReleasesStored() {
    String name = category;
    CASSANDRA
        .session()
        .execute(
            "INSERT INTO %s.subscription_instances (name, instance, error) VALUES (?, 0, ?) IF NOT EXISTS"
                .formatted(keyspace),
            name + "-gone",
            marker);
    append(new Counted(1));
    DurableSubscription subscription =
        subscription("").start(store, event -> failedFuture(new ParkEventException(marker)));
    assertThat(parkedErrors(subscription, 1).get(0)).contains(marker);
    texts.clear();

    String generation = get(subscription.parked()).get(0).generation().toString();
    String statements =
        Page.ofDocs("operations/recovery.md")
            .blocks("sql")
            .get(0)
            .code()
            .replace("shop.", keyspace + ".")
            .replace("order-mail", name)
            .replace("old-report", name + "-gone")
            .replace("Order|17", stream)
            .replaceAll("generation = [-0-9a-f]+", "generation = " + generation);
    for (String statement : statements.strip().replaceFirst(";$", "").split(";", -1)) {
      CASSANDRA.session().execute(statement);
    }
    ParkedEvent cleared = get(subscription.parked()).get(0);
    assertThat(cleared.error()).isEmpty();
    get(subscription.discardParked(cleared));
    assertThat(
            CASSANDRA
                .session()
                .execute(
                    "SELECT * FROM %s.parked_events WHERE name = ? AND instance = 0"
                        .formatted(keyspace),
                    name))
        .isEmpty();
    await().until(() -> get(subscription.status()).instances().get(0).error().isEmpty());
  }
}
