// SPDX-License-Identifier: Apache-2.0
package io.holdfast.benchmarks.job;

import io.holdfast.benchmarks.database.Sync;
import io.holdfast.benchmarks.harness.RunOptions;
import io.holdfast.benchmarks.load.Workload;
import io.holdfast.benchmarks.subject.JobSubject;
import java.util.EnumSet;
import java.util.Set;

/**
 * The scope of a {@link JobBenchmark}. An empty set stands for the default, which leaves out
 * combinations that answer no further question.
 *
 * @param events in each case of scattered order and periodic mode
 * @param otherEvents in each other case
 * @param warmUpEvents in each case of the rounds that are not measured; 0 for no such rounds
 */
public record JobPlan(
    Set<JobCase> cases,
    Set<Workload.Order> orders,
    Set<Sync> syncs,
    int rounds,
    int events,
    int otherEvents,
    int warmUpEvents) {
  public static final int MAX_EVENTS = 10_000_000;

  public JobPlan {
    RunOptions.require("--rounds", rounds, 1, 1_000);
    RunOptions.require("--events", events, 1, MAX_EVENTS);
    RunOptions.require("--warm-up-events", warmUpEvents, 0, MAX_EVENTS);
  }

  int measuredEvents(Sync sync, Workload.Order order) {
    return sync == Sync.PERIODIC && order == Workload.Order.SCATTERED ? events : otherEvents;
  }

  Set<Sync> measuredSyncs() {
    return syncs.isEmpty() ? EnumSet.allOf(Sync.class) : EnumSet.copyOf(syncs);
  }

  Set<Workload.Order> measuredOrders(Sync sync) {
    if (!orders.isEmpty()) {
      return EnumSet.copyOf(orders);
    }
    return sync == Sync.PERIODIC
        ? EnumSet.allOf(Workload.Order.class)
        : EnumSet.of(Workload.Order.SCATTERED);
  }

  /** The cases of a subject's round; none if it has no round. */
  Set<JobCase> measuredCases(JobSubject subject, Sync sync, Workload.Order order) {
    Set<JobCase> measured = EnumSet.allOf(JobCase.class);
    measured.removeIf(job -> job == JobCase.REBUILD_10X || job.isSlow());
    if (subject.isPeer()) {
      measured.removeAll(Set.of(JobCase.STREAMS_FIRST, JobCase.FOLLOW_100));
    }
    if (!cases.isEmpty()) {
      measured.retainAll(cases);
    } else if (subject == JobSubject.BASELINE) {
      boolean isFirst = sync == Sync.PERIODIC && order == Workload.Order.SCATTERED;
      measured.retainAll(isFirst ? Set.of(JobCase.WRITE, JobCase.STREAMS_FIRST) : Set.of());
    } else if (sync == Sync.DURABLE) {
      measured.retainAll(Set.of(JobCase.WRITE, JobCase.FOLLOW));
    } else if (order == Workload.Order.LOG) {
      measured.retainAll(Set.of(JobCase.WRITE, JobCase.REBUILD, JobCase.FOLLOW));
    }
    return measured;
  }
}
