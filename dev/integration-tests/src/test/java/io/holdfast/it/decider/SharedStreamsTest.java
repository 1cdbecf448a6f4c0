// SPDX-License-Identifier: Apache-2.0
package io.holdfast.it.decider;

import static io.holdfast.it.fixtures.Stages.get;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.holdfast.eventstore.AppendBatchInput;
import io.holdfast.eventstore.ConcurrencyException;
import io.holdfast.eventstore.EventStore;
import io.holdfast.eventstore.ExpectedVersion;
import io.holdfast.eventstore.NewEvent;
import io.holdfast.eventstore.StreamDomainEvent;
import io.holdfast.eventstore.UnavailableException;
import io.holdfast.eventstore.decider.CommandService;
import io.holdfast.eventstore.decider.Decided;
import io.holdfast.internal.async.Stages;
import io.holdfast.it.decider.CourseSubscriptionsTest.CourseDefined;
import io.holdfast.it.decider.CourseSubscriptionsTest.CourseEvent;
import io.holdfast.it.decider.CourseSubscriptionsTest.Enrolment;
import io.holdfast.it.decider.CourseSubscriptionsTest.StudentSubscribedToCourse;
import io.holdfast.it.decider.CourseSubscriptionsTest.SubscribeStudent;
import io.holdfast.it.decider.CourseSubscriptionsTest.Subscription;
import io.holdfast.it.fixtures.Keyspaces;
import io.holdfast.it.fixtures.Seeds;
import io.holdfast.it.fixtures.TestCluster;
import io.holdfast.it.fixtures.TestProxies;
import io.holdfast.serialization.JsonEventSerializer;
import io.holdfast.testkit.CassandraExtension;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * Students of several schools compete for seats from three nodes, while the schools' streams move.
 */
@Tag("slow")
class SharedStreamsTest {
  @RegisterExtension static final CassandraExtension CASSANDRA = CassandraExtension.shared();
  @RegisterExtension static final Keyspaces KEYSPACES = new Keyspaces();

  /** The streams remember little, so that many conditions need a search in storage. */
  private static final String FORGETFUL =
      """
      holdfast.cassandra.partition-size = 32
      holdfast.event-store {
        deduplication-window = 5
        max-indexed-tags = 12
        append-timeout = 90 s
        read-timeout = 5 s
      }
      pekko.cluster.sharding.rebalance-interval = 1 s
      """;

  /**
   * The schools and their sizes.
   *
   * @param students in each school
   * @param courses in each school
   * @param tries the number of courses that a student tries to get into
   * @param capacity the seats of a course
   * @param atOnce the number of students in each school who try at the same time
   */
  private record Size(
      int schools, int students, int courses, int tries, int capacity, int atOnce) {}

  /** The subscriptions that were acknowledged, by school. */
  private final Map<String, Queue<CourseEvent>> subscribed = new HashMap<>();

  private final Queue<ConcurrencyException> conflicts = new ConcurrentLinkedQueue<>();
  private final AtomicInteger refused = new AtomicInteger();
  private final AtomicInteger decided = new AtomicInteger();

  /** The store, which also notes the conflicts that its callers get. */
  private EventStore noting(EventStore store) {
    return TestProxies.of(
        store,
        (proxy, method, arguments) -> {
          Object result = method.invoke(store, arguments);
          if (method.getName().equals("appendBatch")) {
            ((CompletionStage<?>) result)
                .whenComplete((appended, failure) -> {
                  if (failure instanceof ConcurrencyException conflict) {
                    conflicts.add(conflict);
                  }
                });
          }
          return result;
        });
  }

  /** One student tries courses, one after the other. */
  private CompletableFuture<Void> subscribe(
      CommandService<SubscribeStudent, Enrolment, CourseEvent> service,
      String school,
      String student,
      List<String> courses) {
    CompletableFuture<Void> done = CompletableFuture.completedFuture(null);
    for (String course : courses) {
      done =
          done.thenCompose(before -> handle(service, school, new SubscribeStudent(student, course)))
              .handle((subscription, failure) -> {
                decided.incrementAndGet();
                if (failure == null) {
                  requireNonNull(subscribed.get(school))
                      .add(subscription.events().get(0).payload());
                } else if (Stages.unwrap(failure) instanceof IllegalStateException) {
                  refused.incrementAndGet();
                } else {
                  throw new CompletionException(Stages.unwrap(failure));
                }
                return null;
              });
    }
    return done;
  }

  /** A question to a stream that moves may be lost. */
  private static CompletionStage<Decided<Enrolment, CourseEvent>> handle(
      CommandService<SubscribeStudent, Enrolment, CourseEvent> service,
      String school,
      SubscribeStudent command) {
    return service
        .handle(school, command)
        .exceptionallyCompose(failure ->
            Stages.unwrap(failure) instanceof UnavailableException
                ? handle(service, school, command)
                : CompletableFuture.failedFuture(failure));
  }

  private static List<String> courses(Size size) {
    return IntStream.range(0, size.courses()).mapToObj(i -> "c" + i).toList();
  }

  @Test
  void noCourseIsOverbookedAndNoConflictIsNeedless() {
    compete(new Size(6, 12, 8, 8, 5, 12), FORGETFUL);
  }

  @Test
  @Tag("exhaustive")
  void neitherIsOneAmongMoreStudents() {
    compete(new Size(6, 24, 8, 8, 10, 24), FORGETFUL);
  }

  @Test
  @Tag("exhaustive")
  void neitherIsOneInALargeSchool() {
    compete(new Size(1, 2_000, 100, 2, 30, 100), "holdfast.event-store.append-timeout = 90 s");
  }

  private void compete(Size size, String settings) {
    Random random = new Random(Seeds.next());
    try (TestCluster cluster =
        TestCluster.start(
            CASSANDRA,
            KEYSPACES.empty(),
            3,
            settings,
            builder ->
                builder.serializer(
                    JsonEventSerializer.lossless().register(CourseEvent.class).build()))) {
      List<CompletableFuture<Void>> students = new ArrayList<>();
      for (int i = 0; i < size.schools(); i++) {
        String school = "School|" + i;
        subscribed.put(school, new ConcurrentLinkedQueue<>());
        List<NewEvent<?>> defined = new ArrayList<>();
        for (String course : courses(size)) {
          CourseDefined event = new CourseDefined(course, size.capacity());
          defined.add(NewEvent.of(event).withTags(event.tags()));
        }
        get(cluster.store(0).appendBatch(AppendBatchInput.of(school, defined)));
        List<CommandService<SubscribeStudent, Enrolment, CourseEvent>> services = new ArrayList<>();
        for (int node = 0; node < 2; node++) {
          services.add(
              CommandService.of(noting(cluster.store(node)), new Subscription())
                  .withMaxAttempts(1_000));
        }
        for (int student = 0; student < size.students(); student++) {
          List<String> courses = new ArrayList<>(courses(size));
          Collections.shuffle(courses, random);
          String name = "s" + student;
          CommandService<SubscribeStudent, Enrolment, CourseEvent> service =
              services.get(student % 2);
          CompletableFuture<Void> before =
              student < size.atOnce()
                  ? CompletableFuture.completedFuture(null)
                  : students.get(students.size() - size.atOnce());
          students.add(
              before.thenCompose(
                  done -> subscribe(service, school, name, courses.subList(0, size.tries()))));
        }
      }
      await().until(() -> decided.get() > size.schools() * size.students());
      cluster.leave(cluster.node(2));
      cluster.addNode();
      students.forEach(student -> get(student));

      Map<String, List<StreamDomainEvent<?>>> stored = new HashMap<>();
      for (String school : subscribed.keySet()) {
        // The store has a short time limit, and the machine may be busy.
        stored.put(
            school,
            await()
                .ignoreExceptions()
                .until(() -> get(cluster.store(1).readStream(school)).events(), events -> true));
        assertRules(stored.get(school), subscribed.get(school), size.capacity());
      }
      assertThat(refused).hasPositiveValue();
      assertThat(conflicts).isNotEmpty().allSatisfy(conflict -> assertNeeded(conflict, stored));
    }
  }

  private static void assertRules(
      List<StreamDomainEvent<?>> stored, Collection<CourseEvent> acknowledged, int capacity) {
    Map<String, Set<String>> ofCourses = new HashMap<>();
    Map<String, Set<String>> ofStudents = new HashMap<>();
    List<CourseEvent> subscriptions = new ArrayList<>();
    for (StreamDomainEvent<?> event : stored) {
      if (event.payload() instanceof StudentSubscribedToCourse subscription) {
        subscriptions.add(subscription);
        String student = subscription.studentId();
        String course = subscription.courseId();
        assertThat(ofCourses.computeIfAbsent(course, id -> new HashSet<>()).add(student)).isTrue();
        ofStudents.computeIfAbsent(student, id -> new HashSet<>()).add(course);
      }
    }
    assertThat(subscriptions).containsExactlyInAnyOrderElementsOf(acknowledged);
    assertThat(ofCourses.values())
        .allSatisfy(students -> assertThat(students).hasSizeLessThanOrEqualTo(capacity));
    assertThat(ofStudents.values())
        .allSatisfy(courses -> assertThat(courses).hasSizeLessThanOrEqualTo(5));
  }

  /** An event that matches was stored after the version that the writer knew. */
  private static void assertNeeded(
      ConcurrencyException conflict, Map<String, List<StreamDomainEvent<?>>> stored) {
    ExpectedVersion.NoneMatching condition = (ExpectedVersion.NoneMatching) conflict.expected();
    assertThat(stored.get(conflict.streamId()))
        .anyMatch(event ->
            event.version() > condition.afterVersion()
                && event.version() <= conflict.actualVersion()
                && condition.query().matches(event.type(), event.tags()));
  }
}
