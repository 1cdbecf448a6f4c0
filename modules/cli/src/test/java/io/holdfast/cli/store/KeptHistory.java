// SPDX-License-Identifier: Apache-2.0
package io.holdfast.cli.store;

import static io.holdfast.cli.Application.get;
import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.holdfast.cli.Application;
import io.holdfast.cli.Tool;
import io.holdfast.cli.common.ExitCode;
import io.holdfast.eventstore.AppendBatchInput;
import io.holdfast.eventstore.AppendToStreams;
import io.holdfast.eventstore.EventMetadata;
import io.holdfast.eventstore.EventStore;
import io.holdfast.eventstore.ExpectedVersion;
import io.holdfast.eventstore.NewEvent;
import io.holdfast.eventstore.StreamMetadata;
import io.holdfast.eventstore.StreamSnapshot;
import io.holdfast.eventstore.subscription.DurableSubscription;
import io.holdfast.eventstore.subscription.FailurePolicy;
import io.holdfast.feed.FeedFilter;
import io.holdfast.serialization.JsonEventSerializer;
import io.holdfast.serialization.MasterKey;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.persistence.state.DurableStateStoreRegistry;
import org.apache.pekko.persistence.state.javadsl.DurableStateUpdateStore;

/** The program that wrote the kept keyspaces. Each build ran the parts that it could compile. */
final class KeptHistory {
  /** With chunks of 1 KiB, its snapshot has two. */
  static final String PAGE = "0123456789".repeat(110);

  /** The state in a snapshot of a stream. */
  record Sum(int n) {}

  private KeptHistory() {}

  /**
   * Writes with two nodes, one after the other. Partitions have ten events. From version 10 on, the
   * first node leaves a seal, and the second one takes {@code Order|1} with a bid.
   */
  static void write(Callable<Application> nodes, Tool tool, Path folder) throws Exception {
    try (Application first = nodes.call()) {
      EventStore store = first.store();
      get(store.appendBatch(events("Order|1", 1, 8)));
      get(store.appendBatch(events("Order|1", 9, 12)));
      for (String stream : List.of("Truncated|1", "Closed|1", "Deleted|1", "Limited|1")) {
        get(store.appendBatch(events(stream, 1, 3)));
      }
      get(store.truncateStream("Truncated|1", 3));
      get(store.closeStream("Closed|1", ExpectedVersion.any()));
      get(store.deleteStream("Deleted|1", ExpectedVersion.any()));
      get(store.setStreamMetadata("Limited|1", StreamMetadata.none().withMaxCount(2)));
      ActorRef notebook = Notebook.open(first.system().classicSystem());
      for (Object command : List.of(PAGE, Notebook.COMPACT, "a", new Object(), "b")) {
        Notebook.ask(notebook, command);
      }
    }
    try (Application second = nodes.call()) {
      get(second.store().appendBatch(events("Order|1", 13, 13)));
      writeSinceVersion5(second);
      writeSinceVersion6(second);
      writeSinceVersion7(second, folder);
      new KeptBookings(second, masterKey(folder)).write(); // Since 186bd455.
      List<Long> handled = new CopyOnWriteArrayList<>();
      DurableSubscription mail = subscribe(second, handled);
      await().until(() -> handled.contains(13L));
      await().until(() -> get(mail.status()).instances().get(0).lag().events() == 0);
    }
    writeSinceVersion10(tool);
  }

  private static void writeSinceVersion5(Application node) throws Exception {
    get(node.store().appendAll(AppendToStreams.of(events("From|1", 1, 1), events("To|1", 1, 2))));
    get(summing(node).saveSnapshot(new StreamSnapshot<>("Order|1", "sum", 1, 1, 13, new Sum(91))));
  }

  private static void writeSinceVersion6(Application node) throws Exception {
    get(states(node).upsertObject("state", 1, "kept", "red"));
  }

  private static void writeSinceVersion7(Application node, Path folder) throws Exception {
    EventStore store = encrypting(node, folder);
    get(store.appendBatch(events("Person|1", 1, 2)));
    get(store.subjects().erase("person-2"));
  }

  /** Leaves a generation in the store's lock. */
  private static void writeSinceVersion10(Tool tool) {
    Tool.Result repaired = tool.run("repair", "--stopped", "--apply", "--yes");
    assertThat(repaired.code()).as(repaired.toString()).isEqualTo(ExitCode.FINE);
  }

  static AppendBatchInput events(String stream, int first, int last) {
    return AppendBatchInput.of(
        stream,
        IntStream.rangeClosed(first, last)
            .mapToObj(n ->
                NewEvent.of("Counted", Map.of("n", n))
                    .withId(stream + "/" + n)
                    .withMetadata(EventMetadata.empty().withUserId("Zoë")))
            .toList());
  }

  /** Handles the events of orders, and parks the second one. */
  static DurableSubscription subscribe(Application node, List<Long> handled) throws Exception {
    return get(
        DurableSubscription.named("mail")
            .onFailure(FailurePolicy.parkEvent())
            .filter(FeedFilter.all().entityType("Order"))
            .start(
                node.store(),
                item ->
                    item.event().version() == 2
                        ? failedFuture(new IllegalStateException("no address"))
                        : completedFuture(handled.add(item.event().version())))
            .started());
  }

  static EventStore summing(Application node) {
    return EventStore.builder(node.system())
        .serializer(JsonEventSerializer.lossless().register(Sum.class).build())
        .start();
  }

  @SuppressWarnings("unchecked")
  static DurableStateUpdateStore<String> states(Application node) {
    return DurableStateStoreRegistry.get(node.system())
        .getDurableStateStoreFor(DurableStateUpdateStore.class, "holdfast.durable-state-store");
  }

  /** It consists of zeros. */
  static MasterKey masterKey(Path folder) throws IOException {
    return MasterKey.ofFile(
        Files.write(folder.resolve("key"), Base64.getEncoder().encode(new byte[32])));
  }

  /** A store in which each payload has a subject of its own. */
  static EventStore encrypting(Application node, Path folder) throws IOException {
    return EventStore.builder(node.system())
        .encryption(
            masterKey(folder),
            (type, payload) -> Optional.of("person-" + payload.toString().replaceAll("[^0-9]", "")))
        .start();
  }
}
