// SPDX-License-Identifier: Apache-2.0
package io.holdfast.it.erasure;

import static io.holdfast.it.fixtures.Stages.get;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.eventstore.EventStore;
import io.holdfast.eventstore.TypedStreams;
import io.holdfast.feed.FeedOffset;
import io.holdfast.it.erasure.ErasureGuideTest.BookingEvent;
import io.holdfast.it.erasure.ErasureGuideTest.Guests;
import io.holdfast.it.erasure.ErasureGuideTest.Placed;
import io.holdfast.it.fixtures.Keyspaces;
import io.holdfast.it.fixtures.TestCluster;
import io.holdfast.jdbc.JdbcReadModel;
import io.holdfast.jdbc.JdbcWork;
import io.holdfast.test.Patience;
import io.holdfast.testkit.CassandraExtension;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.util.Base64;
import java.util.List;
import java.util.UUID;
import org.h2.jdbcx.JdbcDataSource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.SingleConnectionDataSource;

/** A read model with default settings, in which only {@code onErased} marks a guest as erased. */
@Tag("slow")
@Tag("feed")
class ErasuresInRebuildsTest {
  @RegisterExtension static final CassandraExtension CASSANDRA = CassandraExtension.shared();
  @RegisterExtension static final Keyspaces KEYSPACES = new Keyspaces();

  private static final List<String> ERASED = List.of("guest-2", "guest-5", "guest-7");

  private final JdbcDataSource database = new JdbcDataSource();
  private final JdbcTemplate sql = new JdbcTemplate(database);

  @Test
  void aRebuildMarksTheErasedGuestsAgain(@TempDir Path folder) throws IOException {
    Path key = Files.write(folder.resolve("key"), Base64.getEncoder().encode(new byte[32]));
    try (TestCluster cluster = TestCluster.start(CASSANDRA, KEYSPACES.empty(), 1, "")) {
      EventStore store = Guests.start(cluster.node(0).system(), key);
      TypedStreams<BookingEvent> bookings = store.streams("Booking", BookingEvent.class);
      for (int i = 0; i < 10; i++) {
        get(bookings.append("" + i, new Placed("guest-" + i, "Ann Lee", "101")));
      }
      JdbcReadModel model = startModel(bookings);
      ERASED.forEach(guest -> get(store.subjects().erase(guest)));
      assertMarked(model);

      JdbcWork clear = connection -> update(connection, "DELETE FROM guests");
      get(model.rebuild(clear));
      assertMarked(model);
      get(model.rebuild(FeedOffset.streamsFirst(), clear));
      assertMarked(model);
    }
  }

  private JdbcReadModel startModel(TypedStreams<BookingEvent> bookings) {
    database.setURL("jdbc:h2:mem:" + UUID.randomUUID() + ";DB_CLOSE_DELAY=-1");
    sql.execute("CREATE TABLE guests (id VARCHAR PRIMARY KEY, erased BOOLEAN)");
    return JdbcReadModel.builder(database, "guests")
        .onErased(
            (connection, guest) -> update(connection, "MERGE INTO guests VALUES (?, TRUE)", guest))
        .build(
            bookings,
            (connection, event) ->
                update(connection, "MERGE INTO guests (id) VALUES (?)", event.subject()))
        .start();
  }

  private void assertMarked(JdbcReadModel model) {
    get(model.subscription().awaitCaughtUp(Patience.LIMIT));
    assertThat(sql.queryForList("SELECT id FROM guests")).hasSize(10);
    assertThat(sql.queryForList("SELECT id FROM guests WHERE erased ORDER BY id", String.class))
        .isEqualTo(ERASED);
  }

  private static void update(Connection connection, String statement, Object... values) {
    new JdbcTemplate(new SingleConnectionDataSource(connection, true)).update(statement, values);
  }
}
