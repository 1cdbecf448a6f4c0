// SPDX-License-Identifier: Apache-2.0
package io.holdfast.it;

import com.tngtech.archunit.ArchConfiguration;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.domain.JavaCodeUnit;
import com.tngtech.archunit.core.domain.JavaCodeUnitAccess;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import io.holdfast.console.HoldfastConsole;
import io.holdfast.embedded.EmbeddedCassandra;
import io.holdfast.eventstore.EventStore;
import io.holdfast.jdbc.JdbcReadModel;
import io.holdfast.kafka.KafkaPublisher;
import io.holdfast.kubernetes.KubernetesNode;
import io.holdfast.spring.EventSubscription;
import io.holdfast.testkit.InMemoryEventStore;
import io.holdfast.workflows.ProcessManager;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** The calls in the compiled classes of the published libraries. */
final class LibraryCalls {
  static final JavaClasses LIBRARIES =
      ArchConfiguration.withThreadLocalScope(settings -> {
        settings.setResolveMissingDependenciesFromClassPath(false);
        return new ClassFileImporter()
            .withImportOption(ImportOption.Predefined.DO_NOT_INCLUDE_TESTS)
            .importUrls(
                Stream.of(
                        EventStore.class,
                        InMemoryEventStore.class,
                        EmbeddedCassandra.class,
                        JdbcReadModel.class,
                        KafkaPublisher.class,
                        KubernetesNode.class,
                        HoldfastConsole.class,
                        ProcessManager.class,
                        EventSubscription.class)
                    .map(type -> type.getProtectionDomain().getCodeSource().getLocation())
                    .toList());
      });

  private LibraryCalls() {}

  static Stream<String> calls(Predicate<JavaCodeUnitAccess<?>> wanted) {
    return LIBRARIES.stream()
        .flatMap(type -> type.getCodeUnits().stream())
        .flatMap(LibraryCalls::callsOf)
        .filter(wanted)
        .map(call -> call.getName() + " " + call.getSourceCodeLocation());
  }

  static Stream<JavaCodeUnitAccess<?>> callsOf(JavaCodeUnit method) {
    return Stream.concat(
        method.getMethodCallsFromSelf().stream(), method.getMethodReferencesFromSelf().stream());
  }
}
