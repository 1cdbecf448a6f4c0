// SPDX-License-Identifier: Apache-2.0
package io.holdfast.console.internal.http;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.holdfast.test.OwnThread;
import io.holdfast.testkit.CassandraExtension;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * A node answers each malformed request in time, says what was wrong, and never stores a part.
 * {@code -Dholdfast.test.requests=100000 -Dholdfast.test.seed=2} for more, other random requests.
 */
@Tag("slow")
@Tag("sample")
class GarbageTest {
  @RegisterExtension static final CassandraExtension CASSANDRA = CassandraExtension.shared();

  private static final int RANDOM_REQUESTS = Integer.getInteger("holdfast.test.requests", 225);
  private static final int MAX_BODY = 5 << 20;
  private static final String CONDITION = "\"noneMatching\":{\"query\":[{\"tags\":[\"t\"]}]}";
  private static ApiCluster api;

  @BeforeAll
  static void startNodes() {
    api = ApiCluster.shared(CASSANDRA);
  }

  static Stream<Arguments> bodies() {
    String big = "x".repeat(2 << 20);
    return Stream.of(
        Arguments.of("nothing", bytes(""), 400),
        Arguments.of("no JSON", bytes("{\"type\":"), 400),
        Arguments.of("two values", bytes("{\"type\":\"A\"} {}"), 400),
        Arguments.of("a name twice", bytes("{\"type\":\"A\",\"type\":\"B\"}"), 400),
        Arguments.of("null", bytes("null"), 400),
        Arguments.of("a number", bytes("17"), 400),
        Arguments.of("an array of numbers", bytes("[1]"), 400),
        Arguments.of("a comment", bytes("{\"type\":\"A\"}//"), 400),
        Arguments.of("no number", bytes("{\"type\":\"A\",\"data\":NaN}"), 400),
        Arguments.of("too many values", bytes("[" + "{},".repeat(600_000) + "{}]"), 400),
        Arguments.of("no type", bytes("{\"data\":1}"), 400),
        Arguments.of("an empty type", bytes("{\"type\":\"\"}"), 400),
        Arguments.of("a type that is a number", bytes("{\"type\":1}"), 400),
        Arguments.of("an unknown member", bytes("{\"type\":\"A\",\"payload\":1}"), 400),
        Arguments.of("metadata that is text", bytes("{\"type\":\"A\",\"metadata\":\"m\"}"), 400),
        Arguments.of(
            "half a character in the id", bytes("{\"id\":\"\\ud800\",\"type\":\"A\"}"), 400),
        Arguments.of(
            "half a character in data", bytes("{\"type\":\"A\",\"data\":\"\\udfff\"}"), 400),
        Arguments.of(
            "half a character in metadata",
            bytes("{\"type\":\"A\",\"metadata\":{\"\\ud800\":1}}"),
            400),
        Arguments.of("no UTF-8", new byte[] {'"', (byte) 0xC3, '"'}, 400),
        Arguments.of("UTF-16", "{\"type\":\"A\"}".getBytes(StandardCharsets.UTF_16), 400),
        Arguments.of("a control character", bytes("{\"type\":\"A\u0001\"}"), 400),
        Arguments.of("deep nesting", bytes("[".repeat(200_000)), 400),
        Arguments.of(
            "a long number", bytes("{\"type\":\"A\",\"data\":" + "9".repeat(2_000) + "}"), 400),
        Arguments.of(
            "a number out of range", bytes("{\"type\":\"A\",\"data\":1E+99999999999}"), 400),
        Arguments.of("a long type", bytes("{\"type\":\"" + "t".repeat(501) + "\"}"), 400),
        Arguments.of("a large event", bytes("{\"type\":\"A\",\"data\":\"" + big + "\"}"), 400),
        Arguments.of(
            "too many events",
            bytes("[" + "{\"type\":\"A\"},".repeat(5_000) + "{\"type\":\"A\"}]"),
            400),
        Arguments.of(
            "a batch with one wrong",
            bytes("[{\"type\":\"A\"},{\"type\":\"A\"},{\"type\":\"\"}]"),
            400),
        Arguments.of(
            "an id twice",
            bytes("[{\"id\":\"a\",\"type\":\"A\"},{\"id\":\"a\",\"type\":\"A\"}]"),
            400),
        Arguments.of(
            "a condition beside an event", bytes("{\"type\":\"A\"," + CONDITION + "}"), 400),
        Arguments.of("a condition without events", bytes("{" + CONDITION + "}"), 400),
        Arguments.of(
            "an unknown member beside events",
            bytes("{\"events\":{\"type\":\"A\"},\"ifMatch\":0}"),
            400),
        Arguments.of("a body above the limit", new byte[MAX_BODY + 1], 413));
  }

  @ParameterizedTest(name = "{0}")
  @MethodSource("bodies")
  void refusesBodies(String name, byte[] body, int status) throws IOException {
    String stream = "/api/streams/garbage-" + UUID.randomUUID();

    RawHttp.Answer answer = send("POST " + stream + " HTTP/1.1", "application/json", body);

    checkRefused(answer, status);
    assertThat(api.get(1, stream + "/version").json().path("version").asLong(-1)).isZero();
  }

  /** The second stream of an append to several ones. {@code %s} is the first. */
  @ParameterizedTest
  @ValueSource(
      strings = {
        "1",
        "{}",
        "{\"streamId\":1}",
        "{\"streamId\":\"\"}",
        "{\"streamId\":\"a\\nb\"}",
        "{\"streamId\":\"..\"}",
        "{\"streamId\":\"%s\"}",
        "{\"streamId\":\"a\",\"expectedVersion\":1}",
        "{\"streamId\":\"a\",\"ifMatch\":-1}",
        "{\"streamId\":\"a\",\"ifMatch\":1.5}",
        "{\"streamId\":\"a\",\"ifMatch\":\"1\"}",
        "{\"streamId\":\"a\",\"ifMatch\":9223372036854775808}",
        "{\"streamId\":\"a\",\"ifNoneMatch\":1}",
        "{\"streamId\":\"a\",\"ifMatch\":\"*\",\"ifNoneMatch\":\"*\"}",
        "{\"streamId\":\"a\",\"ifMatch\":0,\"noneMatching\":{\"query\":[{}]}}",
        "{\"streamId\":\"a\",\"noneMatching\":1}",
        "{\"streamId\":\"a\",\"noneMatching\":{\"query\":[]}}",
        "{\"streamId\":\"a\",\"noneMatching\":{\"query\":[1]}}",
        "{\"streamId\":\"a\",\"noneMatching\":{\"query\":{\"a\":{}}}}",
        "{\"streamId\":\"a\",\"noneMatching\":{\"query\":[{\"tag\":[\"t\"]}]}}",
        "{\"streamId\":\"a\",\"noneMatching\":{\"query\":[{\"tags\":\"t\"}]}}",
        "{\"streamId\":\"a\",\"noneMatching\":{\"query\":[{\"types\":[\"\"]}]}}",
        "{\"streamId\":\"a\",\"noneMatching\":{\"query\":[{}],\"afterVersion\":-1}}",
        "{\"streamId\":\"a\",\"events\":1}",
        "{\"streamId\":\"a\",\"events\":[{\"type\":\"A\"},{\"data\":1}]}",
        "{\"streamId\":\"a\",\"events\":{\"type\":\"\"}}",
      })
  void refusesAppendsToSeveralStreams(String second) throws IOException {
    String id = "garbage-" + UUID.randomUUID();
    String body =
        "{\"streams\":[{\"streamId\":\"%s\",\"events\":{\"type\":\"A\"}},%s]}"
            .formatted(id, second.replace("%s", id));

    RawHttp.Answer answer = send("POST /api/streams HTTP/1.1", "application/json", bytes(body));

    checkRefused(answer, 400);
    assertThat(api.get(1, "/api/streams/" + id + "/version").json().path("version").asLong(-1))
        .isZero();
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "[]", "{}", "{\"streams\":{}}", "{\"streams\":[]}"})
  void refusesAppendsToNoStream(String body) throws IOException {
    checkRefused(send("POST /api/streams HTTP/1.1", "application/json", bytes(body)), 400);
  }

  static Stream<Arguments> commands() {
    String item = "{\"sku\":\"a\",\"name\":\"n\",\"quantity\":%s,\"unitPrice\":%s}";
    String place =
        "{\"customer\":\"c\",\"items\":[%s],\"shipTo\":{\"name\":\"n\",\"street\":\"s\",\"postcode\":\"p\",\"city\":\"c\"}}";
    String one = String.format(Locale.ROOT, item, 1, 1);
    return Stream.of(
        Arguments.of("place", "", 400),
        Arguments.of("place", "{}", 400),
        Arguments.of("place", "[]", 400),
        Arguments.of("place", "null", 400),
        Arguments.of("place", String.format(Locale.ROOT, place, "null"), 400),
        Arguments.of("place", String.format(Locale.ROOT, place, ""), 422),
        Arguments.of("place", String.format(Locale.ROOT, place, one + "," + one), 422),
        Arguments.of(
            "place",
            String.format(Locale.ROOT, place, String.format(Locale.ROOT, item, 0, 1)),
            422),
        Arguments.of(
            "place",
            String.format(Locale.ROOT, place, String.format(Locale.ROOT, item, -1, 1)),
            422),
        Arguments.of(
            "place",
            String.format(Locale.ROOT, place, String.format(Locale.ROOT, item, 1_001, 1)),
            422),
        Arguments.of(
            "place",
            String.format(Locale.ROOT, place, String.format(Locale.ROOT, item, 1L << 40, 1)),
            400),
        Arguments.of(
            "place",
            String.format(Locale.ROOT, place, String.format(Locale.ROOT, item, "null", 1)),
            400),
        Arguments.of(
            "place",
            String.format(Locale.ROOT, place, String.format(Locale.ROOT, item, "\"x\"", 1)),
            400),
        Arguments.of(
            "place",
            String.format(Locale.ROOT, place, String.format(Locale.ROOT, item, 1, -1)),
            422),
        Arguments.of(
            "place",
            String.format(Locale.ROOT, place, String.format(Locale.ROOT, item, 1, 10_001)),
            422),
        Arguments.of(
            "place",
            String.format(Locale.ROOT, place, one).replace("\"c\",\"items", "1,\"more"),
            400),
        Arguments.of(
            "place", String.format(Locale.ROOT, place, one).replace("\"n\"", "\"\\ud800\""), 400),
        Arguments.of(
            "place",
            String.format(Locale.ROOT, place, one)
                .replace("\"n\"", "\"" + "n".repeat(2 << 20) + "\""),
            400),
        Arguments.of("pay", "{\"method\":\"m\"}", 400),
        Arguments.of("pay", "{\"method\":\"m\",\"reference\":\"r\"}", 422),
        Arguments.of("ship", "{\"parcel\":\"p\",\"carrier\":\"c\",\"grams\":1.5e300}", 400),
        Arguments.of("ship", "{\"parcel\":\"p\",\"carrier\":\"c\",\"grams\":1.5}", 400),
        Arguments.of("ship", "{\"parcel\":\"p\",\"carrier\":\"c\",\"grams\":\"1\"}", 400),
        Arguments.of("ship", "{\"parcel\":\"p\",\"carrier\":\"c\",\"grams\":true}", 400),
        Arguments.of("pay", "{\"method\":1,\"reference\":\"r\"}", 400),
        Arguments.of("return", "{\"sku\":\"a\",\"quantity\":-1,\"reason\":\"r\"}", 422),
        Arguments.of("deliver", "{}", 404));
  }

  @ParameterizedTest
  @MethodSource("commands")
  void refusesCommands(String command, String body, int status) throws IOException {
    String order = "order-garbage-" + UUID.randomUUID();
    String line = "POST /api/orders/%s/%s HTTP/1.1".formatted(order, command);

    RawHttp.Answer answer = send(line, "application/json", bytes(body));

    checkRefused(answer, status);
    assertThat(api.get(1, "/api/streams/" + order + "/version").json().path("version").asLong(-1))
        .isZero();
  }

  static Stream<Arguments> encodings() throws IOException {
    byte[] batch = bytes("[{\"type\":\"A\"},{\"type\":\"B\"}]");
    byte[] zipped = gzip(batch);
    return Stream.of(
        Arguments.of("gzip", zipped, 415),
        Arguments.of("br", batch, 415),
        Arguments.of("gzip, gzip", gzip(zipped), 415),
        Arguments.of("identity", zipped, 400));
  }

  @ParameterizedTest(name = "{0}")
  @MethodSource("encodings")
  void refusesEncodings(String encoding, byte[] body, int status) throws IOException {
    String stream = "/api/streams/garbage-" + UUID.randomUUID();

    RawHttp.Answer answer =
        send(
            "POST " + stream + " HTTP/1.1\r\nContent-Encoding: " + encoding,
            "application/json",
            body);

    checkRefused(answer, status);
    assertThat(api.get(1, stream + "/version").json().path("version").asLong(-1)).isZero();
  }

  private static byte[] gzip(byte[] bytes) throws IOException {
    ByteArrayOutputStream zipped = new ByteArrayOutputStream();
    try (GZIPOutputStream out = new GZIPOutputStream(zipped)) {
      out.write(bytes);
    }
    return zipped.toByteArray();
  }

  @Test
  void refusesAnImportThatIsNoGzipOrHasNoEvent() throws IOException {
    for (String encoding : List.of("", "\r\nContent-Encoding: gzip", "\r\nContent-Encoding: br")) {
      RawHttp.Answer answer =
          send("POST /api/import HTTP/1.1" + encoding, "application/x-ndjson", bytes("garbage"));
      checkRefused(answer, encoding.endsWith("br") ? 415 : 400);
    }
  }

  @Test
  void refusesAnImportThatIsCutOffOrUnpacksToOneEndlessLine() throws IOException {
    byte[] log =
        bytes(
            "{\"specversion\":\"1.0\",\"id\":\"1\",\"source\":\"s\",\"subject\":\"cut-off\",\"type\":\"T\"}\n");
    byte[] zipped = gzip(log);
    String line = "POST /api/import HTTP/1.1\r\nContent-Encoding: gzip";

    for (byte[] body : List.of(Arrays.copyOf(zipped, 20), gzip(new byte[64 << 20]))) {
      checkRefused(send(line, "application/x-ndjson", body), 400);
    }
    assertThat(api.get(1, "/api/streams/cut-off/version").json().path("version").asLong(-1))
        .isZero();
  }

  @Test
  void takesWhatIsOddButSound() {
    String path = "/api/streams/odd-" + UUID.randomUUID();
    String odd =
        "{\"type\":\"\\u0000 \u2028\",\"data\":{\"\":1e400,\"n\":-0,\"big\":123456789012345678901234567890.10},"
            + "\"metadata\":{\"e\":1e-300,\"l\":[[],{}],\"\":null}}";

    assertThat(api.post(0, path, odd).status()).isEqualTo(201);
    assertThat(
            api.post(0, path, "{\"type\":\"A\",\"data\":" + "[".repeat(490) + "]".repeat(490) + "}")
                .status())
        .isEqualTo(201);
    assertThat(api.post(0, path, "[]").status()).isEqualTo(200);
    assertThat(api.post(0, path, "\ufeff[]").status()).isEqualTo(200);

    ApiCluster.Answer read = api.get(1, path);
    assertThat(read.status()).isEqualTo(200);
    assertThat(read.json().path("events")).hasSize(2);
    assertThat(read.response().body()).contains("1E+400", "123456789012345678901234567890.10");
  }

  /** More than a node could hold as parsed JSON. */
  @Test
  void survivesLargeBodiesAtOnce() {
    for (String text :
        List.of(
            "[" + "{},".repeat(1_700_000) + "1]",
            "[" + "{\"a\":1},".repeat(240_000) + "1]",
            "\"" + "x".repeat(5_000_000) + "\"")) {
      byte[] body = bytes(text);
      List<Integer> statuses =
          IntStream.range(0, 16)
              .mapToObj(i -> OwnThread.supply(() -> append(body)))
              .toList()
              .stream()
              .map(CompletableFuture::join)
              .toList();
      assertThat(statuses).as(text.substring(0, 20)).isSubsetOf(400, 408, 429);
    }
  }

  private static int append(byte[] body) {
    try {
      return send("POST /api/streams/garbage HTTP/1.1", "application/json", body).status();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static String line(String stream, String more) {
    return "{\"specversion\":\"1.0\",\"id\":\"1\",\"source\":\"s\",\"subject\":\"%s\",\"type\":\"T\"%s}%n"
        .formatted(stream, more);
  }

  /** Their time must not grow with the square of their number. */
  @Test
  void takesManyMetadataEntries() throws IOException {
    String appended = "entries-" + UUID.randomUUID();
    String imported = "entries-" + UUID.randomUUID();
    String path = "/api/streams/" + appended;
    String entries =
        IntStream.range(0, 40_000).mapToObj("\"x%s\":0"::formatted).collect(joining(","));
    assertThat(api.post(0, path, "{\"type\":\"A\",\"metadata\":{" + entries + "}}").status())
        .isEqualTo(201);
    assertThat(api.get(1, path).json().at("/events/0/metadata")).hasSize(40_000);

    String log =
        line(
            imported,
            ",%s,\"holdfastmetadata\":\"{%s}\""
                .formatted(entries, entries.replace("x", "y").replace("\"", "\\\"")));
    RawHttp.Answer answer = send("POST /api/import HTTP/1.1", "application/x-ndjson", bytes(log));
    assertThat(answer.body()).contains("\"appended\":1,");
    api.delete(appended);
    api.delete(imported);
  }

  static Stream<Arguments> heads() {
    return Stream.of(
        Arguments.of("GET /api/streams/a HTTP/1.1\r\nIf-Match: \"1\"", 400),
        Arguments.of("GET /api/streams/a?limit=0 HTTP/1.1", 400),
        Arguments.of("GET /api/streams/a?limit=1001 HTTP/1.1", 400),
        Arguments.of("GET /api/streams/a?limit=x HTTP/1.1", 400),
        Arguments.of("GET /api/streams/a?limit=1&limit=2 HTTP/1.1", 400),
        Arguments.of("GET /api/streams/a?unknown=1 HTTP/1.1", 400),
        Arguments.of("GET /api/streams/a?fromVersion=99999999999999999999 HTTP/1.1", 400),
        Arguments.of("GET /api/streams/a?reverse=maybe HTTP/1.1", 400),
        Arguments.of("GET /api/streams/a?query= HTTP/1.1", 400),
        Arguments.of("GET /api/streams/a?query=%5B%7B%7D%5D&type=A HTTP/1.1", 400),
        Arguments.of("GET /api/streams/" + "a".repeat(501) + " HTTP/1.1", 400),
        Arguments.of("GET /api/streams/" + "a".repeat(20_000) + " HTTP/1.1", 414),
        Arguments.of("GET /api/streams/%zz HTTP/1.1", 400),
        Arguments.of("GET /api/streams/a%ff HTTP/1.1", 400),
        Arguments.of("GET /api/streams/a%C0%AF HTTP/1.1", 400),
        Arguments.of("GET /api/%2e%2e/a%0ab HTTP/1.1", 400),
        Arguments.of("GET /api/streams?after=%ED%A0%80 HTTP/1.1", 400),
        Arguments.of("GET /..%2f%0aforged HTTP/1.1", 400),
        Arguments.of("GET /api/cluster?a=1 HTTP/1.1", 400),
        Arguments.of("GET /api/streams/a/version?fromVersion=1 HTTP/1.1", 400),
        Arguments.of("GET /api/streams/a?from=%zz HTTP/1.1", 400),
        Arguments.of("GET /api/streams/a\u0001 HTTP/1.1", 400),
        Arguments.of("GET /api/streams?limit=-1 HTTP/1.1", 400),
        Arguments.of("GET /api/events?slices=9-3 HTTP/1.1", 400),
        Arguments.of("GET /api/events?from=yesterday HTTP/1.1", 400),
        Arguments.of("GET /api/latest-events?before=yesterday HTTP/1.1", 400),
        Arguments.of("GET /api/latest-events?before=2026-01-31T12:00:00Z/1 HTTP/1.1", 400),
        Arguments.of("GET /api/related-events?id= HTTP/1.1", 400),
        Arguments.of("GET /api/events HTTP/1.1\r\nLast-Event-ID: ,,", 400),
        Arguments.of("GET /api/events HTTP/1.1\r\nLast-Event-ID: 0123456789abcdef:2:1.2", 400),
        Arguments.of("GET /api/events?from=0123456789abcdef:2:1.2 HTTP/1.1", 400),
        Arguments.of("GET /api/events HTTP/1.1\r\nLast-Event-ID: 9223372036854775807", 400),
        Arguments.of("GET /api/events?from=1000000:1.2 HTTP/1.1", 400),
        Arguments.of("GET /api/streams/a/events HTTP/1.1\r\nLast-Event-ID: -1", 400),
        Arguments.of("GET /api/streams/a/events HTTP/1.1\r\nLast-Event-ID: 1", 400),
        Arguments.of("GET /api/streams/a/events?fromVersion=2 HTTP/1.1", 400),
        Arguments.of("GET /api/orders?limit=0 HTTP/1.1", 400),
        Arguments.of("GET /api/orders?limit=501 HTTP/1.1", 400),
        Arguments.of("GET /api/orders?prefix=a HTTP/1.1", 400),
        Arguments.of("GET /api/orders/none HTTP/1.1", 400),
        Arguments.of("GET /api/orders/order-there-is-none HTTP/1.1", 404),
        Arguments.of("GET /api/orders/order-" + "a".repeat(500) + "?minVersion=1 HTTP/1.1", 400),
        Arguments.of("GET /api/orders/order-a/state?version=-1 HTTP/1.1", 400),
        Arguments.of("GET /api/cluster/nodes/nobody/metrics HTTP/1.1", 404),
        Arguments.of("GET /index.html HTTP/1.1\r\nRange: bytes=99999999-", 416),
        Arguments.of("GET /no-such-file HTTP/1.1", 404),
        Arguments.of("PUT /api/streams/a HTTP/1.1", 405),
        Arguments.of("DELETE /api/streams/a HTTP/1.1", 405),
        Arguments.of("PATCH /api/orders HTTP/1.1", 405),
        Arguments.of("BREW /api/streams/a HTTP/1.1", 405),
        Arguments.of("BREWCOFFEEFORALLOFUS /api/streams/a HTTP/1.1", 400),
        Arguments.of("GET http://evil.example/api/cluster HTTP/1.1", 400),
        Arguments.of("GET /api HTTP/1.1", 404),
        Arguments.of("GET /api/streams/a/b/c HTTP/1.1", 404),
        Arguments.of("GET /../../etc/passwd HTTP/1.1", 404),
        Arguments.of("GET /%2e%2e/application.conf HTTP/1.1", 404),
        Arguments.of("GET /api/streams/a HTTP/1.1\r\nX: " + "x".repeat(20_000), 431),
        Arguments.of(
            "POST /api/streams/a HTTP/1.1\r\nContent-Type: text/plain\r\nContent-Length: 0", 415),
        Arguments.of("POST /api/streams/a HTTP/1.1\r\nIf-Match: 3\r\nContent-Length: 0", 400),
        Arguments.of(
            "POST /api/streams/a HTTP/1.1\r\nIf-Match: \"0\"\r\nIf-Match: \"3\"\r\nContent-Length: 0",
            400),
        Arguments.of("POST /api/streams/a?expectedVersion=3 HTTP/1.1\r\nContent-Length: 0", 400),
        Arguments.of("POST /api/orders/order-a/pay?x HTTP/1.1\r\nContent-Length: 0", 400),
        Arguments.of(
            "POST /api/orders/order-a/pay HTTP/1.1\r\nIf-Match: \"3\"\r\nContent-Length: 0", 400),
        Arguments.of("POST /api/import HTTP/1.1\r\nIf-None-Match: *\r\nContent-Length: 0", 400),
        Arguments.of(
            "POST /api/subscriptions/sample-orders/pause HTTP/1.1\r\nIf-Match: *\r\nContent-Length: 0",
            400),
        Arguments.of("POST /api/streams HTTP/1.1\r\nIf-Match: *\r\nContent-Length: 0", 400),
        Arguments.of("POST /api/streams/a HTTP/1.1\r\nIf-Match: W/\"3\"\r\nContent-Length: 0", 400),
        Arguments.of(
            "POST /api/streams/a HTTP/1.1\r\nIf-None-Match: \"3\"\r\nContent-Length: 0", 400),
        Arguments.of("POST /api/streams/a HTTP/1.1\r\nContent-Length: -1", 400),
        Arguments.of("POST /api/streams/a HTTP/1.1\r\nContent-Length: 1\r\nContent-Length: 2", 400),
        Arguments.of("POST /api/import HTTP/1.1\r\nContent-Length: 0", 415));
  }

  @ParameterizedTest
  @MethodSource("heads")
  void refusesHeads(String head, int status) throws IOException {
    RawHttp.Answer answer = send(head);

    checkRefused(answer, status);
  }

  @Test
  void refusesHeadOfAMissingStreamWithoutABody() throws IOException {
    RawHttp.Answer answer =
        send("HEAD /api/streams/garbage-%s HTTP/1.1".formatted(UUID.randomUUID()));

    assertThat(answer.status()).isEqualTo(404);
    assertThat(answer.head()).contains("application/problem+json", "ETag: \"0\"");
    assertThat(answer.body()).isEmpty();
  }

  @Test
  @Tag("essential")
  void survivesRandomRequests() throws IOException {
    sendRandomRequests(RANDOM_REQUESTS);
  }

  @Test
  @Tag("exhaustive")
  void survivesMoreRandomRequests() throws IOException {
    sendRandomRequests(400);
  }

  private static void sendRandomRequests(int count) throws IOException {
    long seed = Long.getLong("holdfast.test.seed", 1);
    Random random = new Random(seed);
    List<String> wrong = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      byte[] request = new RandomRequest(random).bytes();
      URI node = api.node(i % 2);
      RawHttp.Answer answer = RawHttp.sendUntilAvailable(node, request);
      boolean refused = answer.status() >= 400;
      if (answer.status() < 200
          || answer.status() >= 500
          || (refused && !answer.head().contains("application/problem+json"))) {
        wrong.add(
            "request %s: %s%n%s"
                .formatted(i, new String(request, StandardCharsets.ISO_8859_1), answer));
      }
    }
    assertThat(wrong).as("seed %d", seed).isEmpty();
    assertThat(api.get(0, "/api/cluster").status()).isEqualTo(200);
    assertThat(api.get(1, "/api/cluster").status()).isEqualTo(200);
  }

  private static RawHttp.Answer send(String head) throws IOException {
    String whole =
        "%s\r\nHost: localhost\r\nConnection: close\r\nAuthorization: Bearer %s"
            .formatted(head, ApiCluster.TOKEN);
    return RawHttp.sendUntilAvailable(api.node(0), RawHttp.request(whole, new byte[0]));
  }

  private static RawHttp.Answer send(String line, String contentType, byte[] body)
      throws IOException {
    String head =
        "%s\r\nHost: localhost\r\nConnection: close\r\nAuthorization: Bearer %s\r\nContent-Type: %s\r\nContent-Length: %s"
            .formatted(line, ApiCluster.TOKEN, contentType, body.length);
    return RawHttp.send(api.node(0), RawHttp.request(head, body));
  }

  private static void checkRefused(RawHttp.Answer answer, int status) throws IOException {
    assertThat(answer.status()).as(answer.toString()).isEqualTo(status);
    assertThat(answer.head()).contains("application/problem+json");
    JsonNode problem = ApiJson.MAPPER.readTree(answer.body());
    assertThat(problem.path("status").asInt()).isEqualTo(status);
    assertThat(problem.path("detail").asText()).isNotBlank();
    assertThat(problem.path("outcome").asText()).isIn("rejected", "conflict");
    assertThat(answer.body())
        .doesNotContain(
            "io.holdfast", "fasterxml", "Feature", "Exception", "pekko", "127.0.0.1", "Some(");
  }

  private static byte[] bytes(String text) {
    return text.getBytes(StandardCharsets.UTF_8);
  }
}
