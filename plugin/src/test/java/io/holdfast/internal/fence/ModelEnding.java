// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.fence;

import java.util.concurrent.CompletionStage;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Ends and seals an actor system's first writer, by the code that production runs. Nobody settles
 * the writer's doubts: the other writers stand for the claims that would do so.
 */
final class ModelEnding {
  private enum Step {
    RUNNING,
    ENDING_LOG,
    SEALING,
    OVER
  }

  private final Writer<String> writer;
  private final ModelStorage.View view;
  private final Fault fault;
  private Step step;
  private boolean isSealed;

  ModelEnding(Writer<String> writer, ModelStorage.View view, boolean isAllowed, Fault fault) {
    this.writer = writer;
    this.view = view;
    this.fault = fault;
    this.step = isAllowed ? Step.RUNNING : Step.OVER;
  }

  boolean mayBegin() {
    return step == Step.RUNNING;
  }

  /** Whether the writer admits no more operations. */
  boolean isSealed() {
    return isSealed;
  }

  void begin() {
    step = Step.ENDING_LOG;
    // A writer that has never owned a stream stores no seal, which would hide its doubts from the
    // search.
    writer
        .cache()
        .release(
            writer.cache().acquire("other").foundOwned(Tenure.byClaim(1), StreamContent.EMPTY));
    writer.end().thenCompose(ended -> seal()).whenComplete((stored, failure) -> step = Step.OVER);
  }

  private CompletionStage<Void> seal() {
    step = Step.SEALING;
    isSealed = true;
    return switch (fault) {
      case SEALED_WRITER_GOES_ON ->
          writer.cache().awaitDoubts().thenCompose(ids -> store(ids.stream()));
      case SEALED_DURING_OPERATION ->
          store(writer.doubts().stream().map(StreamInDoubt::persistenceId))
              .thenCombine(writer.seal(), (early, late) -> null);
      default -> writer.seal();
    };
  }

  private CompletionStage<Void> store(Stream<String> doubts) {
    return view.insertSeal(
        writer.id(),
        writer.log().seal(doubts.map(String::hashCode).collect(Collectors.toSet())).orElseThrow());
  }

  /** The seal depends on the writer's memory, also after its actor has gone. */
  void describe(StringBuilder state) {
    if (step != Step.OVER) {
      CachedStream stream = writer.cache().find(World.STREAM);
      state.append(step).append(stream != null && stream.isInDoubt());
    }
  }
}
