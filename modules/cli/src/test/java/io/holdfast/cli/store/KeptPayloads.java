// SPDX-License-Identifier: Apache-2.0
package io.holdfast.cli.store;

import static io.holdfast.cli.Application.get;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.cli.Application;
import io.holdfast.eventstore.AppendToStreams;
import io.holdfast.eventstore.EventStore;
import io.holdfast.eventstore.ExpectedVersion;
import io.holdfast.eventstore.StreamMetadata;
import io.holdfast.eventstore.TypedStreams;
import io.holdfast.eventstore.decider.CommandService;
import io.holdfast.eventstore.decider.StatePolicy;
import io.holdfast.eventstore.decider.StreamDecider;
import io.holdfast.serialization.BinaryEventSerializer;
import io.holdfast.serialization.CompositeEventSerializer;
import io.holdfast.serialization.CompressingEventSerializer;
import io.holdfast.serialization.EventSerializer;
import io.holdfast.serialization.JsonEventSerializer;
import java.time.Duration;
import java.util.List;

/** Payloads that need a serializer of their own, and transactions with a check or a command id. */
record KeptPayloads(KeptScene scene) implements KeptPart {
  record Essay(String text) {}

  record Scan(String text) {}

  private static final List<Object> PAYLOADS =
      List.of(new Essay("long ".repeat(1_000)), new Scan("bytes"));
  private static final StreamMetadata LIMIT =
      StreamMetadata.none().withMaxAge(Duration.ofDays(36_500));

  /** Stores each command as an event. */
  private static final class Copier implements StreamDecider<Object, Boolean, Object> {
    @Override
    public Boolean initialState() {
      return false;
    }

    @Override
    public StatePolicy<Boolean> statePolicy() {
      return StatePolicy.immutable();
    }

    @Override
    public List<Object> decide(Object command, Boolean state) {
      return List.of(command);
    }

    @Override
    public Boolean evolve(Boolean state, Object event) {
      return state;
    }
  }

  @Override
  public void write() throws Exception {
    try (Application node = scene.start("")) {
      EventStore store = storeOf(node);
      commitOnce(store);
      get(store.setStreamMetadata("File|essay", LIMIT));
      get(
          node.store()
              .appendAll(
                  AppendToStreams.of(KeptHistory.events("Other|1", 1, 1))
                      .checking("File|scan", ExpectedVersion.exactly(1))));
    }
  }

  @Override
  public void assertGoesOn() throws Exception {
    try (Application node = scene.start("")) {
      EventStore store = storeOf(node);
      commitOnce(store);
      TypedStreams<Object> files = store.streams("File", Object.class);
      assertThat(get(files.read("essay")).payloads()).containsExactly(PAYLOADS.getFirst());
      assertThat(get(files.read("scan")).payloads()).containsExactly(PAYLOADS.getLast());
      assertThat(get(store.getStreamInfo("File|essay")).metadata().maxAge())
          .isEqualTo(LIMIT.maxAge());
      assertThat(node.append("File|scan", 1)).isEqualTo(2);
      assertThat(KeptScene.versions(node, "Other|1")).containsExactly(1L);
    }
  }

  private static void commitOnce(EventStore store) throws Exception {
    var files = CommandService.of(store.streams("File", Object.class), new Copier());
    get(
        files
            .command("essay", PAYLOADS.getFirst())
            .and(files.command("scan", PAYLOADS.getLast()))
            .withId("upload")
            .commit());
  }

  private static EventStore storeOf(Application node) {
    EventSerializer binary =
        BinaryEventSerializer.builder("application/octet-stream")
            .register(
                "Scan",
                Scan.class,
                scan -> scan.text().getBytes(UTF_8),
                bytes -> new Scan(new String(bytes, UTF_8)))
            .build();
    EventSerializer all =
        CompositeEventSerializer.of(JsonEventSerializer.of(Essay.class))
            .with("application/octet-stream", binary);
    return EventStore.builder(node.system()).serializer(CompressingEventSerializer.of(all)).start();
  }
}
