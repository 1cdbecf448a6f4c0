// SPDX-License-Identifier: Apache-2.0
/**
 * Orders the open messages of each process. {@code QueueRun} has the rules, {@code ProcessQueues}
 * gives each process its turns, and {@code WaitingInputs} keeps the events that wait among the
 * messages.
 */
@NullMarked
package io.holdfast.internal.workflows.queue;

import org.jspecify.annotations.NullMarked;
