// SPDX-License-Identifier: Apache-2.0
package com.example;

import io.holdfast.eventstore.decider.StatePolicy;
import io.holdfast.eventstore.decider.StreamDecider;
import io.holdfast.spring.Aggregate;
import java.util.List;
import lombok.Value;
import tools.jackson.databind.PropertyNamingStrategies.SnakeCaseStrategy;
import tools.jackson.databind.annotation.JsonNaming;

@Aggregate(entityType = "Till")
class Till implements StreamDecider<Long, Till.Takings, Till.Paid> {
  @JsonNaming(SnakeCaseStrategy.class)
  record Paid(long amountCents) {}

  @Value
  static class Takings {
    int payments;
    long cents;
  }

  @Override
  public Takings initialState() {
    return new Takings(0, 0);
  }

  @Override
  public StatePolicy<Takings> statePolicy() {
    return StatePolicy.immutable();
  }

  @Override
  public List<Paid> decide(Long cents, Takings takings) {
    return List.of(new Paid(cents));
  }

  @Override
  public Takings evolve(Takings takings, Paid paid) {
    return new Takings(takings.getPayments() + 1, takings.getCents() + paid.amountCents());
  }
}
