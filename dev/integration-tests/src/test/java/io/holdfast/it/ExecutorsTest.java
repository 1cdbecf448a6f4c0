// SPDX-License-Identifier: Apache-2.0
package io.holdfast.it;

import static io.holdfast.it.LibraryCalls.LIBRARIES;
import static io.holdfast.it.LibraryCalls.callsOf;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.AccessTarget.CodeUnitAccessTarget;
import com.tngtech.archunit.core.domain.JavaCodeUnitAccess;
import io.holdfast.eventstore.EventStore;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * The published libraries name the executor of each task. The JDK's default has another class
 * loader than the application, and on two cores it starts a thread for each task.
 */
class ExecutorsTest {
  private static final Set<String> UNCHECKED =
      Set.of(
          "io.holdfast.console.internal.http",
          "io.holdfast.kafka",
          "io.holdfast.workflows",
          "io.holdfast.internal.workflows");
  private static final Pattern ASYNC =
      Pattern.compile(
          "((run|supply|complete|handle|whenComplete)|(then|exceptionally|runAfter)\\w*|\\w+Either)Async");
  private static final Pattern THREADS_OF_THE_JDK =
      Pattern.compile(
          ".*\\.(orTimeout|completeOnTimeout|delayedExecutor|defaultExecutor|commonPool)\\(.*"
              + "|scala\\.concurrent\\.ExecutionContext.*\\.global\\(.*|.*\\.FutureConverters.*");

  @Test
  void noTaskRunsOnTheDefaultExecutor() {
    assertThat(LIBRARIES.contain(EventStore.class)).isTrue();
    assertThat(
            calls(call ->
                (ASYNC.matcher(call.getName()).matches() && !hasExecutor(call))
                    || THREADS_OF_THE_JDK.matcher(call.getTarget().getFullName()).matches()))
        .as("calls without an executor; pass one, or use Stages or Clocks")
        .isEmpty();
  }

  /** Pekko converts Scala futures to stages whose plain callbacks run on the default executor. */
  @Test
  void stagesOfPekkoGoOnWithAnExecutor() {
    assertThat(
            calls(call ->
                isStageOfPekko(call.getTarget())
                    && callsOf(call.getOrigin())
                        .noneMatch(next -> hasExecutor(next) || next.getName().equals("isDone"))))
        .as("stages of Pekko in methods that name no executor; use Stages.on")
        .isEmpty();
  }

  /** Source providers of projections are only passed on, with their stages. */
  private static boolean isStageOfPekko(CodeUnitAccessTarget target) {
    return target.getOwner().getPackageName().startsWith("org.apache.pekko")
        && !target.getOwner().getSimpleName().equals("SourceProvider")
        && (target.getRawReturnType().isEquivalentTo(CompletionStage.class)
            || target.getName().equals("runWith"));
  }

  private static Stream<String> calls(Predicate<JavaCodeUnitAccess<?>> wanted) {
    return LibraryCalls.calls(
        wanted.and(call -> !UNCHECKED.contains(call.getOriginOwner().getPackageName())));
  }

  private static boolean hasExecutor(JavaCodeUnitAccess<?> call) {
    return call.getTarget().getRawParameterTypes().stream()
        .anyMatch(type -> type.isEquivalentTo(Executor.class));
  }
}
