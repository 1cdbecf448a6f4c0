// SPDX-License-Identifier: Apache-2.0
package io.holdfast.console.internal.http;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.holdfast.console.internal.cloudevents.RandomCloudEvents;
import io.holdfast.console.internal.http.ApiCluster.Answer;
import io.holdfast.testkit.CassandraExtension;
import java.io.BufferedReader;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.net.URLEncoder;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Stream;
import java.util.zip.GZIPOutputStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The API of a cluster of processes, on a real Cassandra. */
@Tag("slow")
@Tag("sample")
class ApiTest {
  @RegisterExtension static final CassandraExtension CASSANDRA = CassandraExtension.shared();

  private static ApiCluster api;

  private final String id = "stream-" + UUID.randomUUID();
  private final String path = "/api/streams/" + id;

  @BeforeAll
  static void startNodes() {
    api = ApiCluster.shared(CASSANDRA);
  }

  @Test
  void appendsOnOneNodeAndReadsOnAnother() {
    Answer appended =
        api.post(
            0,
            path,
            """
            {"id":"e1","type":"Opened","data":{"amount":1.50},"metadata":{"userId":"ada","more":[1,{"a":null}]},"tags":["b","a"]}\
            """);

    assertThat(appended.status()).isEqualTo(201);
    assertThat(appended.header("ETag")).isEqualTo("\"1\"");
    JsonNode read = api.get(1, path).json();
    assertThat(read.path("currentVersion").asLong()).isEqualTo(1);
    assertThat(api.get(1, path).response().body()).contains("\"data\":{\"amount\":1.50}");
    assertThat(read.path("events").get(0).path("metadata"))
        .hasToString("{\"userId\":\"ada\",\"more\":[1,{\"a\":null}]}");
    assertThat(read.path("events").get(0).path("tags")).hasToString("[\"a\",\"b\"]");
    assertThat(api.get(1, path + "/version").json().path("version").asLong()).isEqualTo(1);
    assertThat(api.get(1, path + "/exists").json().path("exists").asBoolean()).isTrue();
    assertThat(api.get(1, path + "no/exists").json().path("exists").asBoolean()).isFalse();
  }

  @Test
  void refusesAStaleVersionAndWritesNothing() {
    String event = "{\"type\":\"A\",\"data\":1}";
    assertThat(api.post(0, path, event, "If-None-Match", "*").status()).isEqualTo(201);

    Answer conflict = api.post(1, path, event, "If-Match", "\"0\"");

    assertThat(conflict.status()).isEqualTo(412);
    assertThat(conflict.header("Content-Type")).startsWith("application/problem+json");
    assertThat(conflict.json().path("expectedVersion").asLong(-1)).isZero();
    assertThat(conflict.json().path("actualVersion").asLong()).isEqualTo(1);
    assertThat(conflict.json().path("outcome").asText()).isEqualTo("conflict");
    assertThat(api.post(1, path, event, "If-None-Match", "*").status()).isEqualTo(412);
    assertThat(api.post(1, path + "-none", event, "If-Match", "*").status()).isEqualTo(412);
    assertThat(api.get(0, path + "/version").json().path("version").asLong()).isEqualTo(1);
    assertThat(api.post(1, path, event, "If-Match", "\"1\"").status()).isEqualTo(201);
  }

  @Test
  void answersARepeatedRequestWithTheSameEvents() {
    String batch = "[{\"id\":\"x\",\"type\":\"A\",\"data\":1},{\"id\":\"y\",\"type\":\"A\"}]";
    Answer first = api.post(0, path, batch);

    Answer second = api.post(1, path, batch);

    assertThat(first.status()).isEqualTo(201);
    assertThat(first.json().path("repeated").asBoolean()).isFalse();
    assertThat(second.status()).isEqualTo(200);
    assertThat(second.json().path("repeated").asBoolean()).isTrue();
    assertThat(second.json().path("events")).isEqualTo(first.json().path("events"));
    Answer other = api.post(1, path, "{\"id\":\"x\",\"type\":\"B\"}");
    assertThat(other.status()).isEqualTo(409);
    assertThat(api.get(0, path + "/version").json().path("version").asLong()).isEqualTo(2);
  }

  /** {@code %1$s} is the stream that pays, and {@code %2$d} the version of the customer. */
  private static final String TRANSFER =
      """
      {"streams":[
        {"streamId":"%1$s","ifNoneMatch":"*","events":[{"id":"a","type":"Opened"},{"id":"b","type":"Withdrawn","data":5}]},
        {"streamId":"%1$s-other","events":{"id":"c","type":"Deposited","data":5}},
        {"streamId":"%1$s-customer","ifMatch":%2$d}]}\
      """;

  @Test
  void appendsToSeveralStreamsOrToNone() {
    assertThat(api.post(0, path + "-customer", "{\"type\":\"A\"}").status()).isEqualTo(201);

    Answer conflict = api.post(0, "/api/streams", String.format(Locale.ROOT, TRANSFER, id, 2));
    assertThat(conflict.status()).isEqualTo(412);
    assertThat(conflict.json().path("outcome").asText()).isEqualTo("conflict");
    assertThat(conflict.json().path("streams"))
        .hasToString(
            "[{\"streamId\":\"%s-customer\",\"actualVersion\":1,\"expectedVersion\":2}]"
                .formatted(id));
    assertThat(api.get(1, path + "/exists").json().path("exists").asBoolean()).isFalse();

    Answer first = api.post(0, "/api/streams", String.format(Locale.ROOT, TRANSFER, id, 1));
    assertThat(first.status()).as(first::toString).isEqualTo(201);
    assertThat(first.json().path("repeated").asBoolean(true)).isFalse();
    assertThat(first.json().path("streams").findValuesAsText("streamId"))
        .containsExactly(id, id + "-other");
    assertThat(first.json().path("streams").findValuesAsText("currentVersion"))
        .containsExactly("2", "1");
    assertThat(first.json().path("streams").findValuesAsText("id")).containsExactly("a", "b", "c");
    assertThat(api.get(1, path).json().path("events").findValuesAsText("type"))
        .containsExactly("Opened", "Withdrawn");
    assertThat(first.json().path("streams").findValuesAsText("transactionId"))
        .hasSize(3)
        .containsOnly(api.get(1, path).json().at("/events/1/transactionId").asText());

    Answer second = api.post(1, "/api/streams", String.format(Locale.ROOT, TRANSFER, id, 1));
    assertThat(second.status()).isEqualTo(200);
    assertThat(second.json().path("repeated").asBoolean()).isTrue();
    assertThat(second.json().path("streams")).isEqualTo(first.json().path("streams"));
  }

  @Test
  void tellsWhetherSeveralStreamsHaveTheirVersionsAtOneMoment() {
    api.post(0, path, "{\"id\":\"a\",\"type\":\"A\"}");
    String checks =
        "{\"streams\":[{\"streamId\":\"%1$s\",\"ifMatch\":1},{\"streamId\":\"%1$s-new\",\"ifMatch\":%2$s}]}";

    Answer valid = api.post(1, "/api/streams", String.format(Locale.ROOT, checks, id, 0));
    assertThat(valid.status()).isEqualTo(200);
    assertThat(valid.json()).hasToString("{\"streams\":[],\"repeated\":false}");
    assertThat(
            api.post(1, "/api/streams", String.format(Locale.ROOT, checks, id, "\"*\"")).status())
        .isEqualTo(412);

    String otherEvent =
        "{\"streams\":[{\"streamId\":\"%s\",\"events\":{\"id\":\"a\",\"type\":\"B\"}}]}"
            .formatted(id);
    Answer withoutCondition = api.post(1, "/api/streams", otherEvent);
    assertThat(withoutCondition.status()).isEqualTo(409);
    assertThat(withoutCondition.json().path("detail").asText()).contains("'a'");
  }

  private static String noneMatching(String tag, long afterVersion) {
    return "\"noneMatching\":{\"query\":[{\"types\":[\"A\"],\"tags\":[\"%s\"]}],\"afterVersion\":%s}"
        .formatted(tag, afterVersion);
  }

  @Test
  void appendsUnlessAnEventMatches() {
    String conditional = "{\"events\":{\"id\":\"%1$s\",\"type\":\"A\",\"tags\":[\"red\"]},%2$s}";
    api.post(0, path, "[{\"type\":\"A\",\"tags\":[\"blue\"]},{\"type\":\"B\",\"tags\":[\"red\"]}]");
    String first = String.format(Locale.ROOT, conditional, "r1", noneMatching("red", 0));
    assertThat(api.post(0, path, first).status()).isEqualTo(201);
    assertThat(api.post(1, path, first).json().path("repeated").asBoolean()).isTrue();

    Answer conflict =
        api.post(1, path, String.format(Locale.ROOT, conditional, "r2", noneMatching("red", 2)));
    assertThat(conflict.status()).isEqualTo(412);
    assertThat(conflict.json().path("outcome").asText()).isEqualTo("conflict");
    assertThat(conflict.json().path("actualVersion").asLong()).isEqualTo(3);
    assertThat(conflict.json().path("detail").asText()).contains("event 3 of type 'A'", "'r1'");

    Answer together =
        api.post(
            0,
            "/api/streams",
            String.format(
                Locale.ROOT,
                "{\"streams\":[{\"streamId\":\"%1$s\",%2$s},{\"streamId\":\"%1$s-new\",\"events\":{\"type\":\"A\"}}]}",
                id,
                noneMatching("red", 2)));
    assertThat(together.status()).isEqualTo(412);
    assertThat(together.json().path("detail").asText()).contains("event 3 of type 'A'", "'r1'");

    String query = "%5B%7B%22types%22%3A%5B%22A%22%5D%2C%22tags%22%3A%5B%22red%22%5D%7D%5D";
    JsonNode read = api.get(1, path + "?query=" + query).json();
    assertThat(read.path("events").findValuesAsText("id")).containsExactly("r1");
    assertThat(read.path("continueFrom").isNull()).isTrue();
    long known = read.path("currentVersion").asLong();
    assertThat(
            api.post(
                    0,
                    path,
                    String.format(Locale.ROOT, conditional, "r2", noneMatching("red", known)))
                .status())
        .isEqualTo(201);
  }

  @Test
  void readsPagesBackwardsAndLines() throws IOException {
    StringBuilder batch = new StringBuilder("[");
    for (int i = 1; i <= 250; i++) {
      batch.append(i == 1 ? "" : ",").append("{\"type\":\"A\",\"data\":").append(i).append('}');
    }
    assertThat(api.post(0, path, batch.append(']').toString()).status()).isEqualTo(201);

    JsonNode page = api.get(1, path + "?fromVersion=20&limit=150").json();
    assertThat(page.path("events")).hasSize(150);
    assertThat(page.path("continueFrom").asLong()).isEqualTo(170);
    JsonNode last = api.get(1, path + "?reverse=true&limit=2").json();
    assertThat(last.path("events").get(0).path("version").asLong()).isEqualTo(250);
    assertThat(last.path("continueFrom").asLong()).isEqualTo(248);
    Answer lines = api.send(api.request(1, path).header("Accept", "application/x-ndjson"));
    assertThat(events(lines)).hasSize(250);
  }

  @Test
  void resumesLiveEventsWhereTheClientLeft() throws Exception {
    api.post(0, path, "[{\"type\":\"A\",\"data\":1},{\"type\":\"A\",\"data\":2}]");

    List<String> seen = new ArrayList<>();
    try (BufferedReader live = live(1, path + "/events", "1")) {
      seen.add(nextId(live));
      api.post(0, path, "{\"type\":\"A\",\"data\":3}");
      seen.add(nextId(live));
    }

    assertThat(seen).containsExactly("2", "3");
  }

  @Test
  void resumesTheFeedAtAnOffset() throws Exception {
    String category = "c" + UUID.randomUUID().toString().replace("-", "");
    String stream = "/api/streams/" + category + "-1";
    String feed = "/api/events?category=" + category;
    api.post(0, stream, "{\"type\":\"A\",\"data\":1}");
    String offset;
    try (BufferedReader live = live(0, feed, "")) {
      offset = nextId(live);
    }

    api.post(1, stream, "{\"type\":\"A\",\"data\":2}");

    try (BufferedReader live = live(1, feed, offset)) {
      String data = next(live, "data:");
      assertThat(data).contains("\"version\":2");
    }
  }

  /** When the client loses its connection, it has only the id of the beginning. */
  @Test
  void resumesTheFeedFromNowWithoutAnEvent() throws Exception {
    String category = "c" + UUID.randomUUID().toString().replace("-", "");
    String feed = "/api/events?from=now&category=" + category;
    String begin;
    try (BufferedReader live = live(0, feed, "")) {
      begin = live.readLine();
    }
    assertThat(begin).startsWith("id:");

    api.post(0, "/api/streams/" + category + "-1", "{\"type\":\"A\"}");

    try (BufferedReader live = live(1, feed, begin.substring("id:".length()))) {
      assertThat(next(live, "data:")).contains("\"version\":1");
    }
  }

  /** Files of two builds can have the same length and time. Proxies keep answers without a hint. */
  @Test
  void letsNobodyKeepAnOldAnswer() {
    for (String resource :
        List.of("/js/main.js", "/js/there-is-none.js", "/openapi.yaml", path + "/exists")) {
      Answer answer = api.send(api.request(0, resource).header("If-None-Match", "*"));
      assertThat(answer.status()).as(resource).isNotEqualTo(304);
      assertThat(answer.header("Cache-Control")).as(resource).isEqualTo("no-cache");
    }
  }

  @Test
  void listsAllStreamsInPages() {
    Set<String> wanted = new HashSet<>();
    for (int i = 0; i < 5; i++) {
      wanted.add(id + "-" + i);
      api.post(i % 2, path + "-" + i, "{\"type\":\"A\"}");
    }

    Set<String> found = new HashSet<>();
    String after = "";
    do {
      JsonNode page = api.get(0, "/api/streams?limit=2&prefix=" + id + "&after=" + after).json();
      assertThat(page.path("streams").size()).isLessThanOrEqualTo(2);
      page.path("streams").forEach(stream -> found.add(stream.path("streamId").asText()));
      after = page.path("next").asText("");
    } while (!after.isEmpty() && !after.equals("null"));

    assertThat(found).isEqualTo(wanted);
  }

  @Test
  void importsALogOnceAndExportsItAgain() throws IOException {
    RandomCloudEvents events = new RandomCloudEvents(1);
    List<ObjectNode> log = new ArrayList<>();
    // More than the 500 lines that an import takes at a time.
    for (int i = 0; i < 600; i++) {
      log.add(events.next(id + "-" + i % 7, "i" + i));
    }
    byte[] gzip =
        gzip(log.stream().map(ObjectNode::toString).collect(joining("\n")) + "\nbroken\n");

    JsonNode checked = importLog(0, "?dryRun=true", gzip);
    JsonNode first = importLog(0, "", gzip);
    JsonNode second = importLog(1, "?strict=true", gzip);

    for (JsonNode result : List.of(checked, first)) {
      assertThat(result.path("appended").asInt()).as(result.toString()).isEqualTo(600);
      assertThat(result.path("failed").asInt()).isEqualTo(1);
      assertThat(result.path("failures").get(0).asText()).startsWith("line 601: no JSON");
    }
    assertThat(second.path("skipped").asInt()).as(second.toString()).isEqualTo(600);
    assertThat(events(api.get(1, "/api/export?prefix=" + id)).map(ApiTest::attributes))
        .containsExactlyInAnyOrderElementsOf(
            log.stream().map(RandomCloudEvents::attributes).toList());
    for (int i = 0; i < 7; i++) {
      api.delete(id + "-" + i);
    }
  }

  @Test
  void keepsNumbersAndTheIdsOfTwoSources() throws IOException {
    String numbers = "\"data\":[-0.0,1E-8,1E+400,1.10,12345678901234567890123]";
    String event =
        "{\"specversion\":\"1.0\",\"id\":\"e1\",\"source\":\"%s\",\"subject\":\"%s\",\"type\":\"T\",%s}";
    List<String> log =
        List.of(
            String.format(Locale.ROOT, event, "shop", id, numbers),
            String.format(Locale.ROOT, event, "billing", id, numbers));

    assertThat(importLog(0, "", gzip(log.toString())).path("appended").asInt()).isEqualTo(2);
    assertThat(importLog(1, "", gzip(log.toString())).path("repeated").asInt()).isEqualTo(2);
    assertThat(events(api.get(1, "/api/export?prefix=" + id))).containsExactlyElementsOf(log);
    api.post(0, "/api/streams/" + id, "{\"type\":\"T\",\"data\":-0.0,\"metadata\":{\"z\":[-0.0]}}");
    assertThat(api.get(1, "/api/streams/" + id).response().body())
        .contains(numbers, "\"data\":-0.0", "\"z\":[-0.0]");
  }

  private static final String PLACE =
      """
      {"customer":"ada","items":[{"sku":"b","name":"Book","quantity":2,"unitPrice":3000}],
       "shipTo":{"name":"Ada","street":"S","postcode":"1","city":"C"}}\
      """;

  @Test
  void takesOrdersThroughTheirLife() {
    String order = "order-" + UUID.randomUUID();
    String orders = "/api/orders/" + order;
    assertThat(api.post(0, orders + "/place", PLACE).status()).isEqualTo(201);

    Answer refused =
        api.post(1, orders + "/ship", "{\"parcel\":\"p\",\"carrier\":\"c\",\"grams\":1}");
    assertThat(refused.status()).isEqualTo(422);
    assertThat(refused.json().path("detail").asText()).contains("PLACED", "must be PAID");
    assertThat(api.post(1, orders + "/pay", "{\"method\":\"card\"}").status()).isEqualTo(400);
    for (String[] command :
        new String[][] {
          {"pay", "{\"method\":\"card\",\"reference\":\"r\"}"},
          {"pick", "{\"sku\":\"b\",\"shelf\":\"s\"}"},
          {"ship", "{\"parcel\":\"p\",\"carrier\":\"c\",\"grams\":1}"},
          {"return", "{\"sku\":\"b\",\"quantity\":2,\"reason\":\"too long\"}"}
        }) {
      assertThat(api.post(1, orders + "/" + command[0], command[1]).status())
          .as(command[0])
          .isEqualTo(201);
    }

    JsonNode paid = api.get(0, orders + "/state?version=2").json();
    assertThat(paid.path("state").path("status").asText()).isEqualTo("PAID");
    await()
        .untilAsserted(() -> {
          Answer row = api.get(0, orders);
          assertThat(row.status()).isEqualTo(200);
          assertThat(row.json().path("state").path("status").asText()).isEqualTo("RETURNED");
          assertThat(row.json().path("state").path("refunded").asInt()).isEqualTo(6_000);
        });
    assertThat(api.get(1, "/api/orders?limit=500").response().body()).contains(order);
  }

  /** Reads until the list has got there; on a slow machine, that may take more than one request. */
  private static Answer readInTime(String path) {
    Answer answer =
        await()
            .until(
                () -> api.send(api.request(1, path).header("Prefer", "wait=60, return=minimal")),
                read -> read.status() != 503);
    assertThat(answer.status()).as(answer::toString).isEqualTo(200);
    assertThat(answer.header("Preference-Applied")).isEqualTo("wait=30");
    return answer;
  }

  @Test
  void readsTheChangesThatTheClientHasMade() {
    String order = "order-" + UUID.randomUUID();
    String path = "/api/orders/" + order;
    long placed = api.post(0, path + "/place", PLACE).json().path("version").asLong();
    assertThat(readInTime(path + "?minVersion=" + placed).json().path("version").asLong())
        .isEqualTo(placed);
    long paid =
        api.post(0, path + "/pay", "{\"method\":\"card\",\"reference\":\"r\"}")
            .json()
            .path("version")
            .asLong();
    Answer list = readInTime("/api/orders?limit=500");
    assertThat(list.json().path("orders"))
        .filteredOn(row -> row.path("orderId").asText().equals(order))
        .extracting(row -> row.path("version").asLong())
        .containsExactly(paid);

    assertThat(api.get(1, path + "?minVersion=" + (paid + 1)).status()).isEqualTo(404);
    assertThat(api.get(1, path + "?minVersion=0").status()).isEqualTo(400);
    assertThat(api.get(1, path).header("Preference-Applied")).isEmpty();
  }

  @Test
  void tellsWhatIsNoOrder() {
    String order = "order-" + UUID.randomUUID();
    api.post(0, "/api/streams/" + order, "{\"type\":\"Other\",\"data\":1}");

    assertThat(api.get(0, "/api/orders/" + order + "/state").status()).isEqualTo(422);
    Answer pay =
        api.post(0, "/api/orders/" + order + "/pay", "{\"method\":\"c\",\"reference\":\"r\"}");
    assertThat(pay.status()).isEqualTo(422);
    assertThat(api.get(0, "/api/orders/none").status()).isEqualTo(400);
  }

  /** Anybody can append to an order's stream, also what its events cannot be. */
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "OrderPaid      | {}",
        "OrderPaid      | {\"nonsense\":true}",
        "OrderPaid      |"
            + " {\"amount\":null,\"currency\":\"EUR\",\"method\":\"m\",\"reference\":\"r\"}",
        "OrderPaid      |"
            + " {\"amount\":1e99,\"currency\":\"EUR\",\"method\":\"m\",\"reference\":\"r\"}",
        "OrderPlaced    | null",
        "OrderPlaced    |"
            + " {\"customer\":\"c\",\"items\":[null],\"shipping\":0,\"total\":0,\"currency\":\"EUR\",\"shipTo\":{}}",
        "OrderShipped   | {\"parcel\":null,\"carrier\":\"c\",\"grams\":1}",
        "ItemReturned   | []",
      })
  void saysWhichEventOfAnOrderCannotBeRead(String type, String data) {
    String order = "order-" + UUID.randomUUID();
    String event = "{\"type\":\"%s\",\"data\":%s}".formatted(type, data);
    assertThat(api.post(0, "/api/streams/" + order, event).status()).isEqualTo(201);

    Answer state = api.get(0, "/api/orders/" + order + "/state");
    Answer pay =
        api.post(1, "/api/orders/" + order + "/pay", "{\"method\":\"c\",\"reference\":\"r\"}");

    for (Answer answer : List.of(state, pay)) {
      assertThat(answer.status()).as(answer::toString).isEqualTo(422);
      assertThat(answer.json().path("outcome").asText()).isEqualTo("rejected");
      assertThat(answer.json().path("streamId").asText()).isEqualTo(order);
      assertThat(answer.json().path("detail").asText()).isNotBlank();
    }
    assertThat(api.get(0, "/api/streams/" + order).json().path("events")).hasSize(1);
  }

  @Test
  void knowsItsMembersAndWhoHasAStream() {
    api.post(0, path, "{\"type\":\"A\"}");

    await()
        .untilAsserted(() -> {
          JsonNode cluster = api.get(1, "/api/cluster").json();
          List<String> addresses = new ArrayList<>();
          cluster
              .path("members")
              .forEach(member -> addresses.add(member.path("httpAddress").asText()));
          assertThat(addresses)
              .containsExactlyInAnyOrder(api.node(0).toString(), api.node(1).toString());
        });
    JsonNode owner =
        await()
            .until(
                () -> api.get(1, "/api/cluster/streams/" + id).json(),
                found -> found.hasNonNull("node"));
    assertThat(owner.path("node").asText()).startsWith("pekko://holdfast@127.0.0.1:");
    assertThat(api.post(0, "/api/cluster/nodes/nobody/stop", "{\"how\":\"kill\"}").status())
        .isEqualTo(404);
  }

  @Test
  void asksForItsTokenButNotForThePage() {
    for (String authorization : List.of("Bearer wrong", "Basic abc", ApiCluster.TOKEN)) {
      Answer refused =
          api.send(
              HttpRequest.newBuilder(api.node(0).resolve(path))
                  .header("Authorization", authorization));
      assertThat(refused.status()).as(authorization).isEqualTo(401);
      assertThat(refused.header("WWW-Authenticate")).isEqualTo("Bearer");
      assertThat(refused.json().path("outcome").asText()).isEqualTo("rejected");
    }
    assertThat(api.send(HttpRequest.newBuilder(api.node(0).resolve("/openapi.yaml"))).status())
        .isEqualTo(200);
  }

  /** A web page of another site could send these from a browser on this machine. */
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "localhost:8080     |                                               | 200",
        "127.0.0.1          | Sec-Fetch-Site: same-origin                   | 200",
        "[::1]:1            | Sec-Fetch-Site: none                          | 200",
        "localhost:8080     | Origin: http://localhost:8080                 | 200",
        "evil.example       |                                               | 421",
        "127.0.0.1.example  |                                               | 421",
        "localhost.example  | Origin: http://localhost.example              | 421",
        "10.0.0.1:8080      |                                               | 421",
        "localhost          | Sec-Fetch-Site: cross-site                    | 403",
        "localhost          | Sec-Fetch-Site: same-site                     | 403",
        "localhost          | Origin: null                                  | 403",
        "localhost          | Origin:                                       | 403",
        "localhost:8080     | Origin: http://localhost:9090                 | 403",
        "localhost          | Origin: https://evil.example                  | 403",
        "127.0.0.1:8080     | Origin: http://127.0.0.1:9090                 | 403",
      })
  void servesNoPagesOfOtherSites(String host, @Nullable String header, int status)
      throws IOException {
    String head =
        "GET /api/cluster HTTP/1.1\r\nHost: %s\r\nConnection: close\r\nAuthorization: Bearer %s%s"
            .formatted(host, ApiCluster.TOKEN, header == null ? "" : "\r\n" + header);

    RawHttp.Answer answer = RawHttp.send(api.node(0), RawHttp.request(head, new byte[0]));

    assertThat(answer.status()).as(answer.toString()).isEqualTo(status);
  }

  @Test
  void readsAndContinuesStoredStreamsWhoseIdsHaveControlCharacters() throws Exception {
    String category = "c" + UUID.randomUUID().toString().replace("-", "");
    List<String> ids =
        Stream.of("\r\nX-Forged: 1\n\ndata:forged", "\0", "\t\033[2J\177\205")
            .map(text -> category + "-" + text)
            .toList();
    api.appendWithJavaApi(ids);

    for (String stored : ids) {
      String encoded = URLEncoder.encode(stored, StandardCharsets.UTF_8).replace("+", "%20");
      String stream = "/api/streams/" + encoded;
      for (String route :
          List.of(
              stream,
              stream + "/version",
              stream + "/exists",
              stream + "/info",
              stream + "/related",
              "/api/cluster/streams/" + encoded,
              "/api/streams?prefix=" + encoded)) {
        Answer answer = api.get(0, route);
        assertThat(answer.status()).as(route).isEqualTo(200);
        assertThat(answer.json().findValuesAsText("streamId")).as(route).contains(stored);
        assertThat(answer.header("X-Forged")).isEmpty();
      }
      assertThat(api.get(0, "/api/streams?after=" + encoded).status()).isEqualTo(200);
      assertThat(api.send(api.request(1, stream).method("HEAD", BodyPublishers.noBody())).status())
          .isEqualTo(200);
      String quoted = api.get(1, "/api/export?prefix=" + encoded).json().path("subject").asText();
      assertThat(ApiJson.MAPPER.readValue(quoted, String.class)).isEqualTo(stored);
      try (BufferedReader live = live(1, stream + "/events", "")) {
        assertThat(nextStreamId(live)).isEqualTo(stored);
      }
      assertThat(api.post(1, stream, "{\"type\":\"A\"}", "If-Match", "\"1\"").status())
          .isEqualTo(201);
    }
    try (BufferedReader live = live(0, "/api/events?type=Stored&category=" + category, "")) {
      assertThat(List.of(nextStreamId(live), nextStreamId(live), nextStreamId(live)))
          .containsExactlyInAnyOrderElementsOf(ids);
    }
    for (String list : List.of("/api/recent-streams", "/api/latest-events")) {
      assertThat(api.get(0, list + "?category=" + category).json().findValuesAsText("streamId"))
          .containsAll(ids);
    }
    assertThat(api.post(0, "/api/streams/" + category + "-%00/delete", "{}").status())
        .isEqualTo(200);
  }

  private static String nextStreamId(BufferedReader live) throws IOException {
    return ApiJson.MAPPER.readTree(next(live, "data:")).path("streamId").asText();
  }

  @ParameterizedTest
  @CsvSource({
    "streams/a%0Ab",
    "streams/a%0Ab/close",
    "streams/~..?dots=escaped",
    "orders/order-a%0Ab/place"
  })
  void createsNoIdWithAControlCharacter(String route) {
    Answer answer = api.post(0, "/api/" + route, "{\"type\":\"A\"}");

    assertThat(answer.status()).isEqualTo(400);
    assertThat(answer.json().path("detail").asText()).contains("control character");
  }

  @Test
  void importsNoIdWithAControlCharacter() {
    String event =
        "{\"specversion\":\"1.0\",\"id\":\"1\",\"source\":\"s\",\"subject\":\"a\\nb\",\"type\":\"T\"}\n";
    Answer answer =
        api.send(
            api.request(0, "/api/import")
                .header("Content-Type", "application/x-ndjson")
                .POST(BodyPublishers.ofString(event)));
    assertThat(answer.status()).isEqualTo(400);
    assertThat(answer.json().path("detail").asText()).contains("control character");
  }

  private static JsonNode importLog(int node, String query, byte[] gzip) throws IOException {
    Answer answer =
        api.send(
            api.request(node, "/api/import" + query)
                .header("Content-Type", "application/x-ndjson")
                .header("Content-Encoding", "gzip")
                .POST(BodyPublishers.ofByteArray(gzip)));
    assertThat(answer.status()).as(answer.response().body()).isEqualTo(200);
    List<String> lines = answer.response().body().lines().toList();
    assertThat(lines).hasSizeGreaterThan(1);
    return ApiJson.MAPPER.readTree(lines.get(lines.size() - 1));
  }

  private static byte[] gzip(String text) throws IOException {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    try (GZIPOutputStream out = new GZIPOutputStream(bytes)) {
      out.write(text.getBytes(StandardCharsets.UTF_8));
    }
    return bytes.toByteArray();
  }

  /** The lines of an answer that have events. A busy node sends empty ones, too. */
  private static Stream<String> events(Answer answer) {
    return answer.response().body().lines().filter(line -> !line.isEmpty());
  }

  private static Map<String, String> attributes(String line) {
    try {
      return RandomCloudEvents.attributes(ApiJson.MAPPER.readTree(line));
    } catch (IOException e) {
      throw new IllegalArgumentException(line, e);
    }
  }

  private static BufferedReader live(int node, String path, String lastEventId) throws Exception {
    HttpRequest.Builder request = api.request(node, path).header("Accept", "text/event-stream");
    if (!lastEventId.isEmpty()) {
      request.header("Last-Event-ID", lastEventId);
    }
    InputStream body = api.http().send(request.build(), BodyHandlers.ofInputStream()).body();
    return new BufferedReader(new InputStreamReader(body, StandardCharsets.UTF_8));
  }

  /** The id of the next event. A block without data has an id, too. */
  private static String nextId(BufferedReader live) throws IOException {
    next(live, "data:");
    return next(live, "id:");
  }

  private static String next(BufferedReader live, String field) throws IOException {
    for (String line = live.readLine(); line != null; line = live.readLine()) {
      if (line.startsWith(field)) {
        return line.substring(field.length()).strip();
      }
    }
    throw new IOException("the events have ended");
  }
}
