// SPDX-License-Identifier: Apache-2.0
package io.holdfast.console.internal.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.serialization.SerializedPayload;
import org.apache.pekko.util.ByteString;
import org.junit.jupiter.api.Test;

class ShownPayloadsTest {
  @Test
  void showsTheLastValueOfARepeatedName() {
    var stored =
        new SerializedPayload(SerializedPayload.JSON, ByteString.fromString("{\"a\":1,\"a\":2}"));
    assertThat(ShownPayloads.asStored("Noted", stored).data().toString()).isEqualTo("{\"a\":2}");
  }
}
