// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.workflows.queue;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.holdfast.internal.workflows.common.Host;
import io.holdfast.internal.workflows.common.StageFailures;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/**
 * Knows the processes whose present messages take more than a moment on this node. The subscription
 * does not wait for them, because all other processes would wait, too. Thread-safe.
 */
final class SlowSends {
  private final Host host;

  /** By process, the token of its sending. A process has one turn at a time. */
  @GuardedBy("this")
  private final Map<String, Object> sending = new HashMap<>();

  @GuardedBy("this")
  private final Set<String> slow = new HashSet<>();

  @GuardedBy("this")
  private final Map<String, List<CompletableFuture<Void>>> watchers = new HashMap<>();

  SlowSends(Host host) {
    this.host = host;
  }

  CompletionStage<Boolean> run(String id, Supplier<CompletionStage<Boolean>> send) {
    Object token = new Object();
    synchronized (this) {
      sending.put(id, token);
    }

    var _ = host.sendingTime().thenRun(() -> markSlow(id, token).forEach(it -> it.complete(null)));
    return StageFailures.<Boolean>caught(send).whenComplete((_, _) -> end(id));
  }

  private synchronized List<CompletableFuture<Void>> markSlow(String id, Object token) {
    if (!sending.remove(id, token)) {
      return List.of();
    }
    slow.add(id);
    return List.copyOf(watchers.getOrDefault(id, List.of()));
  }

  private synchronized void end(String id) {
    sending.remove(id);
    slow.remove(id);
  }

  /** Completes when a process is slow, unless the caller's own stage ends first. */
  CompletionStage<Void> watch(String id, CompletionStage<?> until) {
    CompletableFuture<Void> watcher = new CompletableFuture<>();
    synchronized (this) {
      if (slow.contains(id)) {
        return CompletableFuture.completedFuture(null);
      }
      watchers.computeIfAbsent(id, _ -> new ArrayList<>()).add(watcher);
    }

    var _ = until.whenComplete((_, _) -> remove(id, watcher));
    return watcher;
  }

  @SuppressWarnings("UndefinedEquals") // A watcher equals only itself.
  private synchronized void remove(String id, CompletableFuture<Void> watcher) {
    watchers.computeIfPresent(id, (_, all) -> all.remove(watcher) && all.isEmpty() ? null : all);
  }
}
