// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.subscription.handler;

/**
 * The failure of a handler without transactions that knows how far it has come in a batch. The
 * events before the failed one count as handled, and those after it come in batches again. After
 * any other failure, the whole batch is offered one by one.
 */
public final class FailedEventException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  final int index;

  /**
   * @param index the position of the failed event in the batch, from 0
   */
  public FailedEventException(int index, Throwable cause) {
    super("event %s of the batch has failed".formatted(index), cause);
    this.index = index;
  }
}
