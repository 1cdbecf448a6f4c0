// SPDX-License-Identifier: Apache-2.0
package io.holdfast.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class PodTest {

  @Test
  void aPodWithoutTheNamedPortMustAnswerToo() throws IOException {
    Pod pod = ownedBy("ReplicaSet").orElseThrow();
    assertThat(pod.isRunning()).isTrue();
    assertThat(pod.uri("/")).hasToString("http://127.0.0.5:7626/");
  }

  @Test
  void aJobWithoutTheNamedPortIsIgnored() throws IOException {
    assertThat(ownedBy("Job")).isEmpty();
  }

  private static Optional<Pod> ownedBy(String kind) throws IOException {
    return Pod.parse(
        new ObjectMapper()
            .readTree(
                """
                {"metadata": {"name": "old", "ownerReferences": [{"kind": "%s"}]},
                 "spec": {"containers": [{"name": "app"}]},
                 "status": {"podIP": "127.0.0.5", "containerStatuses": [{"name": "app", "state": {"running": {}}}]}}
                """
                    .formatted(kind)),
        7626);
  }
}
