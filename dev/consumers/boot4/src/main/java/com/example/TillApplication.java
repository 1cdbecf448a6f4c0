// SPDX-License-Identifier: Apache-2.0
package com.example;

import com.example.Till.Paid;
import com.example.Till.Takings;
import io.holdfast.eventstore.EventStore;
import io.holdfast.eventstore.decider.CommandService;
import io.holdfast.eventstore.decider.StateSnapshots;
import io.holdfast.serialization.EventSerializer;
import io.holdfast.serialization.Jackson3EventSerializer;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.context.annotation.Bean;

@EnableAutoConfiguration
class TillApplication {
  @Bean
  EventSerializer serializer() {
    return Jackson3EventSerializer.of(Paid.class, Takings.class);
  }

  @Bean
  CommandService<Long, Takings, Paid> tills(EventStore store) {
    return CommandService.of(store.streams("Till", Paid.class), new Till())
        .withSnapshots(StateSnapshots.of("takings", 1, Takings.class).withInterval(2));
  }
}
