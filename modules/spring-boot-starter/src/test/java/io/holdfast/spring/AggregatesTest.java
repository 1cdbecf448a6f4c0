// SPDX-License-Identifier: Apache-2.0
package io.holdfast.spring;

import static io.holdfast.test.Patience.get;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.eventstore.EventStore;
import io.holdfast.eventstore.decider.CommandRefusedException;
import io.holdfast.eventstore.decider.CommandResult;
import io.holdfast.eventstore.decider.CommandService;
import io.holdfast.eventstore.decider.Commands;
import io.holdfast.eventstore.decider.Committed;
import io.holdfast.eventstore.decider.StatePolicy;
import io.holdfast.eventstore.decider.StreamDecider;
import io.holdfast.serialization.EventSerializer;
import io.holdfast.serialization.JsonEventSerializer;
import io.holdfast.spring.counters.Counter;
import io.holdfast.spring.counters.Counter.Added;
import java.util.List;
import java.util.function.Function;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.annotation.Bean;

class AggregatesTest {
  private final ApplicationContextRunner application =
      new ApplicationContextRunner()
          .withConfiguration(AutoConfigurations.of(HoldfastAutoConfiguration.class))
          .withPropertyValues("holdfast.spring.store=memory");

  interface Note {}

  record Noted(String text) implements Note {}

  /** Counts its events. */
  record Notes<E>(Function<String, E> event) implements StreamDecider<String, Integer, E> {
    @Override
    public Integer initialState() {
      return 0;
    }

    @Override
    public StatePolicy<Integer> statePolicy() {
      return StatePolicy.immutable();
    }

    @Override
    public List<E> decide(String text, Integer count) {
      if (text.isEmpty()) {
        throw new CommandRefusedException("a note needs a text");
      }
      return List.of(event.apply(text));
    }

    @Override
    public Integer evolve(Integer count, E noted) {
      return count + 1;
    }
  }

  static class ByMethod {
    @Bean
    @Aggregate(entityType = "Notebook")
    StreamDecider<String, Integer, Noted> notes() {
      return new Notes<>(Noted::new);
    }
  }

  record Client(
      CommandService<Integer, Long, Added> first, CommandService<String, Integer, Noted> second) {}

  @Test
  void injectsEachServiceByItsTypesAndKnowsTheirEvents() {
    application
        .withUserConfiguration(Counter.class, ByMethod.class, Client.class)
        .run(context -> {
          Client client = context.getBean(Client.class);
          assertThat(get(client.first().handle("17", 5)).state()).isEqualTo(5);
          assertThat(get(client.second().handle("17", "milk")).state()).isEqualTo(1);

          EventStore store = context.getBean(EventStore.class);
          assertThat(get(store.readLastEvent("Counter|17")).orElseThrow().payload())
              .isEqualTo(new Added(5));
          assertThat(get(store.readLastEvent("Notebook|17")).orElseThrow().payload())
              .isEqualTo(new Noted("milk"));
          assertThat(context.getBean("notes.commandService")).isSameAs(client.second());
        });
  }

  @Test
  void joinsTheCommandsOfTwoAggregatesInATransaction() {
    application
        .withUserConfiguration(Counter.class, ByMethod.class, Client.class)
        .run(context -> {
          Client client = context.getBean(Client.class);
          Commands count = client.first().command("17", 5);

          assertThat(get(count.and(client.second().command("17", "")).tryCommit()))
              .isInstanceOf(CommandResult.Refused.class);
          assertThat(get(client.first().load("17")).version()).isZero();

          Commands both = count.and(client.second().command("17", "milk")).withId("request-1");
          var stored = get(both.commit());
          assertThat(stored.decided(client.first(), "17").state()).isEqualTo(5);
          assertThat(stored.decided(client.second(), "17").state()).isEqualTo(1);
          assertThat(stored.streams()).containsOnlyKeys("Counter|17", "Notebook|17");
          Committed retried = get(both.tryCommit()).orThrow();
          assertThat(retried.decided(client.first(), "17"))
              .isEqualTo(stored.decided(client.first(), "17"));
          assertThat(retried.decided(client.second(), "17"))
              .isEqualTo(stored.decided(client.second(), "17"));
          assertThat(get(client.first().load("17")).version()).isEqualTo(1);
        });
  }

  @Test
  void namesTheDependencyThatJackson3Needs() {
    application
        .withPropertyValues("holdfast.spring.json=jackson3")
        .run(context ->
            assertThat(context)
                .getFailure()
                .hasMessageContaining("tools.jackson.core:jackson-databind"));
  }

  static class OpenEventType {
    @Bean
    @Aggregate(entityType = "Notebook")
    Notes<Note> notes() {
      return new Notes<>(Noted::new);
    }
  }

  @Test
  void asksForASerializerIfAnEventTypeIsNotSealed() {
    application
        .withUserConfiguration(OpenEventType.class)
        .run(context ->
            assertThat(context)
                .getFailure()
                .hasMessageContainingAll("a bean of type EventSerializer", "not sealed"));
  }

  @Test
  void prefersTheSerializerOfTheApplication() {
    application
        .withUserConfiguration(OpenEventType.class)
        .withBean(
            EventSerializer.class,
            () -> JsonEventSerializer.lossless().register("note-taken", Noted.class).build())
        .run(context -> {
          @SuppressWarnings("unchecked")
          CommandService<String, Integer, Note> notes = context.getBean(CommandService.class);
          assertThat(get(notes.handle("17", "milk")).events().get(0).type())
              .isEqualTo("note-taken");
        });
  }

  static class SecondCounter {
    @Bean
    @Aggregate(entityType = "Counter")
    Notes<Noted> notes() {
      return new Notes<>(Noted::new);
    }
  }

  @Test
  void refusesTwoEventTypesForOneEntityType() {
    application
        .withUserConfiguration(Counter.class, SecondCounter.class)
        .run(context ->
            assertThat(context)
                .getFailure()
                .hasMessageContainingAll("'Counter'", "Noted", "Added", "another entityType"));
  }

  static class NoDecider {
    @Bean
    @Aggregate(entityType = "Notebook")
    String notes() {
      return "no decider";
    }
  }

  static class RawType {
    @Bean
    @Aggregate(entityType = "Notebook")
    @SuppressWarnings("rawtypes")
    StreamDecider notes() {
      return new Notes<>(Noted::new);
    }
  }

  static class Wildcard {
    @Bean
    @Aggregate(entityType = "Notebook")
    Notes<?> notes() {
      return new Notes<>(Noted::new);
    }
  }

  @ParameterizedTest
  @ValueSource(classes = {NoDecider.class, RawType.class, Wildcard.class})
  void refusesABeanThatDoesNotNameItsTypes(Class<?> configuration) {
    application
        .withUserConfiguration(configuration)
        .run(context ->
            assertThat(context)
                .getFailure()
                .hasMessageContainingAll("@Aggregate 'notes'", "must be a StreamDecider"));
  }
}
