// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.workflows.process;

import io.holdfast.workflows.Input;

/** Stands for a command that can no longer be read, in its {@link Input.Refusal}. */
public record LostCommand(Class<?> type) {}
