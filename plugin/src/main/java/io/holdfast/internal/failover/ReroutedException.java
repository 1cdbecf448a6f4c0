// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.failover;

import java.util.concurrent.TimeoutException;

/** An attempt was abandoned, because requests to its stream now take another route. */
public final class ReroutedException extends TimeoutException {
  private static final long serialVersionUID = 1L;

  public ReroutedException(String streamId) {
    super("stream '%s' has moved before it answered".formatted(streamId));
  }
}
