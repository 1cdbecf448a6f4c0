// SPDX-License-Identifier: Apache-2.0
/**
 * The benchmarks of {@code ./benchmark}. A benchmark asserts no speed. It measures its subjects in
 * alternating rounds on one Cassandra, and reports medians as a table and as JSON.
 *
 * <p>{@link io.holdfast.benchmarks.BenchmarkMain} has a subcommand for each benchmark. Subjects
 * need different class paths, and must not share a heap. Therefore a command starts a JVM for each
 * with {@code Workers}, and calls it through a Java interface. In each of the {@code Rounds}, the
 * worker sends load with {@code ClosedLoop} or {@code OpenLoop}, and returns {@code Figures}.
 * {@code DatabaseMeter} adds the costs in the database.
 *
 * <p>The packages {@code harness}, {@code load}, {@code database}, {@code subject} and {@code
 * report} hold the shared parts. The others hold commands.
 */
@NullMarked
package io.holdfast.benchmarks;

import org.jspecify.annotations.NullMarked;
