// SPDX-License-Identifier: Apache-2.0
package io.holdfast.console.internal.http;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.holdfast.console.internal.http.ApiCluster.Answer;
import io.holdfast.testkit.CassandraExtension;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The API of a cluster of processes, after Cassandra has lost one event of one stream. */
@Tag("slow")
@Tag("sample")
class DamageApiTest {
  @RegisterExtension static final CassandraExtension CASSANDRA = CassandraExtension.shared();

  private static final String DAMAGED = "hurt-damaged";

  private static ApiCluster api;
  private static Instant began;

  @BeforeAll
  static void loseAnEvent() {
    api = ApiCluster.shared(CASSANDRA);
    began = Instant.now();
    // Too large for a copy, from which the feed would deliver the event.
    String event = "{\"type\":\"Told\",\"data\":\"%s\"}".formatted("x".repeat(9_000));
    for (String id : List.of("hurt-before", DAMAGED, DAMAGED, DAMAGED, "hurt-after")) {
      assertThat(api.post(0, "/api/streams/" + id, event).status()).isEqualTo(201);
    }
    CASSANDRA
        .session()
        .execute(
            "DELETE FROM %s.events WHERE persistence_id = '%s' AND partition_nr = 0 AND seq_nr = 2"
                .formatted(api.keyspace(), DAMAGED));
  }

  /** Other tests read the same feed. */
  @AfterAll
  static void deleteTheStream() {
    assertThat(api.post(0, "/api/streams/" + DAMAGED + "/delete", "{}").status()).isEqualTo(200);
  }

  private static void assertDamage(JsonNode problem) {
    assertThat(problem.path("type").asText()).isEqualTo("urn:holdfast:problem:damaged-data");
    assertThat(problem.path("outcome").asText()).isEqualTo("rejected");
    assertThat(problem.path("streamId").asText()).isEqualTo(DAMAGED);
    assertThat(problem.path("detail").asText())
        .contains("event 2 of 'hurt-damaged' is missing, and was not deleted", "nodetool repair");
  }

  private static JsonNode json(String text) {
    return ApiJson.read(text.getBytes(StandardCharsets.UTF_8));
  }

  private static List<String> lines(String path) {
    Answer answer = api.send(api.request(1, path));
    assertThat(answer.status()).isEqualTo(200);
    return answer.response().body().lines().filter(line -> !line.isEmpty()).toList();
  }

  @Test
  void aReadDoesNotSayTryAgain() {
    for (int node = 0; node < 2; node++) {
      Answer answer = api.send(api.request(node, "/api/streams/" + DAMAGED));
      assertThat(answer.status()).isEqualTo(500);
      assertThat(answer.header("Retry-After")).isEmpty();
      assertDamage(answer.json());
    }
  }

  @Test
  void subscriptionsEndWithAnErrorEvent() {
    for (String path :
        List.of(
            "/api/events?category=hurt&from=" + began.minusSeconds(1),
            "/api/streams/" + DAMAGED + "/events")) {
      List<String> lines = lines(path);
      assertThat(lines.get(lines.size() - 1)).isEqualTo("event:error");
      assertDamage(json(lines.get(lines.size() - 2).substring("data:".length())));
    }
  }

  @Test
  void listsNameTheDamageAndHaveTheOtherStreams() {
    Map.of(
            "/api/recent-streams?search=hurt-",
            "streams",
            "/api/latest-events?category=hurt",
            "events")
        .forEach((path, list) -> {
          Answer answer = api.send(api.request(1, path));
          assertThat(answer.status()).as(path).isEqualTo(200);
          assertThat(answer.json().path(list).findValuesAsText("streamId"))
              .contains("hurt-before", "hurt-after");
          assertThat(answer.json().path("unreadable"))
              .filteredOn(event -> event.path("streamId").asText().equals(DAMAGED))
              .singleElement()
              .satisfies(event -> assertDamage(event.path("problem")));
        });
  }

  @Test
  void anExportNamesTheDamageAndHasTheOtherStreams() {
    List<JsonNode> lines =
        lines("/api/export?prefix=hurt-").stream().map(DamageApiTest::json).toList();
    assertThat(lines)
        .extracting(line -> line.path("subject").asText())
        .contains("hurt-before", "hurt-after");
    assertThat(lines)
        .filteredOn(line -> line.has("problem"))
        .singleElement()
        .satisfies(line -> assertDamage(line.path("problem")));
  }
}
