// SPDX-License-Identifier: Apache-2.0
package io.holdfast.cli.redact;

import static org.assertj.core.api.Assertions.assertThat;

import org.apache.pekko.util.ByteString;
import org.junit.jupiter.api.Test;

class SecretTest {
  private static final Secret SECRET = Secret.of("pä\"ss/$1", "$0\"", /* changesBinary= */ false);

  private static String cleaned(Secret secret, String stored) {
    assertThat(secret.isIn(ByteString.fromString(stored))).isTrue();
    return secret.removeFrom(ByteString.fromString(stored)).utf8String();
  }

  @Test
  void replacesEachSpellingAndKeepsAllOtherBytes() {
    assertThat(cleaned(SECRET, "{ \"a\" : [1.0E10, \"x p\\u00e4\\\"ss\\/$1 y\", \"\\u00e4\"] }"))
        .isEqualTo("{ \"a\" : [1.0E10, \"x $0\\\" y\", \"\\u00e4\"] }");
    assertThat(cleaned(SECRET, "\"pä\\\\\\\"ss/$1\""))
        .as("JSON in a string")
        .isEqualTo("\"$0\\\"\"");
  }

  @Test
  void leavesNamesAndNumbers() {
    assertThat(cleaned(Secret.of("4711", "*", true), "{\"4711\" :4711,\"a\":\"4711\"}"))
        .isEqualTo("{\"4711\" :4711,\"a\":\"*\"}");
  }

  @Test
  void keepsTheLengthOfBinaryDataAndNeedsConsent() {
    assertThat(cleaned(Secret.of("päss", "-", false), "\5päss")).isEqualTo("\5päss");
    assertThat(cleaned(Secret.of("päss", "-", true), "\5päss")).isEqualTo("\5*****");
  }

  @Test
  void takesStringsWithManyEscapes() {
    String lines = "a\\n".repeat(100_000);
    assertThat(cleaned(Secret.of("4711", "", false), '"' + lines + "4711\""))
        .isEqualTo('"' + lines + '"');
  }
}
