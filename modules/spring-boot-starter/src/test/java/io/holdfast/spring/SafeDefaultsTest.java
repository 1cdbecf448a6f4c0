// SPDX-License-Identifier: Apache-2.0
package io.holdfast.spring;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.eventstore.Blocking;
import io.holdfast.eventstore.EventStore;
import io.holdfast.eventstore.FeedEvent;
import io.holdfast.eventstore.RejectedException;
import io.holdfast.eventstore.decider.Decider;
import io.holdfast.eventstore.subscription.DurableSubscription;
import io.holdfast.eventstore.subscription.FailurePolicy;
import io.holdfast.eventstore.subscription.ParkEventException;
import io.holdfast.feed.ParkedEvent;
import io.holdfast.test.Patience;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;

@ExtendWith(OutputCaptureExtension.class)
class SafeDefaultsTest {
  private static final String SETTING = "holdfast.spring.safe-defaults";

  /** A small {@code Long} comes back as an {@code Integer}. */
  record Noted(Object value) {}

  static class Failing implements EventSubscription {
    final AtomicInteger calls = new AtomicInteger();

    @Override
    public String name() {
      return "unchosen";
    }

    @Override
    public CompletionStage<?> handle(FeedEvent event) {
      return calls.incrementAndGet() == 1
          ? failedFuture(new ParkEventException("once"))
          : completedFuture(true);
    }
  }

  static class Parking extends Failing {
    @Override
    public String name() {
      return "parking";
    }

    @Override
    public FailurePolicy onFailure() {
      return FailurePolicy.parkEvent();
    }
  }

  record WithoutPolicy() implements Decider<String, Integer, Noted> {
    @Override
    public Integer initialState() {
      return 0;
    }

    @Override
    public List<Noted> decide(String text, Integer count) {
      return List.of(new Noted(text));
    }

    @Override
    public Integer evolve(Integer count, Noted event) {
      return count + 1;
    }
  }

  static class Notebooks {
    @Bean
    @Aggregate(entityType = "Notebook")
    Decider<String, Integer, Noted> notes() {
      return new WithoutPolicy();
    }
  }

  private final ApplicationContextRunner application =
      new ApplicationContextRunner()
          .withConfiguration(AutoConfigurations.of(HoldfastAutoConfiguration.class))
          .withUserConfiguration(Notebooks.class, Failing.class, Parking.class)
          .withPropertyValues("holdfast.spring.store=memory");

  private static void append(ApplicationContext context, Object value) {
    Blocking.await(
        context
            .getBean(EventStore.class)
            .streams("Notebook", Noted.class)
            .append("1", new Noted(value)));
  }

  private static List<ParkedEvent> parked(ApplicationContext context, String name)
      throws Exception {
    DurableSubscription subscription = context.getBean(DurableSubscriptions.class).get(name);
    Patience.get(subscription.awaitCaughtUp(Patience.LIMIT));
    return Patience.get(subscription.parked());
  }

  private static void hasTheOlderDefaults(ApplicationContext context) throws Exception {
    append(context, 1L);
    assertThat(parked(context, "unchosen")).hasSize(1);
  }

  @Test
  void oneLineNamesTheSettingAndWhatIsAtRisk(CapturedOutput output) {
    application.run(SafeDefaultsTest::hasTheOlderDefaults);
    assertThat(output.getAll().lines().filter(line -> line.contains(SETTING)))
        .singleElement()
        .asString()
        .contains(SETTING + "=true", "serializer", "'unchosen'")
        .doesNotContain("'parking'");
    assertThat(output.getAll()).containsOnlyOnce("'notes' declares no state policy");
  }

  @Test
  void theOlderDefaultsCanBeChosen(CapturedOutput output) {
    application.withPropertyValues(SETTING + "=false").run(SafeDefaultsTest::hasTheOlderDefaults);
    assertThat(output.getAll()).doesNotContain(SETTING);
  }

  @Test
  void theSettingRejectsLossAndRetriesUnlessABeanHasAPolicy(CapturedOutput output) {
    application
        .withPropertyValues(SETTING + "=true")
        .run(context -> {
          assertThatThrownBy(() -> append(context, 1L)).isInstanceOf(RejectedException.class);
          append(context, "milk");
          assertThat(parked(context, "unchosen")).isEmpty();
          assertThat(parked(context, "parking")).hasSize(1);
        });
    assertThat(output.getAll()).doesNotContain(SETTING);
  }

  @Test
  void aStoreInMemoryBelongsToTheActorSystemOfTheApplication() {
    application.run(context -> {
      Patience.get(DurableSubscription.delete(context.getBean(EventStore.class), "parking"));
      Patience.get(context.getBean(DurableSubscriptions.class).get("parking").stopped());
    });
  }
}
