// SPDX-License-Identifier: Apache-2.0
package io.holdfast.it.decider;

import static io.holdfast.it.fixtures.Stages.failure;
import static io.holdfast.it.fixtures.Stages.get;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.eventstore.AppendEventInput;
import io.holdfast.eventstore.AppendOutcome;
import io.holdfast.eventstore.AppendResult;
import io.holdfast.eventstore.ConcurrencyException;
import io.holdfast.eventstore.EventQuery;
import io.holdfast.eventstore.EventStore;
import io.holdfast.eventstore.ExpectedVersion;
import io.holdfast.eventstore.NewEvent;
import io.holdfast.eventstore.ReadStreamOptions;
import io.holdfast.eventstore.StreamDomainEvent;
import io.holdfast.eventstore.decider.CommandService;
import io.holdfast.eventstore.decider.Decided;
import io.holdfast.eventstore.decider.DecisionModel;
import io.holdfast.eventstore.decider.ModelDecider;
import io.holdfast.eventstore.decider.StatePolicy;
import io.holdfast.it.fixtures.Guide;
import io.holdfast.serialization.JsonEventSerializer;
import io.holdfast.testkit.InMemoryEventStore;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Test;

/** Shared streams: the course example of dcb.events, and the vouchers of the manual. */
class CourseSubscriptionsTest {
  sealed interface CourseEvent {
    Set<String> tags();
  }

  record CourseDefined(String courseId, int capacity) implements CourseEvent {
    @Override
    public Set<String> tags() {
      return Set.of("course:" + courseId);
    }
  }

  record CourseCapacityChanged(String courseId, int newCapacity) implements CourseEvent {
    @Override
    public Set<String> tags() {
      return Set.of("course:" + courseId);
    }
  }

  record StudentSubscribedToCourse(String studentId, String courseId) implements CourseEvent {
    @Override
    public Set<String> tags() {
      return Set.of("student:" + studentId, "course:" + courseId);
    }
  }

  static class Models {
    private static final EventQuery SUBSCRIPTIONS = EventQuery.types("StudentSubscribedToCourse");

    static DecisionModel<Boolean> courseExists(String courseId) {
      return DecisionModel.of(
          EventQuery.types("CourseDefined").withTags("course:" + courseId),
          CourseDefined.class,
          false,
          (exists, event) -> true,
          StatePolicy.immutable());
    }

    static DecisionModel<Integer> courseCapacity(String courseId) {
      return DecisionModel.of(
          EventQuery.types("CourseDefined", "CourseCapacityChanged").withTags("course:" + courseId),
          CourseEvent.class,
          0,
          (capacity, event) ->
              event instanceof CourseDefined defined
                  ? defined.capacity()
                  : ((CourseCapacityChanged) event).newCapacity(),
          StatePolicy.immutable());
    }

    static DecisionModel<Integer> numberOfCourseSubscriptions(String courseId) {
      return count(SUBSCRIPTIONS.withTags("course:" + courseId));
    }

    static DecisionModel<Integer> numberOfStudentSubscriptions(String studentId) {
      return count(SUBSCRIPTIONS.withTags("student:" + studentId));
    }

    static DecisionModel<Integer> numberOfSubscriptions(String studentId, String courseId) {
      return count(SUBSCRIPTIONS.withTags("student:" + studentId, "course:" + courseId));
    }

    private static DecisionModel<Integer> count(EventQuery query) {
      return DecisionModel.of(
          query, CourseEvent.class, 0, (count, event) -> count + 1, StatePolicy.immutable());
    }
  }

  interface CourseDecider<C, S> extends ModelDecider<C, S, CourseEvent> {
    @Override
    default Set<String> tags(CourseEvent event) {
      return event.tags();
    }
  }

  record DefineCourse(String courseId, int capacity) {}

  static class CourseDefinition implements CourseDecider<DefineCourse, Boolean> {
    @Override
    public DecisionModel<Boolean> model(DefineCourse command) {
      return Models.courseExists(command.courseId());
    }

    @Override
    public List<CourseEvent> decide(DefineCourse command, Boolean exists) {
      if (exists) {
        throw new IllegalStateException("Course " + command.courseId() + " already exists");
      }
      return List.of(new CourseDefined(command.courseId(), command.capacity()));
    }
  }

  record ChangeCourseCapacity(String courseId, int newCapacity) {}

  record Course(boolean exists, int capacity) {}

  static class CapacityChange implements CourseDecider<ChangeCourseCapacity, Course> {
    @Override
    public DecisionModel<Course> model(ChangeCourseCapacity command) {
      return Models.courseExists(command.courseId())
          .and(Models.courseCapacity(command.courseId()), Course::new);
    }

    @Override
    public List<CourseEvent> decide(ChangeCourseCapacity command, Course course) {
      if (!course.exists()) {
        throw new IllegalStateException("Course " + command.courseId() + " does not exist");
      } else if (course.capacity() == command.newCapacity()) {
        throw new IllegalStateException("The capacity is " + course.capacity() + " already");
      }
      return List.of(new CourseCapacityChanged(command.courseId(), command.newCapacity()));
    }
  }

  record SubscribeStudent(String studentId, String courseId) {}

  record Seats(Course course, int taken) {}

  record Student(int courses, int timesInThisCourse) {}

  record Enrolment(Seats seats, Student student) {}

  static class Subscription implements CourseDecider<SubscribeStudent, Enrolment> {
    @Override
    public DecisionModel<Enrolment> model(SubscribeStudent command) {
      String student = command.studentId();
      String course = command.courseId();
      return Models.courseExists(course)
          .and(Models.courseCapacity(course), Course::new)
          .and(Models.numberOfCourseSubscriptions(course), Seats::new)
          .and(
              Models.numberOfStudentSubscriptions(student)
                  .and(Models.numberOfSubscriptions(student, course), Student::new),
              Enrolment::new);
    }

    @Override
    public List<CourseEvent> decide(SubscribeStudent command, Enrolment enrolment) {
      Seats seats = enrolment.seats();
      if (!seats.course().exists()) {
        throw new IllegalStateException("Course " + command.courseId() + " does not exist");
      } else if (seats.taken() >= seats.course().capacity()) {
        throw new IllegalStateException("Course " + command.courseId() + " is fully booked");
      } else if (enrolment.student().timesInThisCourse() > 0) {
        throw new IllegalStateException("Student already subscribed to this course");
      } else if (enrolment.student().courses() >= 5) {
        throw new IllegalStateException("Student already subscribed to 5 courses");
      }
      return List.of(new StudentSubscribedToCourse(command.studentId(), command.courseId()));
    }
  }

  static class School {
    private static final String STREAM = "School|12";

    private final CommandService<DefineCourse, Boolean, CourseEvent> definition;
    private final CommandService<ChangeCourseCapacity, Course, CourseEvent> capacityChange;
    private final CommandService<SubscribeStudent, Enrolment, CourseEvent> subscription;

    School(EventStore store) {
      definition = CommandService.of(store, new CourseDefinition());
      capacityChange = CommandService.of(store, new CapacityChange());
      subscription = CommandService.of(store, new Subscription());
    }

    CompletionStage<Decided<Boolean, CourseEvent>> define(String courseId, int capacity) {
      return definition.handle(STREAM, new DefineCourse(courseId, capacity));
    }

    CompletionStage<Decided<Course, CourseEvent>> changeCapacity(String courseId, int capacity) {
      return capacityChange.handle(STREAM, new ChangeCourseCapacity(courseId, capacity));
    }

    CompletionStage<Decided<Enrolment, CourseEvent>> subscribe(String studentId, String courseId) {
      return subscription.handle(STREAM, new SubscribeStudent(studentId, courseId));
    }
  }

  record VoucherRedeemed(String code) {}

  static class Vouchers {
    static CompletionStage<AppendResult<VoucherRedeemed>> redeem(EventStore store, String code) {
      ExpectedVersion unused = ExpectedVersion.noneMatching(EventQuery.tags("voucher:" + code), 0);
      NewEvent<VoucherRedeemed> redeemed =
          NewEvent.of(new VoucherRedeemed(code)).withTags("voucher:" + code);
      return store.append(
          AppendEventInput.of("Vouchers|2026", redeemed).withExpectedVersion(unused));
    }
  }

  static class Closing {
    static CompletionStage<AppendOutcome> closeEmptyCourse(EventStore store, String courseId) {
      EventQuery subscriptions =
          EventQuery.types("StudentSubscribedToCourse").withTags("course:" + courseId);
      return store
          .readStream("School|12", ReadStreamOptions.all().matching(subscriptions))
          .thenCompose(read -> {
            if (!read.events().isEmpty()) {
              throw new IllegalStateException("Course " + courseId + " has students");
            }
            CourseCapacityChanged closed = new CourseCapacityChanged(courseId, 0);
            return store.tryAppend(
                AppendEventInput.of("School|12", NewEvent.of(closed).withTags(closed.tags()))
                    .withExpectedVersion(
                        ExpectedVersion.noneMatching(subscriptions, read.readTo())));
          });
    }
  }

  private final EventStore store =
      InMemoryEventStore.builder()
          .serializer(
              JsonEventSerializer.lossless()
                  .register(CourseEvent.class)
                  .register(VoucherRedeemed.class)
                  .build())
          .start();
  private final School school = new School(store);

  private static void assertRefused(CompletionStage<?> command, String reason) {
    assertThat(failure(command, IllegalStateException.class)).hasMessage(reason);
  }

  private static CourseEvent only(CompletionStage<? extends Decided<?, CourseEvent>> command) {
    List<StreamDomainEvent<CourseEvent>> events = get(command).events();
    assertThat(events).hasSize(1);
    assertThat(events.get(0).tags()).isEqualTo(events.get(0).payload().tags());
    return events.get(0).payload();
  }

  @Test
  void definesACourseOnce() {
    assertThat(only(school.define("c1", 15))).isEqualTo(new CourseDefined("c1", 15));
    assertRefused(school.define("c1", 10), "Course c1 already exists");
  }

  @Test
  void changesTheCapacityOfACourse() {
    assertRefused(school.changeCapacity("c0", 15), "Course c0 does not exist");
    get(school.define("c1", 12));
    assertRefused(school.changeCapacity("c1", 12), "The capacity is 12 already");
    assertThat(only(school.changeCapacity("c1", 15)))
        .isEqualTo(new CourseCapacityChanged("c1", 15));
    assertRefused(school.changeCapacity("c1", 15), "The capacity is 15 already");
  }

  @Test
  void subscribesStudentsWhereThereIsRoom() {
    assertRefused(school.subscribe("s1", "c0"), "Course c0 does not exist");
    get(school.define("c1", 3));
    assertThat(only(school.subscribe("s1", "c1")))
        .isEqualTo(new StudentSubscribedToCourse("s1", "c1"));
    assertRefused(school.subscribe("s1", "c1"), "Student already subscribed to this course");
    assertThat(get(school.subscribe("s2", "c1")).state())
        .isEqualTo(new Enrolment(new Seats(new Course(true, 3), 2), new Student(1, 1)));
    get(school.subscribe("s3", "c1"));
    assertRefused(school.subscribe("s4", "c1"), "Course c1 is fully booked");
    get(school.changeCapacity("c1", 4));
    get(school.subscribe("s4", "c1"));
  }

  @Test
  void subscribesAStudentToFiveCourses() {
    for (int i = 1; i <= 6; i++) {
      get(school.define("c" + i, 10));
    }
    for (int i = 1; i <= 5; i++) {
      get(school.subscribe("s1", "c" + i));
    }
    assertRefused(school.subscribe("s1", "c6"), "Student already subscribed to 5 courses");
    get(school.subscribe("s2", "c6"));
  }

  @Test
  void redeemsAVoucherOnce() {
    get(Vouchers.redeem(store, "v1"));
    get(Vouchers.redeem(store, "v2"));
    assertThat(failure(Vouchers.redeem(store, "v1"), ConcurrencyException.class))
        .hasMessageContaining("event 1 of type 'VoucherRedeemed'");
  }

  @Test
  void closesACourseWithoutStudents() {
    get(school.define("c1", 1));
    assertThat(get(Closing.closeEmptyCourse(store, "c1")))
        .isInstanceOf(AppendOutcome.Appended.class);
    assertRefused(school.subscribe("s1", "c1"), "Course c1 is fully booked");
    get(school.changeCapacity("c1", 1));
    get(school.subscribe("s1", "c1"));
    assertRefused(Closing.closeEmptyCourse(store, "c1"), "Course c1 has students");
  }

  @Test
  void standsInTheGuide() {
    Guide.assertStandsIn("guide/shared-streams.md", Vouchers.class);
  }
}
