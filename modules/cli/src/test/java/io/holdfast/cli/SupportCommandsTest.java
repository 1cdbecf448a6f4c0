// SPDX-License-Identifier: Apache-2.0
package io.holdfast.cli;

import static io.holdfast.cli.Application.get;
import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.typesafe.config.ConfigFactory;
import io.holdfast.cli.common.ExitCode;
import io.holdfast.eventstore.subscription.DurableSubscription;
import io.holdfast.eventstore.subscription.FailurePolicy;
import io.holdfast.eventstore.subscription.FeedBatch;
import io.holdfast.eventstore.subscription.TransactionalFeedHandler;
import io.holdfast.feed.FeedFilter;
import io.holdfast.jdbc.JdbcReadModel;
import io.holdfast.jdbc.JdbcReadModelBuilder;
import io.holdfast.jdbc.JdbcWork;
import io.holdfast.test.Patience;
import io.holdfast.testkit.CassandraExtension;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import org.h2.jdbcx.JdbcDataSource;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** An operator fixes read models with the tool alone, and can rely on its answers. */
@Tag("slow")
@Tag("cli")
class SupportCommandsTest {
  @RegisterExtension static final CassandraExtension CASSANDRA = CassandraExtension.shared();

  private static Tool tool;
  private static Application node;

  private final String name = "S" + UUID.randomUUID().toString().substring(0, 8);
  private final FeedFilter filter = FeedFilter.all().entityType(name);
  private final JdbcDataSource database = new JdbcDataSource();
  private final Set<String> broken = ConcurrentHashMap.newKeySet();
  private volatile CompletableFuture<Void> mayCommit = completedFuture(null);

  @BeforeAll
  static void startNode() {
    tool = new Tool(CASSANDRA.contactPoint(), CASSANDRA.newKeyspaceName());
    node =
        Application.start(
            ConfigFactory.parseString(
                    "holdfast.subscription.heartbeat-interval = 500 ms, holdfast.subscription.max-attempts = 2")
                .withFallback(CASSANDRA.config()),
            tool.keyspace());
  }

  @AfterAll
  static void stopNode() {
    node.close();
  }

  @BeforeEach
  void createTable() throws Exception {
    database.setURL("jdbc:h2:mem:%s;DB_CLOSE_DELAY=-1".formatted(name));
    execute("CREATE TABLE seen (nr IDENTITY, event VARCHAR)");
    node.append(name + "|a", 2);
    node.append(name + "|b", 1);
  }

  private void execute(String sql) throws SQLException {
    try (Connection connection = database.getConnection()) {
      execute(connection, sql);
    }
  }

  private static void execute(Connection connection, String sql) throws SQLException {
    try (Statement statement = connection.createStatement()) {
      statement.execute(sql);
    }
  }

  private List<String> rows() throws SQLException {
    List<String> found = new ArrayList<>();
    try (Connection connection = database.getConnection();
        Statement statement = connection.createStatement();
        ResultSet rows = statement.executeQuery("SELECT event FROM seen ORDER BY nr")) {
      while (rows.next()) {
        found.add(rows.getString(1));
      }
    }
    return found;
  }

  private JdbcReadModelBuilder model() {
    return JdbcReadModel.builder(database, name).filter(filter);
  }

  private DurableSubscription start(JdbcReadModelBuilder model) throws Exception {
    return get(
        model
            .build(
                node.store(),
                (connection, event) -> {
                  String label = event.streamId().substring(name.length() + 1) + event.version();
                  if (broken.contains(label)) {
                    throw new IllegalStateException("no customer");
                  }
                  execute(connection, "INSERT INTO seen (event) VALUES ('%s')".formatted(label));
                  get(mayCommit);
                })
            .start()
            .subscription()
            .started());
  }

  private void assertComplete(DurableSubscription model) throws Exception {
    get(model.awaitCaughtUp(Patience.LIMIT));
    assertThat(rows()).containsExactly("a1", "a2", "b1");
  }

  private static void awaitError(DurableSubscription subscription, String text) {
    await()
        .until(
            () -> get(subscription.status()).instances().get(0).error().orElse("").contains(text));
  }

  /** Runs a command about the subscription, and returns all its output. */
  private String run(int exitCode, String command) {
    Tool.Result result = tool.run((command + " --yes " + name).split(" ", -1));
    assertThat(result.code()).as("%s: %s", command, result).isEqualTo(exitCode);
    return result.out() + result.err();
  }

  @Test
  void refusesToResetAReadModelAndNamesARemedyThatWorks() throws Exception {
    DurableSubscription model = start(model());
    assertComplete(model);
    run(ExitCode.FINE, "subscriptions pause");
    execute("DELETE FROM seen");

    assertThat(run(ExitCode.WRONG_USE, "subscriptions reset --to beginning"))
        .contains("subscriptions rebuild");
    assertThat(run(ExitCode.WRONG_USE, "subscriptions rebuild")).contains("onRebuild", "--emptied");
    run(ExitCode.FINE, "subscriptions rebuild --emptied seen");
    run(ExitCode.FINE, "subscriptions resume");

    assertComplete(model);
    for (String tables : List.of("seen", "PUBLIC.\"SEEN\"")) {
      assertThat(run(ExitCode.WRONG_USE, "subscriptions rebuild --emptied " + tables))
          .contains("has rows");
    }
    assertThat(run(ExitCode.WRONG_USE, "subscriptions rebuild --emptied sean"))
        .contains("sean", "check its name");
    assertThat(run(ExitCode.WRONG_USE, "subscriptions rebuild --emptied seen;--"))
        .contains("not a table name");
    assertComplete(model);
  }

  @Test
  void rebuildsWithTheCallbackButNotAfterTheCommandHasGivenUp() throws Exception {
    AtomicInteger rebuilds = new AtomicInteger();
    JdbcWork clear =
        connection -> {
          rebuilds.incrementAndGet();
          execute(connection, "DELETE FROM seen");
        };
    DurableSubscription first = start(model().onRebuild(clear));
    assertComplete(first);
    get(first.stop());
    execute("UPDATE seen SET event = 'wrong'");
    run(ExitCode.WRONG_USE, "subscriptions reset --to beginning --force");
    assertThat(run(ExitCode.FAILED, "subscriptions rebuild --wait 1")).contains("nothing was done");

    DurableSubscription second = start(model().onRebuild(clear));
    run(ExitCode.FINE, "subscriptions rebuild --from beginning");

    assertComplete(second);
    assertThat(rebuilds).hasValue(1);
  }

  @Test
  @Tag("essential")
  void skipsAnEventAndReplaysItsStreamInOrder() throws Exception {
    broken.add("a1");
    DurableSubscription model = start(model());
    awaitError(model, "no customer");

    assertThat(run(ExitCode.FINE, "subscriptions skip"))
        .contains("Event 1 of stream '" + name + "|a'");
    get(model.awaitCaughtUp(Patience.LIMIT));
    assertThat(rows()).containsExactly("b1");
    assertThat(run(ExitCode.WRONG_USE, "subscriptions skip --instance 0"))
        .contains("nothing to skip");
    assertThat(run(ExitCode.NEGATIVE, "parked replay --all")).contains("Still parked: 2");

    broken.clear();
    assertThat(run(ExitCode.FINE, "parked replay --all")).contains("Handled: 2");
    assertThat(rows()).containsExactly("b1", "a1", "a2");
  }

  @Test
  void retryForeverParksBehindAFailedEventOnlyAfterASkip() throws Exception {
    broken.add("a1");
    DurableSubscription earlier = start(model().onFailure(FailurePolicy.parkStream()));
    await().until(() -> get(earlier.parked()).size() == 2);
    get(earlier.awaitCaughtUp(Patience.LIMIT));
    get(earlier.stop());
    DurableSubscription model = start(model());
    node.append(name + "|a", 1);
    node.append(name + "|b", 1);

    awaitError(model, "no room");
    assertThat(rows()).containsExactly("b1");

    // The instance may park the event by itself as soon as it learns of the request.
    tool.run("subscriptions", "skip", "--yes", name);
    get(model.awaitCaughtUp(Patience.LIMIT));
    get(model.stop());
    node.append(name + "|a", 1);
    get(start(model()).awaitCaughtUp(Patience.LIMIT));
    broken.clear();
    run(ExitCode.NEGATIVE, "parked replay --stream %s|a --event 3".formatted(name));
    run(ExitCode.FINE, "parked replay --all");
    assertThat(rows()).containsExactly("b1", "b2", "a1", "a2", "a3", "a4");
  }

  @Test
  void refusesToRebuildTablesThatGotRowsAfterTheyWereEmptied() throws Exception {
    mayCommit = new CompletableFuture<>();
    DurableSubscription model = start(model());
    try {
      awaitError(model, "has not completed");
      get(model.pause());
      execute("DELETE FROM seen");
    } finally {
      mayCommit.complete(null);
    }
    run(ExitCode.FINE, "subscriptions pause");

    assertThat(run(ExitCode.WRONG_USE, "subscriptions rebuild --emptied seen"))
        .contains("table seen has rows");

    run(ExitCode.FINE, "subscriptions pause");
    execute("DELETE FROM seen");
    run(ExitCode.FINE, "subscriptions rebuild --emptied seen");
    run(ExitCode.FINE, "subscriptions resume");
    assertComplete(model);
  }

  @Test
  void aRebuildAppliesASkippedEventOnce() throws Exception {
    broken.add("a1");
    DurableSubscription model =
        start(model().onRebuild(connection -> execute(connection, "DELETE FROM seen")));
    awaitError(model, "no customer");
    run(ExitCode.FINE, "subscriptions skip");
    get(model.awaitCaughtUp(Patience.LIMIT));
    broken.clear();

    run(ExitCode.WRONG_USE, "subscriptions rebuild --from 0123456789abcdef:2:1.5");
    assertThat(rows()).containsExactly("b1");
    run(ExitCode.FINE, "subscriptions rebuild");

    assertComplete(model);
    assertThat(get(model.parked())).isEmpty();
  }

  @Test
  void reportsNoPauseWhileTheHandlerHangsAndSkipsThatEvent() throws Exception {
    DurableSubscription mail =
        DurableSubscription.named(name)
            .filter(filter)
            .onFailure(FailurePolicy.retryForever())
            .start(
                node.store(),
                event ->
                    event.event().version() == 2
                        ? new CompletableFuture<Void>()
                        : completedFuture(null));
    awaitError(mail, "has not completed");

    assertThat(run(ExitCode.FAILED, "subscriptions pause --wait 1"))
        .contains("has not confirmed", "interrupt");
    run(ExitCode.FINE, "subscriptions interrupt");
    run(ExitCode.FINE, "subscriptions resume");
    awaitError(mail, "has not completed");
    run(ExitCode.FINE, "subscriptions interrupt"); // The next attempt hangs, too.
    run(ExitCode.FINE, "subscriptions skip");

    assertThat(get(mail.parked())).extracting("version").containsExactly(2L);
    get(mail.awaitCaughtUp(Patience.LIMIT));
  }

  @Test
  void refusesWhatATransactionalHandlerDoesNotAllow() throws Exception {
    TransactionalFeedHandler handler =
        new TransactionalFeedHandler() {
          private volatile Optional<String> stored = Optional.empty();

          @Override
          public CompletionStage<Optional<String>> offset(int instance) {
            return broken.isEmpty()
                ? completedFuture(stored)
                : failedFuture(new SQLException("is down"));
          }

          @Override
          public CompletionStage<?> handle(FeedBatch batch) {
            batch.offset().ifPresent(change -> stored = Optional.of(change.after()));
            return completedFuture(null);
          }

          @Override
          public boolean allowsRescaling() {
            return false;
          }
        };
    DurableSubscription own =
        DurableSubscription.named(name)
            .filter(filter)
            .startInTransactions(node.store(), 10, handler);
    get(own.awaitCaughtUp(Patience.LIMIT));

    assertThat(run(ExitCode.WRONG_USE, "subscriptions rescale --instances 2"))
        .contains("does not allow 2");
    assertThat(run(ExitCode.WRONG_USE, "subscriptions reset --to beginning"))
        .contains("stores the offset");

    broken.add("database");
    await().until(() -> tool.run("subscriptions", "list").out().contains("is down"));
    assertThat(run(ExitCode.FINE, "subscriptions pause")).contains("is paused");
    get(own.stop());
  }

  @Test
  void givesAReadModelANewBeginningAfterARestore() throws Exception {
    DurableSubscription model = start(model());
    assertComplete(model);
    get(model.stop());
    CASSANDRA
        .session()
        .execute(
            "UPDATE %s.subscription_instances SET feed_offset = '0123456789abcdef:2:1.5' WHERE name = '%s' AND instance = 0 IF EXISTS"
                .formatted(tool.keyspace(), name));

    for (int repeats = 0; repeats < 2; repeats++) {
      assertThat(run(ExitCode.FINE, "subscriptions reset --to beginning"))
          .contains("subscriptions rebuild")
          .doesNotContain("is reset");
    }
  }
}
