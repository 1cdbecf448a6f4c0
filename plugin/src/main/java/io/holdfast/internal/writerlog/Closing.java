// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.writerlog;

/** Whether other writers can close a writer's log while it is silent, or have done so. */
public enum Closing {
  /** The writer's build would not notice it. */
  UNSUPPORTED,

  POSSIBLE,

  /** Others have ended the log. The last sweep for late batches is still to come. */
  CLOSED,

  /** Others have ended the log, and have made the last sweep. */
  SWEPT;

  public boolean isClosed() {
    return this == CLOSED || this == SWEPT;
  }
}
