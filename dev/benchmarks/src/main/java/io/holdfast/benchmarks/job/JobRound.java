// SPDX-License-Identifier: Apache-2.0
package io.holdfast.benchmarks.job;

import io.holdfast.benchmarks.harness.CpuTimes;
import io.holdfast.benchmarks.harness.Figures;
import io.holdfast.benchmarks.harness.UsedHeap;
import io.holdfast.benchmarks.load.Workload;
import io.holdfast.benchmarks.load.WorkloadConsumer;
import io.holdfast.benchmarks.load.WorkloadConsumer.Delivered;
import io.holdfast.benchmarks.load.WorkloadWriter;
import io.holdfast.benchmarks.subject.JobStore;
import io.holdfast.benchmarks.subject.JobSubject;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.pekko.NotUsed;
import org.apache.pekko.stream.KillSwitches;
import org.apache.pekko.stream.SharedKillSwitch;
import org.apache.pekko.stream.javadsl.Source;

/** Measures cases in one store. The database is idle before each case. Use an instance once. */
public final class JobRound {
  static final String RATES = "events/s";
  static final String SETTLED_RATES = "events/s, steady and with background work";
  public static final String CPU = "CPU µs/event";
  static final String SIZES = "size";

  private static final Duration WARM_UP_READS = Duration.ofSeconds(3);

  /** A rebuild may take under a second, so one pause or compilation would decide a single pass. */
  private static final int REBUILD_PASSES = 3;

  private static final int HEAP_PROBES = 4;

  /** A value for a column of a table. */
  record Figure(String table, String column, double value) {}

  /** The time and the CPU time of one run of a case. */
  private record Pass(double seconds, CpuTimes cpu) {}

  private interface Work {
    void run() throws Exception;
  }

  private final JobSubject subject;
  private final JobStore store;
  private final Workload workload;
  private final List<Figure> figures = new ArrayList<>();

  public JobRound(JobSubject subject, JobStore store, Workload workload) {
    this.subject = subject;
    this.store = store;
    this.workload = workload;
  }

  /** Writes the events and runs the cases. {@link JobCase#REBUILD_10X} reads earlier events. */
  List<Figure> run(Set<JobCase> cases, boolean isWarmUp) throws Exception {
    String written = name(JobCase.WRITE);
    if (cases.contains(JobCase.REBUILD_10X)) {
      read(JobCase.REBUILD, store.rebuild(written), false);
      weigh(store.rebuild(written));
      return figures;
    }
    write(JobCase.WRITE, 0);
    add(SIZES, "bytes on disk/event", (double) store.database().bytesOnDisk() / workload.events());
    if (cases.contains(JobCase.REBUILD)) {
      read(JobCase.REBUILD, store.rebuild(written), isWarmUp);
    }
    if (cases.contains(JobCase.STREAMS_FIRST)) {
      read(JobCase.STREAMS_FIRST, store.streamsFirst(), isWarmUp);
    }
    if (cases.contains(JobCase.FOLLOW)) {
      write(JobCase.FOLLOW, 1);
    }
    if (cases.contains(JobCase.FOLLOW_100)) {
      write(JobCase.FOLLOW_100, 100);
    }
    return figures;
  }

  private void write(JobCase job, int subscribers) throws Exception {
    WorkloadWriter writer =
        new WorkloadWriter(workload, prefix(job), store.prepareWriting(name(job)));
    List<Source<Delivered, NotUsed>> sources =
        subscribers == 0 ? List.of() : store.follow(name(job), subscribers);
    if (job == JobCase.WRITE) {
      store.database().settle();
    }
    CpuTimes before = CpuTimes.now(store.database().processes());
    double seconds =
        seconds(
            subscribers == 0 ? writer::write : () -> consume(prefix(job), sources, writer::write));
    double background = store.database().settle().toNanos() / 1e9;
    report(job, pass(job, seconds, before));
    double steady = subscribers == 0 ? seconds : steady(seconds, writer);
    if (job == JobCase.FOLLOW) {
      add(RATES, "follow, steady", workload.events() / steady);
    }
    add(SETTLED_RATES, job.toString(), workload.events() / (steady + background));
  }

  /** A consumer cannot end before the writer, however much less the delay was than its limit. */
  private double steady(double seconds, WorkloadWriter writer) {
    return Math.max(seconds - store.delay().toNanos() / 1e9, writer.seconds());
  }

  /** Runs only {@link JobCase#FOLLOW}, under a name that is new in the store. */
  public Figures follow(String name) throws Exception {
    WorkloadWriter writer = new WorkloadWriter(workload, name + "-", store.prepareWriting(name));
    List<Source<Delivered, NotUsed>> sources = store.follow(name, 1);
    CpuTimes before = CpuTimes.now(store.database().processes());
    Pass pass =
        pass(JobCase.FOLLOW, seconds(() -> consume(name + "-", sources, writer::write)), before);
    return new Figures(
            workload.events(),
            Map.of(Figures.APPEND_RATE, workload.events() / steady(pass.seconds(), writer)))
        .with(Figures.CLIENT_CPU, microsPerEvent(pass.cpu().clientNanos()));
  }

  private void read(JobCase job, Source<Delivered, NotUsed> source, boolean isWarmUp)
      throws Exception {
    int least = job == JobCase.REBUILD && !isWarmUp ? REBUILD_PASSES : 1;
    long began = System.nanoTime();
    List<Pass> passes = new ArrayList<>();
    do {
      CpuTimes before = CpuTimes.now(store.database().processes());
      double seconds = seconds(() -> consume(prefix(JobCase.WRITE), List.of(source), () -> {}));
      passes.add(pass(job, seconds, before));
    } while (passes.size() < least
        || (isWarmUp && System.nanoTime() - began < WARM_UP_READS.toNanos()));
    passes.sort(Comparator.comparingDouble(Pass::seconds));
    report(job, passes.get(passes.size() / 2));
  }

  /** The garbage collections would slow a measured rebuild down, so this is another one. */
  private void weigh(Source<Delivered, NotUsed> source) throws Exception {
    int step = Math.max(1, workload.events() / (HEAP_PROBES + 1));
    AtomicInteger count = new AtomicInteger();
    AtomicLong most = new AtomicLong();
    Source<Delivered, NotUsed> probed =
        source.map(event -> {
          if (count.incrementAndGet() % step == 0) {
            most.accumulateAndGet(UsedHeap.bytes(), Math::max);
          }
          return event;
        });
    consume(prefix(JobCase.WRITE), List.of(probed), () -> {});
    // The workload and the consumer have an int for each event and two for each stream.
    long own = (workload.events() + 2L * workload.streams()) * Integer.BYTES;
    add(SIZES, Figures.HEAP, (most.get() - own) / 1e6);
  }

  /** Runs the sources during some work, and then until they have delivered a case's events. */
  private void consume(String prefix, List<Source<Delivered, NotUsed>> sources, Work work)
      throws Exception {
    WorkloadConsumer consumer = new WorkloadConsumer(workload, prefix);
    SharedKillSwitch end = KillSwitches.shared("consumers");
    try {
      for (Source<Delivered, NotUsed> source : sources) {
        source
            .via(end.flow())
            .runForeach(consumer::accept, store.system())
            .whenComplete((done, failure) -> consumer.ended(failure));
      }
      work.run();
      consumer.await();
    } finally {
      end.shutdown();
    }
  }

  private static double seconds(Work work) throws Exception {
    long start = System.nanoTime();
    work.run();
    return (System.nanoTime() - start) / 1e9;
  }

  private void report(JobCase job, Pass pass) {
    add(RATES, job.toString(), workload.events() / pass.seconds());
    add(CPU + " of the client", job.toString(), microsPerEvent(pass.cpu().clientNanos()));
    if (!store.database().processes().isEmpty()) {
      add(CPU + " of Cassandra", job.toString(), microsPerEvent(pass.cpu().serverNanos()));
    }
  }

  private double microsPerEvent(long nanos) {
    return nanos / 1e3 / workload.events();
  }

  /** Ends a pass, and prints its progress line. */
  private Pass pass(JobCase job, double seconds, CpuTimes before) {
    CpuTimes cpu = CpuTimes.now(store.database().processes()).minus(before);
    System.err.printf(
        Locale.ROOT,
        "  %-15s%-14s%5.1f s %,9.0f events/s; CPU µs/event: client %.0f, Cassandra %.0f; JIT so far %d s%n",
        subject,
        job,
        seconds,
        workload.events() / seconds,
        microsPerEvent(cpu.clientNanos()),
        microsPerEvent(cpu.serverNanos()),
        ManagementFactory.getCompilationMXBean().getTotalCompilationTime() / 1_000);
    return new Pass(seconds, cpu);
  }

  private void add(String table, String column, double value) {
    figures.add(new Figure(table, column, value));
  }

  /** The names have the same length, so that all cases store as many bytes. */
  private static String name(JobCase job) {
    return job == JobCase.WRITE ? "write" : job == JobCase.FOLLOW ? "whole" : "parts";
  }

  private static String prefix(JobCase job) {
    return name(job) + "-";
  }
}
