// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.cassandra;

import static org.assertj.core.api.Assertions.assertThat;

import com.datastax.oss.driver.api.core.ConsistencyLevel;
import com.datastax.oss.driver.api.core.metadata.Node;
import com.datastax.oss.driver.api.core.servererrors.ReadFailureException;
import io.holdfast.internal.cassandra.retries.Failures;
import java.lang.reflect.Proxy;
import java.net.InetAddress;
import java.util.Map;
import java.util.concurrent.CompletionException;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Which failed reads let a node go on after a reconnection. */
class LostWritesCheckTest {
  /** The protocol's reasons: unknown, too many tombstones, timeout, too large. */
  @ParameterizedTest
  @CsvSource({"0, false", "1, true", "2, false", "4, true"})
  void skipsOnlyAStreamThatIsAboveALimit(int reason, boolean isSkipped) {
    Node coordinator =
        (Node)
            Proxy.newProxyInstance(
                Node.class.getClassLoader(),
                new Class<?>[] {Node.class},
                (proxy, method, arguments) -> "coordinator");
    Map<InetAddress, Integer> reasons = Map.of(InetAddress.getLoopbackAddress(), reason);
    var refusal =
        new ReadFailureException(coordinator, ConsistencyLevel.QUORUM, 0, 1, 1, false, reasons);
    var failure = new CompletionException(Failures.translate("read", refusal, Failures.Sent.PLAIN));
    assertThat(LostWritesCheck.isOfOneStream(failure)).isEqualTo(isSkipped);
  }
}
