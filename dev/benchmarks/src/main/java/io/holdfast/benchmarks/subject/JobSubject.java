// SPDX-License-Identifier: Apache-2.0
package io.holdfast.benchmarks.subject;

import static java.util.Objects.requireNonNull;

import io.holdfast.benchmarks.harness.ClassPaths;
import java.io.IOException;
import java.nio.file.Path;
import java.util.EnumSet;
import java.util.Locale;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The subjects of {@code job}, {@code latency} and {@code stress}. Ratios are those of the first
 * one to the others.
 */
public enum JobSubject {
  /** Holdfast's event store. */
  HOLDFAST,
  /** The same with the plugin of another build. */
  BASELINE,
  /** Sharded entities with one tag, on pekko-persistence-cassandra. */
  PEER_CASSANDRA,
  /** The same on pekko-persistence-jdbc and PostgreSQL. */
  PEER_JDBC;

  /**
   * The subjects that {@code --only} names, or else all that can run with this {@code --baseline}.
   */
  public static Set<JobSubject> chosen(Set<JobSubject> only, @Nullable Path baseline) {
    Set<JobSubject> subjects =
        only.isEmpty() ? EnumSet.allOf(JobSubject.class) : EnumSet.copyOf(only);
    if (baseline == null && subjects.remove(BASELINE) && !only.isEmpty()) {
      throw new IllegalArgumentException("the subject baseline needs --baseline FOLDER");
    }
    return subjects;
  }

  /** The class path of its worker. Only {@link #BASELINE} needs the other clone. */
  public String classPath(@Nullable Path baseline) throws IOException {
    return this == BASELINE
        ? ClassPaths.withPluginOf(requireNonNull(baseline))
        : ClassPaths.of(ClassPaths.self(), isPeer() ? "peer-lib" : "lib");
  }

  public boolean isPeer() {
    return this == PEER_CASSANDRA || this == PEER_JDBC;
  }

  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }
}
