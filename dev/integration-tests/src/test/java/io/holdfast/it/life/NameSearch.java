// SPDX-License-Identifier: Apache-2.0
package io.holdfast.it.life;

import static io.holdfast.it.life.Node.retried;
import static java.nio.charset.StandardCharsets.ISO_8859_1;

import com.datastax.oss.driver.api.core.CqlSession;
import com.datastax.oss.driver.api.core.cql.Row;
import io.holdfast.eventstore.FeedEvent;
import io.holdfast.feed.FeedFilter;
import io.holdfast.feed.FeedOffset;
import io.holdfast.it.life.Receipts.Customer;
import java.util.List;
import java.util.Objects;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.pekko.stream.javadsl.Sink;

/** Looks for customers' names in everything that the shop stores. */
final class NameSearch {
  private NameSearch() {}

  /** The events of any stream, and the lines of a dump of the SQL database, with these names. */
  static Stream<String> erased(Deployment shop, List<Customer> customers) {
    Node node = shop.newest();
    List<FeedEvent> feed =
        retried(() ->
            node.store
                .readAll(FeedFilter.all(), FeedOffset.beginning())
                .runWith(Sink.<FeedEvent>seq(), node.system));
    return Stream.concat(
            feed.stream()
                .map(FeedEvent::event)
                .map(event ->
                    "%s %s %s"
                        .formatted(event.streamId(), event.payload(), event.metadata().entries())),
            shop.sql.queryForList("SCRIPT SIMPLE", String.class).stream())
        .filter(text -> customers.stream().map(Customer::name).anyMatch(text::contains));
  }

  /** The tables of the keyspace whose bytes have any customer's name. */
  static List<String> tablesWithClearNames(Deployment shop) {
    CqlSession session = shop.cassandra.session();
    return session
        .execute(
            "SELECT table_name FROM system_schema.tables WHERE keyspace_name = ?", shop.keyspace)
        .all()
        .stream()
        .map(table -> shop.keyspace + "." + table.getString(0))
        .filter(table ->
            session.execute("SELECT * FROM " + table).all().stream().anyMatch(NameSearch::hasName))
        .toList();
  }

  private static boolean hasName(Row row) {
    return IntStream.range(0, row.size())
        .mapToObj(row::getBytesUnsafe)
        .filter(Objects::nonNull)
        .anyMatch(bytes ->
            ISO_8859_1.decode(bytes.duplicate()).toString().contains(Receipts.NAME_PREFIX));
  }
}
