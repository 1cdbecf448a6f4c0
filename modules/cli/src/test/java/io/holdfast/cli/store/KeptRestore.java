// SPDX-License-Identifier: Apache-2.0
package io.holdfast.cli.store;

import static io.holdfast.cli.Application.get;
import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.cli.Application;
import io.holdfast.cli.restore.LiveCopy;
import io.holdfast.eventstore.subscription.DurableSubscription;
import io.holdfast.test.Patience;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

/**
 * A backup that was loaded. It has an event from after the time to which the store goes back.
 *
 * @param hasReturned whether the store has returned to service, or is still locked
 */
record KeptRestore(KeptScene scene, boolean hasReturned) implements KeptPart {
  private static final String STREAM = "Ledger|1";

  @Override
  public void write() throws Exception {
    Instant time;
    try (Application node = scene.start("")) {
      node.append(STREAM, 2);
      assertThat(follow(node)).containsExactly(1L, 2L);
      time = LiveCopy.nextMillisecond();
      node.append(STREAM, 1);
    }
    LiveCopy backup = new LiveCopy(scene.cassandra().session(), scene.tool());
    backup.takeTables(table -> true);
    backup.restoreWithout();
    if (hasReturned) {
      scene.run("return-to-service", "--as-of=" + time, "-y", "--save-to=" + scene.folder());
    }
  }

  @Override
  public void assertGoesOn() throws Exception {
    if (hasReturned) {
      assertThat(scene.rows("settings"))
          .contains("former-id-", "return-to-service", "removed-events");
    } else {
      assertThat(scene.rows("settings")).contains("emptied-tables");
      scene.assertNoNodeServes("return-to-service");
      scene.run("return-to-service", "-y", "--save-to=" + scene.folder());
    }
    try (Application node = scene.start("")) {
      node.append(STREAM, 1);
      List<Long> all = hasReturned ? List.of(1L, 2L, 3L) : List.of(1L, 2L, 3L, 4L);
      assertThat(KeptScene.versions(node, STREAM)).isEqualTo(all);
      assertThat(follow(node)).as("a return to service resets subscriptions").isEqualTo(all);
    }
  }

  private static List<Long> follow(Application node) throws Exception {
    List<Long> handled = new CopyOnWriteArrayList<>();
    DurableSubscription ledgers =
        DurableSubscription.named("ledgers")
            .start(node.store(), item -> completedFuture(handled.add(item.event().version())));
    get(get(ledgers.started()).awaitCaughtUp(Patience.LIMIT));
    get(ledgers.stop());
    return handled;
  }
}
