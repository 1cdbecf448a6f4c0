// SPDX-License-Identifier: Apache-2.0
package io.holdfast.it.life;

import static io.holdfast.it.fixtures.Stages.get;
import static org.assertj.core.api.Assertions.assertThat;

import com.datastax.oss.driver.api.core.ConsistencyLevel;
import com.datastax.oss.driver.api.core.CqlSession;
import com.datastax.oss.driver.api.core.cql.Row;
import com.datastax.oss.driver.api.core.cql.SimpleStatement;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.holdfast.cli.HoldfastMain;
import io.holdfast.feed.FeedOffset;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import picocli.CommandLine;

/** "Returning to service" of docs/operations/recovery.md, on a keyspace that has lost no event. */
final class Restore {
  private record Result(int code, String out, String err) {}

  private final Deployment shop;

  Restore(Deployment shop) {
    this.shop = shop;
  }

  /** Begins with all nodes stopped, and ends with one running. */
  void returnToService(Build build) {
    leaveOutNodes();
    shop.cassandra
        .session()
        .execute(
            SimpleStatement.newInstance(
                    "DELETE FROM %s.settings WHERE name = 'store-id' IF EXISTS"
                        .formatted(shop.keyspace))
                .setConsistencyLevel(ConsistencyLevel.ALL));

    // The offsets still have the store's former id, which is a finding.
    Result repair = run("repair", "--restored", "--apply", "--yes");
    assertThat(repair.code()).as("%s", repair).isIn(0, 1);

    for (String subscription : subscriptions()) {
      holdfast("subscriptions", "reset", subscription, "--to", "beginning", "--yes");
    }
    holdfast("verify");

    Visits.clear(shop.sql);
    shop.start(build);
    get(shop.newest().tables.rebuild(FeedOffset.beginning(), Tables::clear));
  }

  /** A restore does not load the table {@code nodes}, where a crashed node stays for a minute. */
  private void leaveOutNodes() {
    CqlSession session = shop.cassandra.session();
    for (Row node : session.execute("SELECT node_id FROM %s.nodes".formatted(shop.keyspace))) {
      session.execute(
          "DELETE FROM %s.nodes WHERE node_id = ?".formatted(shop.keyspace), node.getObject(0));
    }
  }

  private Set<String> subscriptions() {
    try {
      return new TreeSet<>(
          new ObjectMapper()
              .readTree(holdfast("subscriptions", "list", "--json"))
              .findValuesAsText("subscription"));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Runs a command that must succeed, and returns its output. */
  private String holdfast(String... arguments) {
    Result result = run(arguments);
    assertThat(result.code()).as("holdfast %s: %s", String.join(" ", arguments), result).isZero();
    return result.out();
  }

  private Result run(String... arguments) {
    InetSocketAddress contact = shop.cassandra.contactPoint();
    List<String> all = new ArrayList<>(List.of(arguments));
    all.add("--contact-points=%s:%s".formatted(contact.getHostString(), contact.getPort()));
    all.add("--keyspace=" + shop.keyspace);
    StringWriter out = new StringWriter();
    StringWriter err = new StringWriter();
    int code =
        new CommandLine(HoldfastMain.class)
            .setOut(new PrintWriter(out))
            .setErr(new PrintWriter(err))
            .setExitCodeExceptionMapper(
                failure -> -1) // Picocli's own code 1 would look like a finding.
            .execute(all.toArray(String[]::new));
    return new Result(code, out.toString(), err.toString());
  }
}
