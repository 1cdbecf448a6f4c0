// SPDX-License-Identifier: Apache-2.0
package io.holdfast.it.storeddata;

import static io.holdfast.it.fixtures.Stages.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.eventstore.AppendAllOutcome;
import io.holdfast.eventstore.AppendBatchInput;
import io.holdfast.eventstore.AppendToStreams;
import io.holdfast.eventstore.Blocking;
import io.holdfast.eventstore.CloudEventExport;
import io.holdfast.eventstore.EventStore;
import io.holdfast.eventstore.ExpectedVersion;
import io.holdfast.eventstore.ForwardingEventStore;
import io.holdfast.eventstore.ListedStream;
import io.holdfast.eventstore.NewEvent;
import io.holdfast.eventstore.RejectedException;
import io.holdfast.eventstore.StreamClosedException;
import io.holdfast.eventstore.StreamDomainEvent;
import io.holdfast.eventstore.TypedStreams;
import io.holdfast.eventstore.decider.CommandService;
import io.holdfast.eventstore.decider.StatePolicy;
import io.holdfast.eventstore.decider.StreamDecider;
import io.holdfast.feed.FeedFilter;
import io.holdfast.it.fixtures.Guide;
import io.holdfast.it.fixtures.Keyspaces;
import io.holdfast.it.fixtures.TestCluster;
import io.holdfast.jdbc.JdbcReadModel;
import io.holdfast.jdbc.JdbcReadModelBuilder;
import io.holdfast.serialization.JsonEventSerializer;
import io.holdfast.serialization.MasterKey;
import io.holdfast.test.Patience;
import io.holdfast.testkit.CassandraExtension;
import io.holdfast.workflows.ProcessManager;
import io.holdfast.workflows.UniqueKeyException;
import io.holdfast.workflows.UniqueKeys;
import io.holdfast.workflows.WorkflowEvent;
import io.holdfast.workflows.Workflows;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.stream.javadsl.Sink;
import org.h2.jdbcx.JdbcDataSource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** The programs and commands of {@code docs/guide/tenants.md}. */
class TenantsGuideTest {
  @RegisterExtension static final CassandraExtension CASSANDRA = CassandraExtension.shared();
  @RegisterExtension static final Keyspaces KEYSPACES = new Keyspaces();

  private static final String PAGE = "guide/tenants.md";

  static final class Tenants extends ForwardingEventStore {
    // The streams of workflows and unique keys have other types.
    static final Set<String> TYPES = Set.of("Order", "Invoice");

    Tenants(EventStore store) {
      super(store);
    }

    static boolean covers(String streamId) {
      return TYPES.contains(FeedFilter.entityTypeOf(streamId));
    }

    static String tenantOf(String streamId) {
      String[] parts = streamId.split("[|:]", 3);
      if (parts.length < 3 || parts[1].isEmpty())
        throw new RejectedException(streamId, "the id has no tenant");
      return parts[1];
    }

    @Override
    public CompletionStage<AppendAllOutcome> onAppend(AppendToStreams input, Append next) {
      List<String> ids = new ArrayList<>(input.checks().keySet());
      List<AppendBatchInput> batches = new ArrayList<>();
      for (AppendBatchInput batch : input.batches()) {
        String id = batch.streamId();
        ids.add(id);
        batches.add(covers(id) ? tagged(batch, "tenant:" + tenantOf(id)) : batch);
      }
      if (ids.stream().filter(Tenants::covers).map(Tenants::tenantOf).distinct().count() > 1) {
        throw new RejectedException(ids.get(0), "the transaction has two tenants");
      }
      return next.send(new AppendToStreams(batches, input.checks()));
    }

    private static AppendBatchInput tagged(AppendBatchInput batch, String tag) {
      List<NewEvent<?>> events = new ArrayList<>();
      for (NewEvent<?> event : batch.events()) {
        Set<String> tags = new HashSet<>(event.tags());
        tags.removeIf(former -> former.startsWith("tenant:"));
        tags.add(tag);
        events.add(event.withTags(tags));
      }
      return new AppendBatchInput(batch.streamId(), events, batch.expectedVersion());
    }

    @Override
    public Tenants withDelegate(EventStore view) {
      return new Tenants(view);
    }

    @Override
    public boolean allowsSharedAppends() {
      return true;
    }

    @Override
    public boolean allowsSearch() {
      return true;
    }
  }

  record Placed(String customerId, String name) {}

  record Bill() {}

  static class AllTenants {
    static final ProcessManager<?, ?> BILLING =
        ProcessManager.named("Billing")
            .sends(Bill.class)
            .on(
                "Order",
                Placed.class,
                (step, placed) -> step.send(step.processId(), new Bill()).endWhenAnswered());

    static JdbcReadModel orders(JdbcReadModelBuilder builder, EventStore store) {
      String sql = "INSERT INTO orders (tenant, customer_id, name) VALUES (?, ?, ?)";
      return builder.build(
          store.streams("Order", Placed.class),
          (connection, event) -> {
            try (PreparedStatement insert = connection.prepareStatement(sql)) {
              insert.setString(1, Tenants.tenantOf(event.streamId()));
              insert.setString(2, event.payload().customerId());
              insert.setString(3, event.payload().name());
              insert.executeUpdate();
            }
          });
    }
  }

  static class Offboarding {
    static void close(ActorSystem<?> system, EventStore store, String tenant, Path idFile)
        throws IOException {
      List<String> ids =
          Blocking.await(
              ListedStream.all(system, store, Optional.empty())
                  .map(ListedStream::streamId)
                  .filter(id -> Tenants.covers(id) && id.contains("|" + tenant + ":"))
                  .runWith(Sink.seq(), system));
      ids.forEach(id -> Blocking.await(store.closeStream(id, ExpectedVersion.any())));
      Files.write(idFile, ids);
    }
  }

  record Billed() {}

  /** Ignores a command whose work is done. */
  static class Invoice implements StreamDecider<Bill, Boolean, Billed> {
    @Override
    public Boolean initialState() {
      return false;
    }

    @Override
    public StatePolicy<Boolean> statePolicy() {
      return StatePolicy.immutable();
    }

    @Override
    public List<Billed> decide(Bill command, Boolean isBilled) {
      return isBilled ? List.of() : List.of(new Billed());
    }

    @Override
    public Boolean evolve(Boolean isBilled, Billed event) {
      return true;
    }
  }

  private static final String SECRET = "AAECAwQFBgcICQoLDA0ODxAREhMUFRYXGBkaGxwdHh8=";

  @Test
  void showsItsPrograms() {
    Guide.assertStandsIn(PAGE, Tenants.class, AllTenants.class, Offboarding.class);
  }

  private static TestCluster start(String keyspace, MasterKey key) {
    return TestCluster.start(
        CASSANDRA,
        keyspace,
        1,
        "",
        builder ->
            builder
                .serializer(
                    JsonEventSerializer.of(
                        Placed.class, Bill.class, Billed.class, WorkflowEvent.class))
                .encryption(
                    key,
                    (type, payload) ->
                        payload instanceof Placed placed
                            ? Optional.of(placed.customerId())
                            : Optional.empty())
                .redaction((type, payload) ->
                    payload instanceof Placed placed
                        ? Optional.of(new Placed(placed.customerId(), ""))
                        : Optional.empty()));
  }

  @Test
  @Tag("slow")
  @Tag("cli")
  void aTenantIsExportedRemovedImportedUnderNewIdsAndErased(@TempDir Path folder) throws Exception {
    String keyspace = KEYSPACES.empty();
    PageShell shell = new PageShell(PAGE, folder, keyspace);
    JdbcDataSource database = new JdbcDataSource();
    database.setURL("jdbc:h2:mem:" + keyspace);
    MasterKey key = MasterKey.ofFile(Files.writeString(folder.resolve("key"), SECRET));
    try (Connection connection = database.getConnection();
        Statement sql = connection.createStatement();
        TestCluster cluster = start(keyspace, key)) {
      sql.execute("CREATE TABLE orders (tenant TEXT, customer_id TEXT, name TEXT)");
      ActorSystem<?> system = cluster.node(0).system();
      EventStore store = new Tenants(cluster.store(0));
      TypedStreams<Placed> orders = store.streams("Order", Placed.class);
      JdbcReadModel model =
          AllTenants.orders(
                  JdbcReadModel.builder(database, "orders").onErased(TenantsGuideTest::removeName),
                  store)
              .start();
      Workflows workflows =
          Workflows.builder(store)
              .service(
                  Bill.class,
                  CommandService.of(store.streams("Invoice", Billed.class), new Invoice()))
              .run(AllTenants.BILLING)
              .start();
      get(orders.append("acme:1", new Placed("acme:ann", "Ann Lee")));
      get(orders.append("acme:2", new Placed("acme:bob", "Bob Roy")));
      get(orders.append("acme-eu:1", new Placed("acme-eu:eve", "Eve Fox")));
      assertGuards(store);
      get(workflows.awaitIdle(Patience.LIMIT));
      assertThat(rows(model, sql))
          .containsExactlyInAnyOrder("acme Ann Lee", "acme Bob Roy", "acme-eu Eve Fox");

      assertThat(get(workflows.process("Billing", "acme:1")).orElseThrow().ended()).isTrue();
      Path ids = folder.resolve("acme.txt");
      Offboarding.close(system, store, "acme", ids);
      assertThat(shell.run(shell.block(0))).contains("Exported 4 events of 4 streams to 1 file.");
      assertThat(Files.readString(folder.resolve("acme/events-000001.jsonl")))
          .doesNotContain("Ann Lee", "Bob Roy", "acme-eu");
      assertThat(readable(system, store, "acme"))
          .contains("Ann Lee", "Bob Roy")
          .doesNotContain("acme-eu");

      Path edited = Files.writeString(folder.resolve("bom.txt"), "\ufeff" + Files.readString(ids));
      assertThatThrownBy(() -> OldDataGuideTest.Archive.delete(store, edited))
          .hasMessageContaining("no closed stream");
      OldDataGuideTest.Archive.delete(store, ids);
      sql.execute("DELETE FROM orders WHERE tenant = 'acme'");
      assertThat(readable(system, store, "acme")).isEmpty();
      assertThat(readable(system, store, "acme-eu")).contains("Eve Fox", "Invoice|acme-eu:1");
      assertThatThrownBy(
              () -> Blocking.await(orders.append("acme:1", new Placed("acme:ann", "Ann Lee"))))
          .isInstanceOf(StreamClosedException.class);

      // The import and the manager must not write to the invoices at the same time.
      get(workflows.subscription("Billing").pause());
      assertThat(shell.run(shell.block(1))).contains("Imported 4 events into 4 streams");
      get(workflows.subscription("Billing").resume());
      get(workflows.awaitIdle(Patience.LIMIT));
      StreamDomainEvent<Placed> back = get(orders.read("acme2:1")).events().get(0);
      assertThat(back.payload()).isEqualTo(new Placed("acme:ann", "Ann Lee"));
      assertThat(back.subject()).isEqualTo("acme:ann");
      assertThat(back.tags()).containsExactly("tenant:acme2");
      assertThat(get(store.getStreamVersion("Invoice|acme2:1"))).isEqualTo(1);
      assertThat(rows(model, sql))
          .containsExactlyInAnyOrder("acme2 Ann Lee", "acme2 Bob Roy", "acme-eu Eve Fox");

      assertThat(get(store.subjects().erase("acme:ann"))).isTrue();
      assertThat(get(store.subjects().erase("acme:bob"))).isTrue();
      assertThat(get(orders.read("acme2:1")).payloads())
          .containsExactly(new Placed("acme:ann", ""));
      assertThat(readable(system, store, "acme2"))
          .contains("Order|acme2:2")
          .doesNotContain("Ann Lee", "Bob Roy");
      assertThat(rows(model, sql)).containsExactlyInAnyOrder("acme2 ", "acme2 ", "acme-eu Eve Fox");

      // The erasure has reached the files, too.
      get(workflows.stop());
      shell.run(shell.block(1).replace("acme2", "acme3"));
      assertThat(get(orders.read("acme3:2")).payloads())
          .containsExactly(new Placed("acme:bob", ""));
    }
  }

  private static void assertGuards(EventStore store) {
    List<NewEvent<Billed>> events = List.of(NewEvent.of(new Billed()));
    assertThatThrownBy(
            () -> Blocking.await(store.appendBatch(AppendBatchInput.of("Invoice|9", events))))
        .hasMessageContaining("no tenant");
    AppendToStreams across =
        AppendToStreams.of(
            AppendBatchInput.of("Invoice|acme:9", events),
            AppendBatchInput.of("Invoice|acme-eu:9", events));
    assertThatThrownBy(() -> Blocking.await(store.appendAll(across)))
        .hasMessageContaining("two tenants");
    AppendToStreams checking =
        AppendToStreams.of(AppendBatchInput.of("Invoice|acme:9", events))
            .checking("Order|acme-eu:1", ExpectedVersion.exactly(1));
    assertThatThrownBy(() -> Blocking.await(store.appendAll(checking)))
        .hasMessageContaining("two tenants");

    NewEvent<Billed> copied = events.get(0).withTags(Set.of("tenant:acme"));
    get(store.appendBatch(AppendBatchInput.of("Invoice|other:9", List.of(copied))));
    assertThat(get(store.readStream("Invoice|other:9")).events().get(0).tags())
        .containsExactly("tenant:other");

    UniqueKeys emails = get(UniqueKeys.open(store, "Email", SECRET, email -> email));
    get(emails.claim("acme:ann@example.com", "acme:ann").commit());
    get(emails.claim("acme-eu:ann@example.com", "acme-eu:ann").commit());
    assertThatThrownBy(
            () -> Blocking.await(emails.claim("acme:ann@example.com", "acme:bob").commit()))
        .isInstanceOf(UniqueKeyException.class);
  }

  private static String readable(ActorSystem<?> system, EventStore store, String tenant) {
    return get(
        CloudEventExport.lines(store, FeedFilter.all().tag("tenant:" + tenant))
            .runFold("", String::concat, system));
  }

  private static void removeName(Connection connection, String customerId) throws SQLException {
    try (PreparedStatement update =
        connection.prepareStatement("UPDATE orders SET name = '' WHERE customer_id = ?")) {
      update.setString(1, customerId);
      update.executeUpdate();
    }
  }

  private static List<String> rows(JdbcReadModel model, Statement sql) throws SQLException {
    get(model.subscription().awaitCaughtUp(Patience.LIMIT));
    List<String> rows = new ArrayList<>();
    try (ResultSet row = sql.executeQuery("SELECT tenant || ' ' || name FROM orders")) {
      while (row.next()) {
        rows.add(row.getString(1));
      }
    }
    return rows;
  }
}
