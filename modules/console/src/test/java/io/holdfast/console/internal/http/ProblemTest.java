// SPDX-License-Identifier: Apache-2.0
package io.holdfast.console.internal.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.eventstore.RejectedException;
import io.holdfast.feed.ExpiredOffsetException;
import java.util.List;
import java.util.Map;
import org.apache.pekko.http.javadsl.model.ContentTypes;
import org.apache.pekko.http.javadsl.model.HttpEntities;
import org.apache.pekko.http.javadsl.model.HttpEntity;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.util.ByteString;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ProblemTest {
  private static HttpResponse ofType(String contentType) {
    return HttpResponse.create()
        .withStatus(404)
        .withEntity(
            HttpEntities.create(ContentTypes.parse(contentType), ByteString.emptyByteString()));
  }

  @ParameterizedTest
  @CsvSource({
    "400, rejected",
    "401, rejected",
    "405, rejected",
    "412, conflict",
    "429, unavailable",
    "500, unknown",
    "503, unavailable",
    "504, unknown"
  })
  void saysWhatBecameOfTheRequest(int status, String outcome) {
    HttpEntity.Strict body = (HttpEntity.Strict) Problem.of(status, "t", "d").response().entity();
    assertThat(ApiJson.read(body.getData().toArray()).path("outcome").asText()).isEqualTo(outcome);
  }

  @Test
  void shortensLongValues() {
    String long5000 = "x".repeat(5_000);
    for (Object value : List.of(long5000, Map.of("a", long5000), List.of(long5000))) {
      HttpEntity.Strict body =
          (HttpEntity.Strict) Problem.badRequest("d").with("value", value).response().entity();
      assertThat(ApiJson.read(body.getData().toArray()).path("value").asText())
          .hasSize(1_001)
          .endsWith("x…");
    }
  }

  @Test
  void tellsAClientThatTheLogNoLongerHasAllEventsAfterItsOffset() {
    Problem problem =
        Failures.problem(
            new RejectedException("", "refused", new ExpiredOffsetException("a row is deleted")));
    assertThat(problem.response().status().intValue()).isEqualTo(410);
  }

  /** The answer of another node is passed on as it is, not wrapped once more. */
  @Test
  void knowsItsOwnAndWhatAnotherNodeHasSent() {
    assertThat(Problem.isProblem(Problem.notFound("x").response())).isTrue();
    assertThat(Problem.isProblem(ofType("application/problem+json"))).isTrue();
    assertThat(Problem.isProblem(ofType("text/plain; charset=UTF-8"))).isFalse();
    assertThat(Problem.isProblem(ofType("application/json"))).isFalse();
  }
}
