// SPDX-License-Identifier: Apache-2.0
package io.holdfast.cli.store;

import static io.holdfast.cli.Application.get;
import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.holdfast.cli.Application;
import io.holdfast.cli.upgrade.Deployment;
import io.holdfast.cli.upgrade.Node;
import io.holdfast.cli.upgrade.NodeProgram;
import io.holdfast.eventstore.EventStore;
import io.holdfast.eventstore.subscription.DurableSubscription;
import io.holdfast.test.Patience;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Nodes that were killed. The first two both read the feed, so a log is stored by lane. A later
 * node has swept and closed that log, which takes three minutes. Nobody has noticed the last crash.
 */
record KeptCrash(KeptScene scene) implements KeptPart {
  private static final String SERVICE = "holdfast.subscription.service = shop";
  private static final int STREAMS = 10;

  @Override
  public void write() throws Exception {
    String[] settings = {
      SERVICE,
      "holdfast.cassandra { partition-size = 10, keyspace = %s }"
          .formatted(scene.tool().keyspace()),
      "holdfast.journal.max-batch-size = 10"
    };
    try (Deployment nodes = new Deployment(scene.tool().cassandra(), scene.folder())) {
      Node first = nodes.startCurrent(settings).run("ready", "subscribe", "append Other|1 Counted");
      nodes.startCurrent(settings).run("ready", "subscribe");
      await()
          .until(() -> {
            first.run("append Other|1 Counted");
            return scene.rows("commit_log").contains("\"lane_header\": \"0x");
          });
      for (int i = 0; i < STREAMS; i++) {
        first.run("append Ledger|" + i + " Counted");
      }
      await()
          .until(() ->
              nodes.reported("handled").stream().filter(it -> it.startsWith("Ledger")).count()
                  >= STREAMS);
    }
    try (Application node = scene.start("")) {
      get(node.store().ready());
      await()
          .atMost(Patience.WHOLE_JOB)
          .pollInterval(Duration.ofSeconds(1))
          .until(() -> scene.rows("writers").contains("\"closed\": true"));
    }
    try (Deployment nodes = new Deployment(scene.tool().cassandra(), scene.folder())) {
      nodes.startCurrent(settings).run("ready", "append Other|1 Counted");
    }
  }

  @Override
  public void assertGoesOn() throws Exception {
    try (Application node = scene.start(SERVICE)) {
      Set<String> handled = ConcurrentHashMap.newKeySet();
      EventStore store =
          EventStore.builder(node.system()).serializer(NodeProgram.splitting()).start();
      DurableSubscription.named("all")
          .instances(2)
          .start(
              store,
              item ->
                  completedFuture(
                      handled.add(item.event().streamId() + " " + item.event().version())));
      for (int i = 0; i < STREAMS; i++) {
        String stream = "Ledger|" + i;
        node.append(stream, 1);
        assertThat(KeptScene.versions(node, stream)).containsExactly(1L, 2L);
        await().until(() -> handled.contains(stream + " 2"));
      }
      long last = node.append("Other|1", 1);
      assertThat(KeptScene.versions(node, "Other|1")).hasSize((int) last);
      await().until(() -> handled.contains("Other|1 " + last));
    }
  }
}
