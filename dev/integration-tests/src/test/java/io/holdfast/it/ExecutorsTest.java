// SPDX-License-Identifier: Apache-2.0
package io.holdfast.it;

import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.ArchConfiguration;
import com.tngtech.archunit.core.domain.AccessTarget.CodeUnitAccessTarget;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.domain.JavaCodeUnit;
import com.tngtech.archunit.core.domain.JavaCodeUnitAccess;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import io.holdfast.embedded.EmbeddedCassandra;
import io.holdfast.eventstore.EventStore;
import io.holdfast.jdbc.JdbcReadModel;
import io.holdfast.spring.EventSubscription;
import io.holdfast.testkit.InMemoryEventStore;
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
  private static final Pattern ASYNC =
      Pattern.compile(
          "((run|supply|complete|handle|whenComplete)|(then|exceptionally|runAfter)\\w*|\\w+Either)Async");
  private static final Pattern THREADS_OF_THE_JDK =
      Pattern.compile(
          ".*\\.(orTimeout|completeOnTimeout|delayedExecutor|defaultExecutor|commonPool)\\(.*"
              + "|scala\\.concurrent\\.ExecutionContext.*\\.global\\(.*|.*\\.FutureConverters.*");

  private static final JavaClasses LIBRARIES =
      ArchConfiguration.withThreadLocalScope(
          settings -> {
            settings.setResolveMissingDependenciesFromClassPath(false);
            return new ClassFileImporter()
                .withImportOption(ImportOption.Predefined.DO_NOT_INCLUDE_TESTS)
                .importUrls(
                    Stream.of(
                            EventStore.class,
                            InMemoryEventStore.class,
                            EmbeddedCassandra.class,
                            JdbcReadModel.class,
                            EventSubscription.class)
                        .map(type -> type.getProtectionDomain().getCodeSource().getLocation())
                        .toList());
          });

  @Test
  void noTaskRunsOnTheDefaultExecutor() {
    assertThat(LIBRARIES.contain(EventStore.class)).isTrue();
    assertThat(
            calls(
                call ->
                    (ASYNC.matcher(call.getName()).matches() && !hasExecutor(call))
                        || THREADS_OF_THE_JDK.matcher(call.getTarget().getFullName()).matches()))
        .as("calls without an executor; pass one, or use Stages or Clocks")
        .isEmpty();
  }

  /** Pekko converts Scala futures to stages whose plain callbacks run on the default executor. */
  @Test
  void stagesOfPekkoGoOnWithAnExecutor() {
    assertThat(
            calls(
                call ->
                    isStageOfPekko(call.getTarget())
                        && callsOf(call.getOrigin())
                            .noneMatch(
                                next -> hasExecutor(next) || next.getName().equals("isDone"))))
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

  private static boolean hasExecutor(JavaCodeUnitAccess<?> call) {
    return call.getTarget().getRawParameterTypes().stream()
        .anyMatch(type -> type.isEquivalentTo(Executor.class));
  }

  private static Stream<String> calls(Predicate<JavaCodeUnitAccess<?>> wanted) {
    return LIBRARIES.stream()
        .flatMap(type -> type.getCodeUnits().stream())
        .flatMap(ExecutorsTest::callsOf)
        .filter(wanted)
        .map(call -> call.getName() + " " + call.getSourceCodeLocation());
  }

  private static Stream<JavaCodeUnitAccess<?>> callsOf(JavaCodeUnit method) {
    return Stream.concat(
        method.getMethodCallsFromSelf().stream(), method.getMethodReferencesFromSelf().stream());
  }
}
