// SPDX-License-Identifier: Apache-2.0
package io.holdfast.workflows;

import static java.util.Objects.requireNonNull;

import io.holdfast.internal.subscription.handler.UnhandledEvents;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.MultiGauge;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.binder.MeterBinder;
import java.util.List;
import java.util.Optional;

/**
 * The meters of {@link ManagerStatus}, with the tag {@code process}. Needs {@code
 * io.micrometer:micrometer-core} on the class path. Thread-safe.
 *
 * <pre>{@code
 * WorkflowMetrics.of(workflows).bindTo(registry);
 * }</pre>
 */
public final class WorkflowMetrics implements MeterBinder {
  private final Workflows workflows;

  private WorkflowMetrics(Workflows workflows) {
    this.workflows = workflows;
  }

  /** The meters of all managers of a node. */
  public static WorkflowMetrics of(Workflows workflows) {
    return new WorkflowMetrics(requireNonNull(workflows, "workflows"));
  }

  @Override
  public void bindTo(MeterRegistry registry) {
    for (String name : workflows.names()) {
      MultiGauge held =
          MultiGauge.builder("holdfast.deadlines.held")
              .description(
                  "The version of an event that holds back all deadlines; 0 if there is none")
              .tag("process", name)
              .register(registry);
      workflows.named(name).deadlines.alarm.watch(cause -> show(held, cause));
      Gauge.builder("holdfast.deadlines.overdue", () -> workflows.deadlines(name).overdue())
          .description("Deadlines that are more than a second late")
          .tag("process", name)
          .register(registry);
      Gauge.builder("holdfast.deadlines.failing", () -> workflows.deadlines(name).failing())
          .description("Deadlines whose last attempt has failed")
          .tag("process", name)
          .register(registry);
      FunctionCounter.builder(
              "holdfast.processes.refusals", workflows, all -> (double) all.status(name).refusals())
          .description("Commands of processes that their targets have refused")
          .tag("process", name)
          .register(registry);
      FunctionCounter.builder(
              "holdfast.deadlines.interruptions",
              workflows,
              all -> (double) all.deadlines(name).interruptions())
          .description("Times that this node could not read or write the streams of deadlines")
          .tag("process", name)
          .register(registry);
    }
  }

  private static void show(MultiGauge held, Optional<UnhandledEvents> cause) {
    Tags stream = Tags.of("stream", cause.map(UnhandledEvents::streamId).orElse(""));
    long version = cause.map(UnhandledEvents::fromVersion).orElse(0L);
    held.register(List.of(MultiGauge.Row.of(stream, version)), /* overwrite= */ true);
  }
}
