// SPDX-License-Identifier: Apache-2.0
package com.example;

import static io.holdfast.eventstore.Blocking.await;
import static org.junit.jupiter.api.Assertions.assertEquals;

import com.example.Till.Paid;
import com.example.Till.Takings;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.holdfast.eventstore.CloudEventWriter;
import io.holdfast.eventstore.EventStore;
import io.holdfast.eventstore.decider.CommandService;
import io.holdfast.serialization.Jackson3EventSerializer;
import io.holdfast.serialization.JsonEventSerializer;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import lombok.Value;
import org.apache.pekko.actor.typed.ActorSystem;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;

class ServiceTest {
  @EnableAutoConfiguration
  static class WithoutSerializer {}

  @Value
  static class Renamed {
    String name;
  }

  private static ConfigurableApplicationContext start(Class<?>... sources) {
    return new SpringApplicationBuilder(sources)
        .run(
            "--datastax-java-driver.basic.contact-points=${cassandra}",
            "--datastax-java-driver.basic.load-balancing-policy.local-datacenter=${datacenter}",
            "--holdfast.cassandra.keyspace=${keyspace}",
            "--holdfast.spring.json=jackson3");
  }

  @SuppressWarnings("unchecked")
  private static CommandService<Long, Takings, Paid> tills(ConfigurableApplicationContext context) {
    await(context.getBean(EventStore.class).ready());
    return context.getBean(CommandService.class);
  }

  @Test
  void continuesFromASnapshot() {
    try (var context = start(TillApplication.class)) {
      await(tills(context).handle("1", 200L));
      await(tills(context).handle("1", 300L));

      EventStore store = context.getBean(EventStore.class);
      var stream = await(store.getStreamInfo("Till|1"));
      var snapshot =
          Awaitility.await()
              .atMost(Duration.ofMinutes(2))
              .until(() -> await(store.readSnapshot(stream, "takings", 1)), Optional::isPresent);
      assertEquals(new Takings(2, 500), snapshot.get().state());
      assertEquals(new Takings(3, 501), await(new TillApplication().tills(store).handle("1", 1L)).state());
    }
  }

  @Test
  void aPropertyChoosesJackson3() {
    try (var context = start(WithoutSerializer.class, Till.class)) {
      await(tills(context).handle("2", 500L));

      EventStore trees =
          EventStore.builder(context.getBean(ActorSystem.class)).serializer(Jackson3EventSerializer.of()).start();
      var event = await(trees.readLastEvent("Till|2")).orElseThrow();
      assertEquals("{\"amount_cents\":500}", event.payload().toString());
      assertEquals(
          "{\"amount_cents\":500}", new CloudEventWriter(new ObjectMapper()).write(event).get("data").toString());
    }
  }

  @Test
  void bothSerializersTakeLomboksValues() {
    for (Object value : List.of(new Takings(1, 2), new Renamed("Ann"))) {
      var two = JsonEventSerializer.lossless().register("T", value.getClass()).build();
      var three = Jackson3EventSerializer.lossless().register("T", value.getClass()).build();
      assertEquals(value, two.deserialize("T", three.serialize("T", value)).get(0).payload());
      assertEquals(value, three.deserialize("T", two.serialize("T", value)).get(0).payload());
    }
  }
}
