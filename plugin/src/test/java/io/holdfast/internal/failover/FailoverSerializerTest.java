// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.failover;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.dataformat.cbor.databind.CBORMapper;
import io.holdfast.internal.failover.FailoverMessage.Ask;
import io.holdfast.internal.failover.FailoverMessage.Report;
import io.holdfast.test.Patience;
import java.util.List;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.serialization.SerializationExtension;
import org.apache.pekko.serialization.SerializerWithStringManifest;
import org.junit.jupiter.api.Test;

/** Nodes of other releases read these manifests and fields. */
class FailoverSerializerTest {
  @Test
  void formatStays() throws Exception {
    ActorSystem system = ActorSystem.create("failover");
    try {
      assertFormat(system, new Ask("a#1"), "A1", "{'from':'a#1'}");
      assertFormat(
          system,
          new Report("a#1", List.of("b#2"), List.of("7"), true, false, true),
          "r1",
          "{'from':'a#1','reached':['b#2'],'shards':['7'],'isReady':true,'canStandIn':false,'isDiverting':true}");
    } finally {
      system.terminate();
      Patience.get(system.getWhenTerminated());
    }
  }

  private static void assertFormat(
      ActorSystem system, FailoverMessage message, String manifest, String fields)
      throws Exception {
    var serializer =
        (SerializerWithStringManifest)
            SerializationExtension.get(system).findSerializerFor(message);
    byte[] bytes = serializer.toBinary(message);
    assertThat(serializer.manifest(message)).isEqualTo(manifest);
    assertThat(new CBORMapper().readTree(bytes).toString()).isEqualTo(fields.replace('\'', '"'));
    assertThat(serializer.fromBinary(bytes, manifest)).isEqualTo(message);
  }
}
