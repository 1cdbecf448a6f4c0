// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.fence;

import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;

/**
 * Saves a reader a round trip. It passes on the probable result of one {@link Writer#read} while
 * the last check is still in flight, so that the caller can already read the events. Only the
 * stream's running operation uses it.
 *
 * <p>The caller may use those events only if that same check succeeds, and so confirms the preview.
 * An equal final result is not enough: a takeover may have deleted the last batch, and the new
 * owner may have stored another one with the same versions.
 */
public final class Preview {
  private final Consumer<RecoveredStream> onShown;
  private final Runnable onConfirmed;
  private boolean isShown;

  /** Each callback runs at most once, before the read ends. */
  public Preview(Consumer<RecoveredStream> onShown, Runnable onConfirmed) {
    this.onShown = onShown;
    this.onConfirmed = onConfirmed;
  }

  public static Preview unused() {
    return new Preview(state -> {}, () -> {});
  }

  /** Shows a state, unless one was shown before. Returns the result of the state's check. */
  CompletionStage<Boolean> showDuring(CompletionStage<Boolean> check, RecoveredStream state) {
    if (isShown) {
      return check;
    }
    isShown = true;
    onShown.accept(state);
    return check.thenApply(holds -> {
      if (holds) {
        onConfirmed.run();
      }
      return holds;
    });
  }
}
