// SPDX-License-Identifier: Apache-2.0
package io.holdfast.workflows;

import io.holdfast.eventstore.EventStore;
import io.holdfast.eventstore.decider.StateSnapshots;
import io.holdfast.internal.workflows.process.ProcessSnapshots;
import io.holdfast.it.wrapping.ShippedWrapperContract;

class ProcessSnapshotsTest extends ShippedWrapperContract {
  @Override
  protected EventStore around(EventStore store) {
    return new ProcessSnapshots<>(
        store, ProcessManager.named("Any").definition(), StateSnapshots.of("any", 1, Void.class));
  }
}
