// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.workflows.process;

import static java.util.Objects.requireNonNull;

import io.holdfast.eventstore.decider.CommandService;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** The command services to which processes send, by the types of their commands. Immutable. */
public final class Targets {
  private final Map<Class<?>, CommandService<?, ?, ?>> services;

  public Targets(Map<Class<?>, CommandService<?, ?, ?>> services) {
    this.services = new LinkedHashMap<>(services);
  }

  /**
   * The service that takes a class of commands.
   *
   * @throws IllegalArgumentException unless exactly one service takes commands of this type
   */
  @SuppressWarnings("unchecked") // Callers send it only commands of this type.
  public CommandService<Object, ?, ?> serviceFor(Class<?> commandType) {
    List<Class<?>> fitting =
        services.keySet().stream().filter(type -> type.isAssignableFrom(commandType)).toList();
    if (fitting.size() != 1) {
      throw new IllegalArgumentException(
          "%s services take commands of class %s, but there must be one; the services that Workflows has take %s"
              .formatted(
                  fitting.size(),
                  commandType.getName(),
                  services.keySet().stream().map(Class::getName).toList()));
    }
    return (CommandService<Object, ?, ?>) requireNonNull(services.get(fitting.get(0)));
  }

  public String streamOf(StoredMessage command) {
    return serviceFor(command.event().payload().getClass())
        .streamId(command.target().orElseThrow());
  }

  /** Throws if the command could never be sent, so that it is not stored. */
  void check(String target, Object command) {
    if (target.isEmpty()) {
      throw new IllegalArgumentException(
          "a %s is sent to an empty id; give the id of its entity"
              .formatted(command.getClass().getName()));
    }
    var _ = serviceFor(command.getClass()).command(target, command);
  }
}
