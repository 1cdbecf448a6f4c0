// SPDX-License-Identifier: Apache-2.0
package io.holdfast.spring;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.holdfast.eventstore.AppendEventInput;
import io.holdfast.eventstore.Blocking;
import io.holdfast.eventstore.EventStore;
import io.holdfast.eventstore.FeedEvent;
import io.holdfast.eventstore.subscription.ErasureHandler;
import io.holdfast.serialization.EventSerializer;
import io.holdfast.serialization.JsonEventSerializer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;

class EncryptionPropertiesTest {
  private static final String PREFIX = "holdfast.spring.encryption.";

  record Greeted(String person, String name) {}

  static final class Persons implements DataSubjects {
    @Override
    public Optional<String> subjectOf(String type, Object payload) {
      return Optional.of(((Greeted) payload).person());
    }

    @Override
    public Optional<?> redacted(String type, Object payload) {
      return Optional.of(new Greeted(((Greeted) payload).person(), ""));
    }
  }

  static final class Greetings implements EventSubscription, ErasureHandler {
    final Queue<String> erased = new ConcurrentLinkedQueue<>();

    @Override
    public String name() {
      return "greetings";
    }

    @Override
    public CompletionStage<?> handle(FeedEvent event) {
      return completedFuture(event);
    }

    @Override
    public CompletionStage<?> onErased(String subject) {
      return completedFuture(erased.add(subject));
    }
  }

  static class Names implements EventSubscription {
    @Override
    public String name() {
      return "names";
    }

    @Override
    public CompletionStage<?> handle(FeedEvent event) {
      return completedFuture(event);
    }
  }

  static final class Counts extends Names {
    @Override
    public boolean keepsNoPersonalData() {
      return true;
    }
  }

  private final ApplicationContextRunner application =
      new ApplicationContextRunner()
          .withConfiguration(AutoConfigurations.of(HoldfastAutoConfiguration.class))
          .withPropertyValues("holdfast.spring.store=memory")
          .withBean(EventSerializer.class, () -> JsonEventSerializer.of(Greeted.class))
          .withBean(Persons.class);

  @Test
  void encryptsRedactsAndCallsBack(@TempDir Path folder) throws IOException {
    Path key =
        Files.writeString(folder.resolve("key"), Base64.getEncoder().encodeToString(new byte[32]));
    application
        .withBean(Greetings.class)
        .withPropertyValues(PREFIX + "master-key-file=" + key)
        .run(context -> {
          EventStore store = context.getBean(EventStore.class);
          Blocking.await(store.append(AppendEventInput.of("a", new Greeted("7", "Ann"))));
          Blocking.await(store.subjects().erase("7"));

          assertThat(Blocking.await(store.readStream("a")).events().get(0).payload())
              .isEqualTo(new Greeted("7", ""));
          await().until(() -> context.getBean(Greetings.class).erased.contains("7"));
        });
  }

  @Test
  void doesNotStartWithASubscriptionThatWouldMissAnErasure(@TempDir Path folder)
      throws IOException {
    Path key =
        Files.writeString(folder.resolve("key"), Base64.getEncoder().encodeToString(new byte[32]));
    var encrypting = application.withPropertyValues(PREFIX + "master-key-file=" + key);
    encrypting
        .withBean(Names.class)
        .run(context ->
            assertThat(context)
                .getFailure()
                .rootCause()
                .hasMessageContainingAll("'names'", "ErasureHandler", "keepsNoPersonalData()"));
    encrypting.withBean(Counts.class).run(context -> assertThat(context).hasNotFailed());
  }

  @Test
  void doesNotStartWithoutExactlyOneMasterKey() {
    assertRefused("no master key");
    assertRefused("HOLDFAST_ABSENT", PREFIX + "master-key-variable=HOLDFAST_ABSENT");
    assertRefused("remove one", PREFIX + "master-key-variable=A", PREFIX + "master-key-file=b");
  }

  private void assertRefused(String message, String... properties) {
    application
        .withPropertyValues(properties)
        .run(context -> assertThat(context).getFailure().hasMessageContaining(message));
  }
}
