// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.entity;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_16;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.serialization.EventData;
import io.holdfast.serialization.SerializedPayload;
import java.nio.charset.Charset;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import org.apache.pekko.util.ByteString;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Events of any client, which need not have been written by an event store. */
class StreamLimitsTest {
  private static final StreamLimits LIMITS =
      new StreamLimits("holdfast.event-store", 100, 100_000, 100_000, 10, "nothing", "nothing");

  private static Optional<String> check(
      String contentType, byte[] payload, @Nullable String metadata) {
    return LIMITS.checkEvents(
        List.of(
            new EventData(
                "id-1",
                "Told",
                new SerializedPayload(contentType, ByteString.fromArray(payload)),
                metadata)));
  }

  @Test
  void takesJsonInUtf8Only() {
    String text = "\"" + "Ünïcode € 📚 ".repeat(1_000) + "\"";
    assertThat(check("application/json", text.getBytes(UTF_8), null)).isEmpty();
    assertThat(check("application/json; schema=2", text.getBytes(UTF_8), null)).isEmpty();
    for (Charset other : List.of(ISO_8859_1, UTF_16)) {
      assertThat(check("application/json", text.getBytes(other), null))
          .hasValueSatisfying(
              problem -> assertThat(problem).contains("'id-1'", "'Told'", "not in UTF-8"));
      assertThat(check("text/plain", text.getBytes(other), null)).isEmpty();
    }
    byte[] cut = "\"€".getBytes(UTF_8);
    cut[cut.length - 1] = '"';
    assertThat(check("application/json", cut, null)).isPresent();
  }

  private static Optional<String> checkTags(String... tags) {
    return LIMITS.checkEvents(List.of(Answers.event("id-1").withTags(Set.of(tags))));
  }

  @Test
  void refusesTagsThatNoOneCouldAskFor() {
    assertThat(checkTags("course:c1", "ü".repeat(100))).isEmpty();
    assertThat(checkTags("")).contains("tag is empty");
    assertThat(checkTags("x".repeat(101)))
        .hasValueSatisfying(problem -> assertThat(problem).contains("tag", "101", "max-id-length"));
    assertThat(checkTags("a\uD800"))
        .hasValueSatisfying(problem -> assertThat(problem).contains("surrogate"));
  }

  /** The journal would reject them, together with the appends that share the write. */
  @Test
  void refusesMoreTagsThanTheLogTakes() {
    StreamLimits limits =
        new StreamLimits("section", 400_000, 10_000_000, 10_000_000, 10, "nothing", "nothing");
    EventData a = Answers.event("a").withTags(Set.of("a".repeat(300_000)));
    EventData b = Answers.event("b").withTags(Set.of("b".repeat(300_000)));
    assertThat(limits.checkEvents(List.of(a, Answers.event("c").withTags(a.tags())))).isEmpty();
    assertThat(limits.checkEvents(List.of(a, b)))
        .hasValueSatisfying(
            problem -> assertThat(problem).contains("600,010 bytes of different tags", "524,288"));
  }

  @Test
  void refusesASchemaThatIsNoNumber() {
    assertThat(check("application/json; schema=new", new byte[] {'1'}, null))
        .hasValueSatisfying(problem -> assertThat(problem).contains("'id-1'", "'new'"));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "ann",
        "[]",
        "1",
        "{\"a\":",
        "{\"a\":NaN}",
        "{\"a\":\"\\ud800\"}",
        "{\"a\":\"\ud800\"}"
      })
  void refusesMetadataThatIsNoJsonObject(String metadata) {
    assertThat(check("application/json", new byte[] {'1'}, metadata))
        .hasValueSatisfying(problem -> assertThat(problem).contains("'id-1'", "metadata"));
    assertThat(check("application/json", new byte[] {'1'}, " {\"a\":[1,\"x\"]}")).isEmpty();
  }

  @Test
  void refusesMetadataThatIsNestedTooDeeply() {
    String nested = "{\"a\":%s1%s}";
    assertThat(
            check(
                "application/json",
                new byte[] {'1'},
                String.format(Locale.ROOT, nested, "[".repeat(500), "]".repeat(500))))
        .isEmpty();
    assertThat(
            check(
                "application/json",
                new byte[] {'1'},
                String.format(Locale.ROOT, nested, "[".repeat(501), "]".repeat(501))))
        .hasValueSatisfying(problem -> assertThat(problem).contains("502 levels", "501"));
  }
}
