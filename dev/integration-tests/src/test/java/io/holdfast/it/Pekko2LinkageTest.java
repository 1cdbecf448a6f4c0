// SPDX-License-Identifier: Apache-2.0
package io.holdfast.it;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.journal.HoldfastJournal;
import io.holdfast.journal.HoldfastSnapshotStore;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import scala.concurrent.Future;

/**
 * The published libraries are compiled with Pekko 1, and must also link with Pekko 2. The compiler
 * already refuses the deprecated methods, most of which Pekko 2 has removed.
 */
class Pekko2LinkageTest {
  /** In these methods, Pekko 2 takes the types of {@code japi.function} instead. */
  private static final Pattern CHANGED_PARAMETER =
      Pattern.compile(
          ".*\\(.*pekko\\.japi\\.(pf\\.FI|Creator|Effect|Function|Predicate|Procedure).*"
              + "|org\\.apache\\.pekko\\.stream\\..*\\(.*java\\.util\\.function\\..*");

  @Test
  void noCallPassesAFunctionTypeThatPekko2HasReplaced() {
    assertThat(
            LibraryCalls.calls(
                call -> CHANGED_PARAMETER.matcher(call.getTarget().getFullName()).matches()))
        .as(
            "calls that link only with Pekko 1; use PortableCalls, MessageCases or Behaviors.receive")
        .isEmpty();
  }

  @ParameterizedTest
  @ValueSource(classes = {HoldfastJournal.class, HoldfastSnapshotStore.class})
  void aPluginHasEachMethodInTheFormsOfBothVersions(Class<?> plugin) {
    assertThat(methods(plugin, CompletionStage.class))
        .hasSize(4)
        .hasSameElementsAs(methods(plugin, Future.class));
  }

  private static List<String> methods(Class<?> plugin, Class<?> result) {
    return Stream.of(plugin.getMethods())
        .filter(method -> method.getName().startsWith("do") && method.getReturnType() == result)
        .map(method -> method.getName() + List.of(method.getParameterTypes()))
        .toList();
  }
}
