// SPDX-License-Identifier: Apache-2.0
package io.holdfast.it.erasure;

import static io.holdfast.it.fixtures.Stages.get;
import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.typesafe.config.ConfigFactory;
import io.holdfast.eventstore.SingleNode;
import io.holdfast.eventstore.subscription.DurableSubscription;
import io.holdfast.internal.reserved.ReservedSubjects;
import io.holdfast.it.fixtures.CqlGate;
import io.holdfast.it.fixtures.Keyspaces;
import io.holdfast.it.fixtures.TestConfig;
import io.holdfast.serialization.MasterKey;
import io.holdfast.test.Patience;
import io.holdfast.testkit.CassandraExtension;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** The requests of erasures: how many there are, and that a shutdown waits for all. */
@Tag("store")
class BulkErasureTest {
  @RegisterExtension static final CassandraExtension CASSANDRA = CassandraExtension.shared();
  @RegisterExtension static final Keyspaces KEYSPACES = new Keyspaces();

  private final CqlGate gate = CqlGate.start(CASSANDRA.contactPoint());
  private final Queue<CqlGate.Request> requests = new ConcurrentLinkedQueue<>();
  private SingleNode node;

  @BeforeEach
  void start(@TempDir Path folder) throws IOException {
    Path key = Files.write(folder.resolve("key"), Base64.getEncoder().encode(new byte[32]));
    node =
        SingleNode.builder("127.0.0.1:" + gate.address().getPort(), KEYSPACES.empty())
            .settings(TestConfig.PATIENT)
            .settings(ConfigFactory.parseString(gate.settings() + TestConfig.ORDERLY_END))
            .store(
                store -> store.encryption(MasterKey.ofFile(key), (type, any) -> Optional.empty()))
            .start();
    gate.watch(requests::add);
  }

  @AfterEach
  void stop() throws IOException {
    gate.releaseAnswers();
    node.close();
    gate.close();
  }

  private CompletionStage<Boolean> erase(String subject) {
    return node.store().subjects().erase(subject);
  }

  private static boolean isConditional(CqlGate.Request request) {
    return request.cql().matches(".*\\.subject_keys .* IF .*");
  }

  private static boolean writesEntry(CqlGate.Request request) {
    return isConditional(request)
        && request.keys().get(0).matches(ReservedSubjects.ERASURE_PREFIX + "\\d+");
  }

  /** {@code ErasureLogTest} counts the round trips, and the writes of the row {@code last}. */
  @Test
  void takesOneConditionalWriteForTheKeyAndOneForTheLog() {
    List<String> subjects = IntStream.range(0, 40).mapToObj(i -> "person-" + i).toList();
    subjects.stream().map(this::erase).toList().forEach(call -> get(call));

    assertThat(
            requests.stream()
                .filter(BulkErasureTest::isConditional)
                .filter(request -> !request.mentions(ReservedSubjects.LAST_ERASURE))
                .count())
        .isEqualTo(2L * subjects.size());

    get(erase("person-7")); // It keeps its entry.
    Queue<String> told = new ConcurrentLinkedQueue<>();
    DurableSubscription subscription =
        DurableSubscription.named("names")
            .instances(1)
            .onErased(subject -> completedFuture(told.add(subject)))
            .start(node.store(), event -> completedFuture(null));
    get(subscription.awaitCaughtUp(Patience.LIMIT));
    assertThat(told).hasSameElementsAs(subjects);
    assertThat(requests).filteredOn(BulkErasureTest::writesEntry).hasSameSizeAs(subjects);
  }

  @Test
  @Tag("slow")
  void aShutdownWaitsUntilAnErasureIsLogged() throws IOException {
    gate.holdAnswers(BulkErasureTest::writesEntry);
    CompletionStage<Boolean> begun = erase("ann");
    await().until(() -> gate.heldAnswers() == 1);

    node.system().terminate();
    List<CompletionStage<Boolean>> later = new ArrayList<>();
    await("the node refuses further erasures")
        .until(() -> {
          later.add(erase("later-" + later.size()));
          return later.stream().anyMatch(call -> call.toCompletableFuture().isDone());
        });
    gate.releaseAnswers();

    assertThat(get(begun)).isFalse();
  }
}
