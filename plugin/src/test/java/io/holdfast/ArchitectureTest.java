// SPDX-License-Identifier: Apache-2.0
package io.holdfast;

import static com.tngtech.archunit.base.DescribedPredicate.not;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAnyPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideOutsideOfPackage;
import static com.tngtech.archunit.core.domain.properties.HasName.Predicates.name;
import static com.tngtech.archunit.core.domain.properties.HasName.Predicates.nameStartingWith;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.Architectures.layeredArchitecture;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;
import static java.util.stream.Collectors.toSet;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.base.HasDescription;
import com.tngtech.archunit.core.domain.JavaCall;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.domain.JavaCodeUnit;
import com.tngtech.archunit.core.domain.JavaField;
import com.tngtech.archunit.core.domain.JavaModifier;
import com.tngtech.archunit.core.domain.JavaType;
import com.tngtech.archunit.core.domain.properties.HasModifiers;
import com.tngtech.archunit.core.importer.ImportOption.DoNotIncludeTests;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.lang.ArchCondition;
import com.tngtech.archunit.lang.ArchRule;
import com.tngtech.archunit.lang.ConditionEvents;
import com.tngtech.archunit.lang.SimpleConditionEvent;
import com.tngtech.archunit.library.cycle_detection.CycleDetector;
import com.tngtech.archunit.library.cycle_detection.Edge;
import io.holdfast.eventstore.EventStore;
import io.holdfast.feed.FeedOffset;
import io.holdfast.internal.eventstore.StoreBuilder;
import io.holdfast.internal.feed.offset.FeedPosition;
import io.holdfast.metrics.HoldfastMetrics;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/** Which packages of the plugin may depend on which others. */
@AnalyzeClasses(packages = "io.holdfast", importOptions = DoNotIncludeTests.class)
class ArchitectureTest {
  private static final String INTERNAL = "io.holdfast.internal..";
  private static final String ANNOTATIONS = "com.google.errorprone.annotations..";

  /** Every other package may use these. */
  private static final String SHARED = "io.holdfast.internal.[async|errors|memory|criteria]";

  /** A user may rely on all that is public outside of {@code internal}, and needs nothing else. */
  @ArchTest
  static final ArchRule PUBLIC_SIGNATURES_NAME_ONLY_PUBLIC_PACKAGES =
      classes()
          .that(resideOutsideOfPackage(INTERNAL))
          .and()
          .arePublic()
          .should(nameNothingInternal());

  private static ArchCondition<JavaClass> nameNothingInternal() {
    return new ArchCondition<>("name nothing internal in their signatures") {
      @Override
      public void check(JavaClass type, ConditionEvents events) {
        Stream<JavaType> supertypes =
            Stream.concat(type.getSuperclass().stream(), type.getInterfaces().stream());
        report(type, type, supertypes, events);
        for (JavaField field : type.getFields()) {
          report(type, field, Stream.of(field.getType()), events);
        }
        for (JavaCodeUnit method : type.getCodeUnits()) {
          Stream<JavaType> named =
              Stream.concat(Stream.of(method.getReturnType()), method.getParameterTypes().stream());
          report(type, method, named, events);
        }
      }

      private <T extends HasModifiers & HasDescription> void report(
          JavaClass type, T member, Stream<JavaType> named, ConditionEvents events) {
        Set<JavaModifier> modifiers = member.getModifiers();
        if (modifiers.contains(JavaModifier.PUBLIC) || modifiers.contains(JavaModifier.PROTECTED)) {
          named
              .flatMap(one -> one.getAllInvolvedRawTypes().stream())
              .filter(resideInAPackage(INTERNAL))
              .forEach(internal ->
                  events.add(
                      SimpleConditionEvent.violated(
                          type, member.getDescription() + " names " + internal.getName())));
        }
      }
    };
  }

  /** A layer has public packages, internal ones, or both. */
  @ArchTest
  static final ArchRule LAYERS =
      layeredArchitecture()
          .consideringOnlyDependenciesInLayers()
          .layer("eventstore")
          .definedBy(
              "io.holdfast.eventstore..",
              "io.holdfast.internal.eventstore..",
              "io.holdfast.internal.entity..",
              "io.holdfast.internal.attempt..",
              "io.holdfast.internal.failover..",
              "io.holdfast.internal.subscription..")
          .layer("query")
          .definedBy("io.holdfast.query..", "io.holdfast.internal.query..")
          .layer("feed")
          .definedBy(
              "io.holdfast.feed..",
              "io.holdfast.internal.feed..",
              "io.holdfast.internal.subscriptionstore..")
          .layer("journal")
          .definedBy("io.holdfast.journal..", "io.holdfast.internal.journal..")
          .layer("cassandra")
          .definedBy("io.holdfast.cassandra..", "io.holdfast.internal.cassandra..")
          .layer("fence")
          .definedBy("io.holdfast.internal.fence..")
          .layer("writerlog")
          .definedBy("io.holdfast.internal.writerlog..")
          .layer("notifications")
          .definedBy("io.holdfast.internal.notifications..", "io.holdfast.internal.hints..")
          .layer("serialization")
          .definedBy("io.holdfast.serialization..", "io.holdfast.internal.serialization..")
          .layer("metrics")
          .definedBy("io.holdfast.metrics..", "io.holdfast.internal.metrics..")
          .layer("settings")
          .definedBy("io.holdfast.internal.settings..")
          .whereLayer("eventstore")
          .mayNotBeAccessedByAnyLayer()
          .whereLayer("query")
          .mayOnlyBeAccessedByLayers("eventstore")
          .whereLayer("feed")
          .mayOnlyBeAccessedByLayers("eventstore", "query", "journal")
          .whereLayer("journal")
          .mayOnlyBeAccessedByLayers("eventstore")
          .whereLayer("cassandra")
          .mayOnlyBeAccessedByLayers("journal", "query", "feed")
          .whereLayer("fence")
          .mayOnlyBeAccessedByLayers("journal", "query", "feed", "cassandra")
          .whereLayer("writerlog")
          .mayOnlyBeAccessedByLayers("journal", "feed", "notifications", "cassandra", "fence")
          .whereLayer("notifications")
          .mayOnlyBeAccessedByLayers("journal", "feed")
          .whereLayer("serialization")
          .mayOnlyBeAccessedByLayers("eventstore", "journal", "query", "notifications", "cassandra")
          .whereLayer("settings")
          .mayOnlyBeAccessedByLayers("eventstore", "journal", "query", "feed", "cassandra")
          .whereLayer("metrics")
          .mayOnlyBeAccessedByLayers("eventstore", "journal", "query", "feed", "cassandra")
          // The one class that joins the event store to its tables, as the test kit's joins it to
          // memory.
          .ignoreDependency(
              nameStartingWith("io.holdfast.internal.entity.ShardedStreams"),
              resideInAnyPackage("io.holdfast.internal.cassandra..", "io.holdfast.internal.fence"));

  @ArchTest
  static final ArchRule FENCE_KNOWS_ONLY_THE_COMMIT_LOG =
      classes()
          .that()
          .resideInAPackage("io.holdfast.internal.fence..")
          .should()
          .onlyDependOnClassesThat()
          .resideInAnyPackage(
              "io.holdfast.internal.fence..",
              "io.holdfast.internal.writerlog..",
              SHARED,
              "java..",
              "org.jspecify..",
              ANNOTATIONS);

  @ArchTest
  static final ArchRule COMMIT_LOG_KNOWS_NOBODY =
      classes()
          .that()
          .resideInAPackage("io.holdfast.internal.writerlog..")
          .should()
          .onlyDependOnClassesThat()
          .resideInAnyPackage(
              "io.holdfast.internal.writerlog..", SHARED, "java..", "org.jspecify..", ANNOTATIONS);

  @ArchTest
  static final ArchRule LOCK_KNOWS_NOBODY =
      classes()
          .that()
          .resideInAPackage("io.holdfast.internal.lock")
          .should()
          .onlyDependOnClassesThat()
          .resideInAnyPackage(
              "io.holdfast.internal.lock", SHARED, "java..", "org.jspecify..", ANNOTATIONS);

  @ArchTest
  static final ArchRule NO_CLASS_LIES_LOOSE =
      noClasses()
          .that()
          .doNotHaveSimpleName("package-info")
          .should()
          .resideInAPackage("io.holdfast.internal");

  @ArchTest
  static final ArchRule SHARED_CLASSES_KNOW_NOBODY =
      classes()
          .that()
          .resideInAPackage(SHARED)
          .should()
          .onlyDependOnClassesThat()
          .resideInAnyPackage(SHARED, "java..", "org.jspecify..", ANNOTATIONS);

  @ArchTest
  static final ArchRule ONLY_CASSANDRA_KNOWS_THE_DRIVER =
      noClasses()
          .that()
          .resideOutsideOfPackages("io.holdfast.cassandra..", "io.holdfast.internal.cassandra..")
          .should()
          .dependOnClassesThat()
          .resideInAPackage("com.datastax..");

  @ArchTest
  static final ArchRule ONE_PACKAGE_KNOWS_PEKKOS_PRIVATE_API =
      noClasses()
          .that()
          .resideOutsideOfPackage("io.holdfast.internal.pekko")
          .should()
          .dependOnClassesThat()
          .haveNameMatching(
              "org\\.apache\\.pekko\\.(.*\\.(internal|impl)\\..*|persistence\\.(JournalProtocol|SnapshotProtocol|NonPersistentRepr|PersistentEnvelope).*)")
          .orShould()
          .callMethodWhere(
              JavaCall.Predicates.target(name("journalFor").or(name("snapshotStoreFor"))));

  @ArchTest
  static final ArchRule METRICS_KNOW_NOBODY =
      classes()
          .that()
          .resideInAnyPackage("io.holdfast.metrics..", "io.holdfast.internal.metrics..")
          .should()
          .onlyDependOnClassesThat()
          .resideInAnyPackage(
              "io.holdfast.metrics..",
              "io.holdfast.internal.metrics..",
              "java..",
              "scala..",
              "org.apache.pekko.actor..",
              "org.apache.pekko.cluster",
              "org.jspecify..",
              ANNOTATIONS,
              "org.slf4j..",
              "io.micrometer..");

  /** Micrometer is optional: only who calls the one public class may need it. */
  @ArchTest
  static final ArchRule ONLY_TWO_CLASSES_KNOW_MICROMETER =
      noClasses()
          .that(not(name(HoldfastMetrics.class.getName())))
          .and(not(name("io.holdfast.internal.metrics.MicrometerRecorder")))
          .should()
          .dependOnClassesThat(
              resideInAPackage("io.micrometer..")
                  .or(name(HoldfastMetrics.class.getName()))
                  .or(name("io.holdfast.internal.metrics.MicrometerRecorder")));

  /** OpenTelemetry is optional: only who makes a tracing store may need it. */
  @ArchTest
  static final ArchRule ONLY_TRACING_KNOWS_OPENTELEMETRY =
      noClasses()
          .that()
          .resideOutsideOfPackage("io.holdfast.eventstore.tracing")
          .should()
          .dependOnClassesThat()
          .resideInAnyPackage("io.opentelemetry..", "io.holdfast.eventstore.tracing");

  /** Jackson 3 is optional. */
  @ArchTest
  static final ArchRule ONLY_ITS_SERIALIZER_KNOWS_JACKSON_3 =
      noClasses()
          .that(not(nameStartingWith("io.holdfast.serialization.Jackson3EventSerializer")))
          .and()
          .resideOutsideOfPackage("io.holdfast.internal.serialization.jackson3")
          .should()
          .dependOnClassesThat()
          .resideInAPackage("tools.jackson..");

  /** Pekko Projection is optional, too. */
  @ArchTest
  static final ArchRule ONLY_ONE_PACKAGE_KNOWS_PEKKO_PROJECTION =
      noClasses()
          .that()
          .resideOutsideOfPackage("io.holdfast.eventstore.projection")
          .should()
          .dependOnClassesThat()
          .resideInAnyPackage("org.apache.pekko.projection..", "io.holdfast.eventstore.projection");

  @ArchTest
  static final ArchRule NOBODY_USES_THE_GLOBAL_OPENTELEMETRY =
      noClasses()
          .should()
          .dependOnClassesThat()
          .haveFullyQualifiedName("io.opentelemetry.api.GlobalOpenTelemetry");

  /**
   * A public package has both the values that its internal packages use and the entry points that
   * call them, and its classes cannot move. Only these dependencies may close a cycle of packages;
   * never add one.
   */
  @ArchTest
  static final ArchRule NO_CYCLES =
      slices()
          .matching("io.holdfast.(**)")
          .should()
          .beFreeOfCycles()
          .ignoreDependency(
              api("eventstore"),
              internal(
                  "eventstore",
                  "eventstore.codec",
                  "eventstore.reading",
                  "eventstore.wrappers",
                  "eventstore.writing",
                  "entity"))
          .ignoreDependency(api("eventstore.decider"), internal("eventstore.wrappers"))
          .ignoreDependency(api("eventstore.protocol"), internal("entity", "attempt"))
          .ignoreDependency(
              api("eventstore.subscription"),
              internal(
                  "subscription",
                  "subscription.control",
                  "subscription.handler",
                  "subscription.names",
                  "subscription.node",
                  "subscription.operations"))
          .ignoreDependency(api("journal"), internal("journal", "journal.states"))
          .ignoreDependency(api("query"), internal("query"))
          .ignoreDependency(api("feed"), internal("feed.offset"))
          .ignoreDependency(api("cassandra"), internal("cassandra"))
          .ignoreDependency(
              api("serialization"),
              internal("serialization", "serialization.json", "serialization.jackson3"));

  private static DescribedPredicate<JavaClass> api(String name) {
    return resideInAPackage("io.holdfast." + name);
  }

  private static DescribedPredicate<JavaClass> internal(String... packages) {
    return resideInAnyPackage(
        Stream.of(packages).map(name -> "io.holdfast.internal." + name).toArray(String[]::new));
  }

  /**
   * Even within those cycles, the dependencies between classes of different packages form none.
   * Dependencies within a package do not count. The exempt ones are those of released methods that
   * must make or recognize an implementation of their own type.
   */
  @ArchTest
  static void noClassesFormACycleAcrossPackages(JavaClasses classes) {
    Set<List<String>> exempt =
        Set.of(
            List.of(EventStore.class.getName(), StoreBuilder.class.getName()),
            List.of(FeedOffset.class.getName(), FeedPosition.class.getName()));
    List<Edge<String>> edges =
        classes.stream()
            .flatMap(type -> type.getDirectDependenciesFromSelf().stream())
            .filter(use -> classes.contain(use.getTargetClass().getName()))
            .filter(use ->
                !use.getOriginClass()
                    .getPackageName()
                    .equals(use.getTargetClass().getPackageName()))
            .map(use -> List.of(fileOf(use.getOriginClass()), fileOf(use.getTargetClass())))
            .filter(files -> !exempt.contains(files))
            .distinct()
            .map(files -> Edge.create(files.get(0), files.get(1)))
            .toList();
    Set<String> files = classes.stream().map(ArchitectureTest::fileOf).collect(toSet());
    assertThat(
            CycleDetector.detectCycles(files, edges).stream()
                .map(cycle -> cycle.getEdges().stream().map(Edge::getOrigin).toList()))
        .isEmpty();
  }

  private static String fileOf(JavaClass type) {
    return type.getEnclosingClass().map(ArchitectureTest::fileOf).orElse(type.getName());
  }

  @ArchTest
  static final ArchRule NO_STAGE_FROM_SCALA_CONVERTERS =
      noClasses()
          .should()
          .dependOnClassesThat()
          .haveFullyQualifiedName("scala.jdk.javaapi.FutureConverters");
}
