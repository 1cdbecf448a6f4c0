// SPDX-License-Identifier: Apache-2.0
package com.example.orders;

import io.holdfast.serialization.EventSerializer;
import io.holdfast.serialization.Jackson3EventSerializer;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.context.annotation.Bean;

@SpringBootApplication
public class OrdersApplication {
  public static void main(String[] arguments) {
    SpringApplication.run(OrdersApplication.class, arguments);
  }

  /** Rejects an event that would lose a field. */
  @Bean
  EventSerializer eventSerializer() {
    return Jackson3EventSerializer.of(OrderEvent.class);
  }
}
