// SPDX-License-Identifier: Apache-2.0
package io.holdfast.eventstore;

/** The outcome of a call as a value, which may stand for a success or not. */
public interface HasWriteStatus {
  /** Whether the call has stored its events or its change. */
  WriteStatus writeStatus();
}
