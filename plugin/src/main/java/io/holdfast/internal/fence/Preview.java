// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.fence;

import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;

/**
 * Shows the probable result of one {@link Writer#read} while its last check is in flight, so that
 * the caller can read the events meanwhile. Only the stream's running operation uses it.
 *
 * <p>The caller may use those events only if that same check <em>confirms</em> the preview: they
 * were then settled when it was shown. An equal result is not enough. A claim may have cleared the
 * last batch, and the new owner may have stored another one in its place.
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
    return check.thenApply(
        holds -> {
          if (holds) {
            onConfirmed.run();
          }
          return holds;
        });
  }
}
