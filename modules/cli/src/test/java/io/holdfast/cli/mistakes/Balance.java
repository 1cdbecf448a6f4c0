// SPDX-License-Identifier: Apache-2.0
package io.holdfast.cli.mistakes;

import io.holdfast.cli.Application;
import io.holdfast.cli.Application.Total;
import io.holdfast.eventstore.decider.CommandRefusedException;
import io.holdfast.eventstore.decider.CommandService;
import io.holdfast.eventstore.decider.StatePolicy;
import io.holdfast.eventstore.decider.StreamDecider;
import java.util.List;

/** An account. Each command and each event is an amount, and the balance never falls below 0. */
final class Balance implements StreamDecider<Integer, Integer, Total> {
  static CommandService<Integer, Integer, Total> on(Application node) {
    return CommandService.of(node.store(), new Balance(), Total.class);
  }

  @Override
  public Integer initialState() {
    return 0;
  }

  @Override
  public List<Total> decide(Integer amount, Integer balance) {
    if (balance + amount < 0) {
      throw new CommandRefusedException("the balance is only " + balance);
    }
    return List.of(new Total(amount));
  }

  @Override
  public Integer evolve(Integer balance, Total event) {
    return balance + event.events();
  }

  @Override
  public StatePolicy<Integer> statePolicy() {
    return StatePolicy.immutable();
  }
}
