// SPDX-License-Identifier: Apache-2.0
package io.holdfast.it.contract;

import io.holdfast.eventstore.decider.StatePolicy;
import io.holdfast.eventstore.decider.StreamDecider;
import java.util.List;

/**
 * Each letter of a command is an event, and the state is the text of all letters. So the state
 * shows which events it includes. The command "?" is refused with the state as its message.
 */
final class Letters implements StreamDecider<String, String, String> {
  @Override
  public String initialState() {
    return "";
  }

  @Override
  public String stateAfterDeletion(long firstVersion) {
    return initialState();
  }

  @Override
  public StatePolicy<String> statePolicy() {
    return StatePolicy.immutable();
  }

  @Override
  public List<String> decide(String command, String state) {
    if (command.equals("?")) {
      throw new IllegalStateException(state);
    }
    return command.chars().mapToObj(Character::toString).toList();
  }

  @Override
  public String evolve(String state, String letter) {
    return state + letter;
  }
}
