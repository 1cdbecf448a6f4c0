// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.fence;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.internal.async.Clocks;
import io.holdfast.internal.errors.StorageException;
import io.holdfast.internal.errors.StorageException.Effect;
import io.holdfast.internal.memory.SizeBound;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Test;

/** The outcome of a change whose second step fails. */
class WriterChangeTest {
  private static final UUID WRITER = UUID.fromString("8f3c0000-e7a1-11f0-8000-0123456789ab");

  private final List<String> requests = new ArrayList<>();
  private boolean deletes;
  private boolean isNew;
  private boolean reads = true;

  /** A stream of ten events of the writer's, whose events cannot be deleted at first. */
  private CompletionStage<?> answer(String request) {
    requests.add(request);
    return switch (request) {
      case "readOwnership" ->
          reads
              ? completedFuture(
                  isNew
                      ? Optional.empty()
                      : Optional.of(new StreamOwnership(WRITER, 7, 10, 0, null)))
              : failedFuture(new StorageException("no answer", Effect.UNKNOWN));
      case "announce" -> failedFuture(new StorageException("no answer", Effect.UNKNOWN));
      case "readTail" -> completedFuture(Tail.NONE);
      case "readSizes" -> completedFuture(SizeBound.NONE);
      case "removeCopies" -> completedFuture(null);
      case "recordChange" -> completedFuture(RowUpdate.once(true));
      case "deleteEvents" ->
          deletes
              ? completedFuture(null)
              : failedFuture(new StorageException("too few replicas are alive", Effect.NONE));
      case "readRevocations" -> completedFuture(List.of());
      default -> throw new AssertionError(request);
    };
  }

  @SuppressWarnings("unchecked")
  private FenceStorage<String> storage() {
    return (FenceStorage<String>)
        Proxy.newProxyInstance(
            getClass().getClassLoader(),
            new Class<?>[] {FenceStorage.class},
            (proxy, method, arguments) ->
                switch (method.getName()) {
                  case "sizesOf" -> SizeBound.NONE;
                  case "admit" -> completedFuture(null);
                  case "admitStream" -> completedFuture(0L);
                  default -> answer(method.getName());
                });
  }

  private Writer<String> writer(int maxRememberedStreams) {
    return new Writer<>(
        WRITER,
        storage(),
        Clocks.system(),
        new WriterSettings(1, 1, 100, maxRememberedStreams),
        WriterListener.NONE);
  }

  private static void assertUnknown(CompletionStage<?> change) {
    assertThatThrownBy(() -> change.toCompletableFuture().join())
        .isInstanceOf(CompletionException.class)
        .cause()
        .isInstanceOfSatisfying(
            StorageException.class,
            failure -> assertThat(failure.effect()).isEqualTo(Effect.UNKNOWN));
  }

  @Test
  void hasTakenPlaceOnceItIsRecordedWhateverDeletesNothing() {
    assertUnknown(writer(1).change("s", 5, Optional.of("{}")));
    assertThat(requests)
        .containsExactly(
            "readOwnership",
            "readTail",
            "readSizes",
            "readOwnership",
            "removeCopies",
            "recordChange",
            "deleteEvents");
  }

  @Test
  void deletesAgainWhereItIsRepeated() {
    Writer<String> writer = writer(1);
    assertUnknown(writer.deleteTo("s", 5));
    assertUnknown(writer.deleteTo("s", 5));
    deletes = true;
    writer.deleteTo("s", 5).toCompletableFuture().join();
    writer.deleteTo("s", 5).toCompletableFuture().join();
    assertThat(requests)
        .filteredOn(request -> request.equals("recordChange") || request.equals("deleteEvents"))
        .containsExactly("recordChange", "deleteEvents", "deleteEvents", "deleteEvents");
  }

  /** What is deleted stays deleted, but another writer may have added events. */
  @Test
  void asksWhetherTheStreamIsStillOwnedOnlyIfThatMatters() {
    deletes = true;
    Writer<String> writer = writer(1);
    writer.deleteTo("s", 10).toCompletableFuture().join();
    requests.clear();
    writer.deleteTo("s", 10).toCompletableFuture().join();
    assertThat(requests).isEmpty();

    writer.deleteTo("s", 11).toCompletableFuture().join();
    assertThat(requests).containsExactly("readRevocations");
    writer.change("s", 10, Optional.empty()).toCompletableFuture().join();
    assertThat(requests).containsExactly("readRevocations", "readRevocations");
  }

  @Test
  void changesNothingIfTheStreamCannotBeRead() {
    isNew = true;
    Writer<String> writer = writer(1);
    writer.recover("s").toCompletableFuture().join();
    reads = false;
    assertThat(List.of(writer.deleteTo("s", 1), writer.change("s", 1, Optional.empty())))
        .allSatisfy(change ->
            assertThatThrownBy(() -> change.toCompletableFuture().join())
                .satisfies(failure -> assertThat(StorageException.hasNoEffect(failure)).isTrue()));
  }

  /** Otherwise, the actor's next write would be stored without the one that failed. */
  @Test
  void leavesAStreamInDoubtThatWasPerhapsCreated() {
    isNew = true;
    Writer<String> writer = writer(1);
    Batch<String> batch = new Batch<>("s", 1, 1, List.of("a"), Set.of(), Set.of());
    assertThatThrownBy(
            () -> writer.write("s", completedFuture(List.of(batch))).toCompletableFuture().join())
        .hasMessageContaining("no answer");
    assertThatThrownBy(() -> writer.deleteTo("s", 1).toCompletableFuture().join())
        .hasMessageContaining("has an unknown outcome");
  }

  /** The writer remembers no idle stream, but this one is not done. */
  @Test
  void isEndedByTheWriterItself() {
    Writer<String> writer = writer(0);
    assertUnknown(writer.deleteTo("s", 5));
    deletes = true;
    requests.clear();
    writer.maintain().toCompletableFuture().join();
    writer.maintain().toCompletableFuture().join();
    assertThat(requests).containsExactly("deleteEvents");
  }

  @Test
  void skipsSequenceNumbersOnlyWhereAllEventsAreDeleted() {
    deletes = true;
    Writer<String> writer = writer(1);
    assertThatThrownBy(() -> writer.skipTo("s", 20).toCompletableFuture().join())
        .hasMessageContaining("has events up to 10");
    assertThat(requests).doesNotContain("recordChange");

    writer.deleteTo("s", 10).toCompletableFuture().join();
    requests.clear();
    assertThat(writer.skipTo("s", 20).toCompletableFuture().join())
        .matches(new RecoveredStream(20, 20, null)::hasContentOf);
    assertThat(requests).containsExactly("recordChange");
  }
}
