// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.workflows.queue;

import io.holdfast.internal.workflows.common.BoundedMap;
import io.holdfast.internal.workflows.process.Definition;
import io.holdfast.internal.workflows.process.ProcessState;
import io.holdfast.internal.workflows.process.StoredMessage;
import io.holdfast.workflows.WorkflowEvent.DeadlineQueued;
import io.holdfast.workflows.Workflows;
import java.time.Instant;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The messages whose failure this node has seen. Unless the manager has the strict order, later
 * messages and inputs overtake them. A node that has not seen a failure tries the message first.
 * Thread-safe.
 */
public final class FailedMessages {
  private static final Logger LOG = LoggerFactory.getLogger(Workflows.class);

  private final Definition<?, ?> definition;
  private final AtomicBoolean hasWarned = new AtomicBoolean();

  /** By process and message id, the time of the last failure. */
  private final Map<String, Map<String, Long>> byProcess = BoundedMap.of(10_000);

  public FailedMessages(Definition<?, ?> definition) {
    this.definition = definition;
  }

  /** Also forgets the process's messages that have got their answers. */
  void add(StoredMessage message, ProcessState<?> state, long timeMillis) {
    Map<String, Long> failed =
        byProcess.computeIfAbsent(message.processId(), id -> new ConcurrentHashMap<>());
    failed.keySet().removeIf(id -> !state.awaits(id));
    failed.put(message.id(), timeMillis);
  }

  public boolean hasAnyOf(String processId) {
    return byProcess.containsKey(processId);
  }

  boolean mayBeOvertaken() {
    return !definition.isStrict();
  }

  /** The ids of the open messages that have failed after a time, and may be overtaken. */
  public Set<String> toOvertake(String processId, ProcessState<?> state, long afterMillis) {
    return byProcess.getOrDefault(processId, Map.of()).entrySet().stream()
        .filter(it -> mayBeOvertaken() && it.getValue() > afterMillis && state.awaits(it.getKey()))
        .map(Map.Entry::getKey)
        .collect(Collectors.toSet());
  }

  public void warnOfOvertaking(String processId) {
    if (!hasWarned.getAndSet(true)) {
      LOG.warn(
          "In process '{}' of '{}', a later message or event overtakes a message that has failed."
              + " To keep their order, add inStrictOrder() to the manager. This is logged only once",
          processId,
          definition.name());
    }
  }

  /** Call this for an entry that has nothing to deliver. */
  void warnIfDropped(DeadlineQueued entry, ProcessState<?> state) {
    Map<String, Long> failed = byProcess.getOrDefault(entry.processId(), Map.of());
    boolean isDropped =
        state.firstVersion() > entry.version()
            ? entry.failures() > 0
            : mayBeOvertaken()
                && state
                    .droppedDeadlines()
                    .filter(it -> it.dueMillis() == entry.dueMillis())
                    .anyMatch(it -> entry.failures() > 0 || failed.containsKey(it.id()));
    if (isDropped) {
      LOG.warn(
          "The deadline of process '{}' of '{}' for {} has failed, and is never delivered, because"
              + " the process has ended or is deleted. If it was still owed, make up for it by hand.{}",
          entry.processId(),
          definition.name(),
          Instant.ofEpochMilli(entry.dueMillis()),
          mayBeOvertaken() ? " With inStrictOrder(), a process waits for such a deadline" : "");
    }
  }
}
