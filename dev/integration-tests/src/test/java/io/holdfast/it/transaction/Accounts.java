// SPDX-License-Identifier: Apache-2.0
package io.holdfast.it.transaction;

import com.fasterxml.jackson.databind.JsonNode;
import io.holdfast.eventstore.AppendAllOutcome;
import io.holdfast.eventstore.AppendBatchInput;
import io.holdfast.eventstore.AppendToStreams;
import io.holdfast.eventstore.EventStore;
import io.holdfast.eventstore.ExpectedVersion;
import io.holdfast.eventstore.NewEvent;
import io.holdfast.eventstore.ReadStreamResult;
import io.holdfast.eventstore.StreamDomainEvent;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.IntStream;

/**
 * Accounts between which money moves: each is a stream, and all balances together are 0 at any
 * moment.
 */
record Accounts(List<String> ids) {
  static Accounts of(int count) {
    return new Accounts(IntStream.range(0, count).mapToObj(i -> "Account|" + i).toList());
  }

  static AppendBatchInput posting(String account, int amount) {
    return AppendBatchInput.of(account, List.of(NewEvent.of("Posted", amount)));
  }

  /**
   * Moves an amount from one account to another. Half of the transfers depend on the version of the
   * account that pays, and may conflict.
   */
  CompletionStage<AppendAllOutcome> transfer(EventStore store, Random random) {
    int from = random.nextInt(ids.size());
    int to = (from + 1 + random.nextInt(ids.size() - 1)) % ids.size();
    int amount = 1 + random.nextInt(100);
    boolean exact = random.nextBoolean();
    return store
        .getStreamVersion(ids.get(from))
        .thenCompose(version ->
            store.tryAppendAll(
                AppendToStreams.of(
                    posting(ids.get(from), -amount)
                        .withExpectedVersion(
                            exact ? ExpectedVersion.exactly(version) : ExpectedVersion.any()),
                    posting(ids.get(to), amount))));
  }

  /**
   * The sum of all balances at one moment. Empty if an account has changed between its read and the
   * check of all versions.
   */
  CompletionStage<Optional<Long>> total(EventStore store) {
    CompletionStage<Map<String, ReadStreamResult>> reads =
        CompletableFuture.completedFuture(new TreeMap<>());
    for (String account : ids) {
      reads =
          reads.thenCombine(
              store.readStream(account),
              (all, read) -> {
                all.put(account, read);
                return all;
              });
    }
    return reads.thenCompose(all -> {
      AppendToStreams checks = AppendToStreams.of();
      for (Map.Entry<String, ReadStreamResult> read : all.entrySet()) {
        checks =
            checks.checking(
                read.getKey(), ExpectedVersion.exactly(read.getValue().currentVersion()));
      }
      return store
          .tryAppendAll(checks)
          .thenApply(outcome ->
              outcome instanceof AppendAllOutcome.Stored
                  ? Optional.of(all.values().stream().mapToLong(Accounts::balance).sum())
                  : Optional.empty());
    });
  }

  private static long balance(ReadStreamResult read) {
    return read.events().stream()
        .map(StreamDomainEvent::payload)
        .mapToLong(amount -> ((JsonNode) amount).longValue())
        .sum();
  }
}
