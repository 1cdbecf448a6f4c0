// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.cassandra.startup;

import static java.util.Objects.requireNonNullElse;
import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;

import com.datastax.oss.driver.api.core.CqlSession;
import com.datastax.oss.driver.api.core.cql.SimpleStatement;
import com.datastax.oss.driver.api.core.metadata.Node;
import io.holdfast.internal.async.Stages;
import io.holdfast.internal.cassandra.retries.Failures;
import io.holdfast.internal.cassandra.session.CassandraSettings;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The settings of one Cassandra node, from its table {@code system_views.settings}.
 *
 * <p>A node tells only its own settings. So each of the {@link QuorumNodes} is asked, all at the
 * same time. {@link #describeKeyspace} uses the same form for each node's view of the schema.
 *
 * @param address the node's own address, since several nodes may be behind one proxy
 * @param coordinates whether the driver sends requests to it
 * @param values by name; the string "null" if unset, and missing if this version of Cassandra has
 *     no such setting
 * @param failure why the node could not be asked; then there are no values
 */
public record ServerSettings(
    String address, boolean coordinates, Map<String, String> values, Optional<String> failure) {
  private static final String SELECT = "SELECT name, value FROM system_views.settings";
  private static final String VALUE = "value";
  private static final Duration TIMEOUT = Duration.ofSeconds(5);
  private static final Duration LONG_TIMEOUT = Duration.ofSeconds(30);
  private static final Pattern LIMIT = Pattern.compile("([0-9]+)(B|KiB|MiB|GiB)?");
  private static final Map<String, Long> UNIT_BYTES =
      Map.of("KiB", 1L << 10, "MiB", 1L << 20, "GiB", 1L << 30);

  /**
   * Reads all settings, since a list of names could itself exceed a guardrail. If no node answers,
   * they are asked once more, with more time. Never fails.
   */
  public static CompletionStage<List<ServerSettings>> readAll(
      CqlSession session, CassandraSettings settings) {
    return read(session, settings, SELECT, VALUE, TIMEOUT)
        .thenCompose(servers ->
            servers.stream().anyMatch(ServerSettings::isKnown)
                ? completedFuture(servers)
                : read(session, settings, SELECT, VALUE, LONG_TIMEOUT));
  }

  /**
   * Reads some settings of one node, and the system properties among the names, which begin with
   * {@code cassandra.}. A value that this role must not read is missing. Never fails.
   */
  static CompletionStage<ServerSettings> readNamed(
      CqlSession session, CassandraSettings settings, Node node, List<String> names) {
    CompletionStage<List<List<NodeQuery.Cells>>> answers =
        Stages.results(
            names,
            name ->
                NodeQuery.ask(session, node, statement(selectOne(name), settings), TIMEOUT)
                    .exceptionallyCompose(ServerSettings::emptyIfDenied));
    return of(node, answers.thenApply(all -> all.stream().flatMap(List::stream).toList()), VALUE);
  }

  private static String selectOne(String name) {
    return "SELECT name, value FROM system_views.%s WHERE name = '%s'"
        .formatted(name.startsWith("cassandra.") ? "system_properties" : "settings", name);
  }

  private static CompletionStage<List<NodeQuery.Cells>> emptyIfDenied(Throwable failure) {
    return Failures.lacksPermission(Stages.unwrap(failure))
        ? completedFuture(List.of())
        : failedFuture(failure);
  }

  /** Reads the statements that would create the keyspace and its tables, by name. Never fails. */
  static CompletionStage<List<ServerSettings>> describeKeyspace(
      CqlSession session, CassandraSettings settings) {
    String cql = "DESCRIBE KEYSPACE %s WITH INTERNALS".formatted(settings.keyspace());
    return read(session, settings, cql, "create_statement", TIMEOUT);
  }

  private static CompletionStage<List<ServerSettings>> read(
      CqlSession session, CassandraSettings settings, String cql, String column, Duration timeout) {
    SimpleStatement select = statement(cql, settings);
    List<Node> nodes =
        QuorumNodes.of(session, settings).stream()
            .sorted(Comparator.comparing(ServerSettings::addressOf))
            .toList();
    return Stages.results(
        nodes, node -> of(node, NodeQuery.ask(session, node, select, timeout), column));
  }

  /** One page, because Cassandra builds all the several hundred rows again for each page. */
  private static SimpleStatement statement(String cql, CassandraSettings settings) {
    return SimpleStatement.newInstance(cql)
        .setConsistencyLevel(settings.consistency().level)
        .setPageSize(Integer.MAX_VALUE);
  }

  private static CompletionStage<ServerSettings> of(
      Node node, CompletionStage<List<NodeQuery.Cells>> answer, String column) {
    String address = addressOf(node);
    boolean coordinates = QuorumNodes.coordinates(node);
    return answer
        .thenApply(rows -> {
          Map<String, String> values = new HashMap<>();
          rows.forEach(row -> values.put(row.string("name"), row.string(column)));
          return new ServerSettings(address, coordinates, values, Optional.empty());
        })
        .exceptionally(failure ->
            new ServerSettings(
                address, coordinates, Map.of(), Optional.of(Stages.unwrap(failure).toString())));
  }

  private static String addressOf(Node node) {
    return node.getBroadcastRpcAddress()
        .map(address -> address.getHostString() + ":" + address.getPort())
        .orElseGet(() -> node.getEndPoint().toString());
  }

  public boolean isKnown() {
    return failure.isEmpty();
  }

  /**
   * The settings in which to look up guardrails. They are empty without authentication: then all
   * clients are superusers, whom Cassandra exempts.
   */
  public Map<String, String> guardrails() {
    String authenticator = values.getOrDefault("authenticator", "");
    return authenticator.equals("null") || authenticator.contains("AllowAllAuthenticator")
        ? Map.of()
        : values;
  }

  /** Parses a count, or "16MiB" as bytes. Any other value, such as -1, means no limit. */
  public static long parseLimit(@Nullable String value) {
    Matcher matcher = LIMIT.matcher(requireNonNullElse(value, ""));
    if (!matcher.matches()) {
      return Long.MAX_VALUE;
    }
    String unit = requireNonNullElse(matcher.group(2), "");
    return Long.parseLong(matcher.group(1)) * UNIT_BYTES.getOrDefault(unit, 1L);
  }
}
