// SPDX-License-Identifier: Apache-2.0
package io.holdfast.cli.store;

import static io.holdfast.cli.Application.get;
import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.datastax.oss.driver.api.core.cql.Row;
import com.typesafe.config.ConfigFactory;
import io.holdfast.cli.Application;
import io.holdfast.cli.Tool;
import io.holdfast.cli.common.ExitCode;
import io.holdfast.eventstore.AppendBatchInput;
import io.holdfast.eventstore.EventMetadata;
import io.holdfast.eventstore.FeedEvent;
import io.holdfast.eventstore.NewEvent;
import io.holdfast.eventstore.StreamDomainEvent;
import io.holdfast.eventstore.subscription.DurableSubscription;
import io.holdfast.eventstore.subscription.FailurePolicy;
import io.holdfast.feed.FeedFilter;
import io.holdfast.feed.FeedOffset;
import io.holdfast.feed.ParkedEvent;
import io.holdfast.internal.subscription.control.SubscriptionProbes;
import io.holdfast.test.OwnThread;
import io.holdfast.test.Patience;
import io.holdfast.test.TcpRelay;
import io.holdfast.testkit.CassandraExtension;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.LongPredicate;
import org.apache.pekko.stream.javadsl.Sink;

/**
 * The kept traces of operating a store: summaries of logs, offsets with a row that a reader has
 * decided for a silent writer, a redacted secret, a skipped event, and an abandoned request.
 */
final class KeptIncidents {
  private static final FeedFilter CARTS = FeedFilter.all().entityType("Cart");
  private static final String LOGIN = "Login|web-1";
  private static final String SECRET = "hunter2";
  private static final String DECIDED_ROW = "@w0";

  private final CassandraExtension cassandra;
  private final Tool tool;
  private volatile boolean isCutOff;

  KeptIncidents(CassandraExtension cassandra, Tool tool) {
    this.cassandra = cassandra;
    this.tool = tool;
  }

  /** No node may run. The login lies between the rows of the transfers and those of the rest. */
  void write(Path folder) throws Exception {
    try (Application node = start("")) {
      new KeptTransfers(node).write();
      NewEvent<?> login =
          NewEvent.of("LoggedIn", Map.of("password", SECRET))
              .withMetadata(EventMetadata.empty().withUserId(SECRET))
              .withTags("rare");
      get(node.store().appendBatch(AppendBatchInput.of(LOGIN, List.of(login))));
      decideARow(node);
      skipAnEvent(node);
    }
    abandonARequest();
    Path secret = Files.writeString(folder.resolve("secret"), SECRET);
    assertDone(tool.run("redact", "--secret-file=" + secret, "--skip-encrypted", "--apply", "-y"));
    try (Application node = start("holdfast.advanced.feed.summary-interval = 1 s")) {
      get(node.store().ready());
      String record = "SELECT position FROM %s.commit_log WHERE bucket = " + (Long.MIN_VALUE + 1);
      await().until(() -> !rows(record + " ALLOW FILTERING").isEmpty());
    }
  }

  /** A writer is cut off before it settles its last row, and a claim then logs the batch again. */
  private void decideARow(Application reader) throws Exception {
    try (TcpRelay relay = startRelay();
        Application silent =
            start(
                "datastax-java-driver.basic.contact-points = [\"127.0.0.1:%s\"]"
                    .formatted(relay.port()))) {
      FeedOffset offset = FeedOffset.beginning();
      try {
        for (int n = 1; !offset.toString().contains(DECIDED_ROW); n++) {
          assertThat(n).as("appends whose rows were settled before the cut").isLessThan(20);
          isCutOff = false;
          get(
              silent
                  .store()
                  .appendBatch(KeptHistory.events("Cart|1", n, n))
                  .thenRun(() -> isCutOff = true));
          offset = read(reader, CARTS, FeedOffset.beginning()).get(n - 1).offset();
        }
        DurableSubscription carts = subscribe(reader, "Cart", version -> true);
        get(carts.awaitCaughtUp(Patience.LIMIT));
        get(carts.stop());
        reader.append("Cart|1", 1);
      } finally {
        isCutOff = false;
      }
    }
  }

  private void skipAnEvent(Application node) throws Exception {
    node.append("Invoice|1", 2);
    DurableSubscription invoices = subscribe(node, "Invoice", version -> version != 2);
    await().until(() -> get(invoices.status()).instances().get(0).attempts() > 0);
    assertDone(tool.run("subscriptions", "skip", "Invoice", "-y"));
    get(SubscriptionProbes.of(invoices).awaitPassed(Patience.LIMIT));
    get(invoices.stop());
  }

  /** No node answers. The row comes back after the tool has withdrawn it, as with a restore. */
  private void abandonARequest() throws Exception {
    CompletableFuture<Tool.Result> replay =
        OwnThread.supply(() -> tool.run("parked", "replay", "Invoice", "--all", "--wait=3", "-y"));
    String row = await().until(this::requests, found -> !found.isEmpty()).get(0);
    assertThat(get(replay).code()).isEqualTo(ExitCode.FAILED);
    rows("INSERT INTO %s.subscription_instances JSON '" + row + "' IF NOT EXISTS");
  }

  /** Each kind of key in a summary must still lead to the login's row. */
  void assertFiltersFindTheRedactedEvent(Application node) throws Exception {
    String summaries = "SELECT position FROM %s.commit_log WHERE bucket = " + (Long.MIN_VALUE + 3);
    assertThat(rows(summaries + " ALLOW FILTERING")).isNotEmpty();
    StreamDomainEvent<?> login = get(node.store().readStream(LOGIN)).events().get(0);
    assertThat(login.payload()).hasToString("{\"password\":\"***\"}");
    assertThat(login.metadata().userId()).isEqualTo("***");
    FeedFilter all = FeedFilter.all();
    int slice = FeedFilter.sliceOf(LOGIN);
    for (FeedFilter filter :
        List.of(
            all.tag("rare"),
            all.eventType("LoggedIn"),
            all.entityType("Login"),
            all.category("Login"),
            all.slices(slice, slice))) {
      assertThat(read(node, filter, FeedOffset.beginning()))
          .as(filter.conditions().toString())
          .<StreamDomainEvent<?>>extracting(FeedEvent::event)
          .containsOnlyOnce(login);
    }
    assertThat(node.append(LOGIN, 1)).isEqualTo(2);
  }

  void assertADecidedRowIsNotRepeated(Application node) throws Exception {
    String stored =
        String.valueOf(
            rows("SELECT feed_offset FROM %s.subscription_instances WHERE name = 'Cart' AND instance = 0")
                .get(0)
                .getString(0));
    assertThat(stored).contains(DECIDED_ROW);
    long last = node.append("Cart|1", 1);
    assertThat(read(node, CARTS, FeedOffset.parse(stored)))
        .extracting(item -> item.event().version())
        .containsExactly(last - 1, last);

    List<Long> handled = new CopyOnWriteArrayList<>();
    get(subscribe(node, "Cart", handled::add).awaitCaughtUp(Patience.LIMIT));
    assertThat(handled).containsExactly(last - 1, last);
  }

  void assertOnlyANewRequestRuns(Application node) throws Exception {
    assertThat(requests()).hasSize(1);
    List<Long> handled = new CopyOnWriteArrayList<>();
    DurableSubscription invoices = subscribe(node, "Invoice", handled::add);
    node.append("Invoice|1", 1);
    get(SubscriptionProbes.of(invoices).awaitPassed(Patience.LIMIT));
    assertThat(get(invoices.parked())).extracting(ParkedEvent::version).containsExactly(2L, 3L);
    assertThat(handled).isEmpty();

    assertDone(tool.run("parked", "replay", "Invoice", "--all", "-y"));
    assertThat(handled).containsExactly(2L, 3L);
  }

  /** The subscription has the name of its entity type. */
  private static DurableSubscription subscribe(
      Application node, String entityType, LongPredicate handlesVersion) throws Exception {
    return get(
        DurableSubscription.named(entityType)
            .filter(FeedFilter.all().entityType(entityType))
            .instances(1)
            .onFailure(FailurePolicy.retryForever())
            .start(
                node.store(),
                item ->
                    handlesVersion.test(item.event().version())
                        ? completedFuture(true)
                        : failedFuture(new IllegalStateException("no address")))
            .started());
  }

  private static List<FeedEvent> read(Application node, FeedFilter filter, FeedOffset from)
      throws Exception {
    return get(node.store().readAll(filter, from).runWith(Sink.seq(), node.system()));
  }

  private Application start(String settings) {
    return Application.start(
        ConfigFactory.parseString(settings).withFallback(cassandra.config()), tool.keyspace());
  }

  private TcpRelay startRelay() {
    return TcpRelay.start(
        tool.cassandra(),
        () -> new TcpRelay.Connection(this::passUnlessCutOff, InputStream::transferTo));
  }

  private void passUnlessCutOff(InputStream from, OutputStream to) throws IOException {
    byte[] bytes = new byte[65_536];
    for (int length = from.read(bytes); length > 0; length = from.read(bytes)) {
      if (isCutOff) {
        await().until(() -> !isCutOff);
      }
      to.write(bytes, 0, length);
    }
  }

  private List<String> requests() {
    return rows(
            "SELECT JSON * FROM %s.subscription_instances WHERE name = 'Invoice' AND instance <= -10000 ALLOW FILTERING")
        .stream()
        .map(row -> row.getString(0))
        .toList();
  }

  private List<Row> rows(String query) {
    return cassandra.session().execute(String.format(Locale.ROOT, query, tool.keyspace())).all();
  }

  private static void assertDone(Tool.Result result) {
    assertThat(result.code()).as(result.toString()).isEqualTo(ExitCode.FINE);
  }
}
