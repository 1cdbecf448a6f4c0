// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.writerlog;

import static java.util.concurrent.CompletableFuture.completedFuture;

import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletionStage;

/**
 * A list of writers on which each writer is alone. Tests override the operations that they watch.
 */
public interface LoneWriterStorage extends WriterStorage {

  @Override
  default CompletionStage<Void> propose(UUID writer, long number, Instant now) {
    return completedFuture(null);
  }

  @Override
  default CompletionStage<Optional<List<Candidate>>> readCandidates(long number) {
    return completedFuture(Optional.of(List.of()));
  }

  @Override
  default CompletionStage<Boolean> enterAll(List<Candidate> candidates, long first) {
    return completedFuture(false);
  }

  @Override
  default CompletionStage<Boolean> heartbeat(UUID writer, long number, Instant now, long idleAt) {
    return completedFuture(true);
  }

  @Override
  default CompletionStage<Boolean> closeLog(UUID writer, long number, long end, Instant now) {
    return completedFuture(true);
  }

  @Override
  default CompletionStage<List<RegisteredWriter>> readEntries(Set<Long> numbers) {
    return completedFuture(List.of());
  }

  @Override
  default CompletionStage<Void> writeSummary(List<RegisteredWriter> entries) {
    return completedFuture(null);
  }

  @Override
  default CompletionStage<List<RegisteredWriter>> readSummary() {
    return completedFuture(List.of());
  }
}
