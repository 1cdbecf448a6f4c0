// SPDX-License-Identifier: Apache-2.0
package io.holdfast.cli.store;

import static io.holdfast.cli.Application.get;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.holdfast.cli.Application;
import io.holdfast.test.TcpRelay;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.concurrent.atomic.AtomicBoolean;

/** A batch that Cassandra has stored, but whose writer got no answer in time. */
final class KeptOutage implements KeptPart {
  private static final String STREAM = "Ledger|1";
  private static final String SECOND_ID = STREAM + "/2";

  private final KeptScene scene;
  private final AtomicBoolean wasSent = new AtomicBoolean();
  private volatile boolean isCutOff;

  KeptOutage(KeptScene scene) {
    this.scene = scene;
  }

  @Override
  public void write() throws Exception {
    try (Application node = scene.start("")) {
      get(node.store().ready());
    }
    try (TcpRelay relay =
            TcpRelay.start(
                scene.tool().cassandra(),
                () -> new TcpRelay.Connection(this::cutOffAtTheBatch, this::passUnlessCutOff));
        Application node =
            scene.startBehind(
                relay,
                """
                datastax-java-driver.profiles.holdfast.basic.request.timeout = 2 s
                holdfast.cassandra.retry-timeout = 1 s
                holdfast.event-store.append-timeout = 10 s
                """)) {
      node.append(STREAM, 1);
      try {
        assertThat(get(node.store().tryAppend(KeptHistory.events(STREAM, 2, 2))).failure())
            .isPresent();
      } finally {
        isCutOff = false;
      }
      scene.awaitIn("events", SECOND_ID);
      scene.awaitIn("unlogged_batches", STREAM);
    }
  }

  @Override
  public void assertGoesOn() throws Exception {
    assertThat(scene.rows("unlogged_batches")).contains(STREAM);
    try (Application node = scene.start("")) {
      assertThat(node.append(STREAM, 1)).isEqualTo(3);
      assertThat(KeptScene.versions(node, STREAM)).containsExactly(1L, 2L, 3L);
    }
  }

  private void cutOffAtTheBatch(InputStream from, OutputStream to) throws IOException {
    byte[] bytes = new byte[65_536];
    for (int length = from.read(bytes); length > 0; length = from.read(bytes)) {
      if (new String(bytes, 0, length, UTF_8).contains(SECOND_ID) && !wasSent.getAndSet(true)) {
        isCutOff = true;
      }
      to.write(bytes, 0, length);
    }
  }

  private void passUnlessCutOff(InputStream from, OutputStream to) throws IOException {
    byte[] bytes = new byte[65_536];
    for (int length = from.read(bytes); length > 0; length = from.read(bytes)) {
      if (isCutOff) {
        await().until(() -> !isCutOff);
      }
      to.write(bytes, 0, length);
    }
  }
}
