// SPDX-License-Identifier: Apache-2.0
package io.holdfast.cli.store;

import static io.holdfast.cli.Application.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.cli.Application;
import io.holdfast.feed.ExpiredOffsetException;
import io.holdfast.feed.FeedFilter;
import io.holdfast.feed.FeedOffset;
import java.util.List;
import org.apache.pekko.stream.javadsl.Sink;

/** A log whose rows {@code feed.retention} has deleted. */
record KeptRetention(KeptScene scene) implements KeptPart {
  private static final String STREAM = "Ledger|1";

  @Override
  public void write() throws Exception {
    try (Application node = scene.start("")) {
      node.append(STREAM, 1);
      node.append(STREAM, 1);
    }
    try (Application node =
        scene.start(
            "holdfast { feed.retention = 1 ms, advanced.feed.retention-interval = 100 ms }")) {
      node.append("Running|1", 1); // Retention takes the present time from a running writer.
      scene.awaitIn("writers", "\"trimmed\": true");
    }
  }

  @Override
  public void assertGoesOn() throws Exception {
    try (Application node = scene.start("")) {
      node.append(STREAM, 1);
      node.append("Other|1", 1);
      assertThatThrownBy(() -> read(node, FeedOffset.beginning()))
          .hasRootCauseInstanceOf(ExpiredOffsetException.class);
      assertThat(read(node, FeedOffset.streamsFirst())).containsExactly(1L, 2L, 3L);
      assertThat(KeptScene.versions(node, "Other|1"))
          .as("the summary shows that the deleted rows had no such stream")
          .containsExactly(1L);
    }
  }

  private static List<Long> read(Application node, FeedOffset from) throws Exception {
    return get(
        node.store()
            .readAll(FeedFilter.all().entityType("Ledger"), from)
            .map(item -> item.event().version())
            .runWith(Sink.seq(), node.system()));
  }
}
