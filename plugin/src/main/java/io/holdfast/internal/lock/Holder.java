// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.lock;

import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * The command that holds a store's lock.
 *
 * <p>A restore takes several commands, and the store stays locked between them. Its holder is then
 * the command that must end it: {@link #RETURNING}, or {@link #cutAt} once that has begun to remove
 * events.
 *
 * @param cut the time after which events are being removed; null if none are
 */
public record Holder(String command, @Nullable Instant cut) {
  /** The command that begins a restore. */
  public static final String PREPARE = "prepare-restore";

  /** The command that ends a restore. */
  public static final String RETURN = "return-to-service";

  public static final Holder RETURNING = of(RETURN);

  private static final String AS_OF = " --as-of ";

  public static Holder of(String command) {
    return new Holder(command, /* cut= */ null);
  }

  public static Holder cutAt(Instant time) {
    return new Holder(RETURN, time);
  }

  /** Reads the column {@code holder}. */
  public static Holder decode(String stored) {
    String[] parts = stored.split(AS_OF, 2);
    return new Holder(parts[0], parts.length == 1 ? null : Instant.parse(parts[1]));
  }

  /** The value of the column {@code holder}, which the previous release reads and writes, too. */
  public String encode() {
    return cut == null ? command : command + AS_OF + cut;
  }

  /** What to do about a lock that stays with this holder. */
  public String remedy() {
    if (cut != null) {
      return ("Only a part of the later events may be removed yet. If that was interrupted, run"
              + " `holdfast %s` again, or begin anew with `holdfast %s`")
          .formatted(encode(), PREPARE);
    } else if (command.equals(RETURN)) {
      return ("If you are restoring it, load the backup first. Then run `holdfast %s`, as"
              + " docs/operations/recovery.md describes")
          .formatted(command);
    }
    return "If that command was interrupted, run `holdfast %s` again, or withdraw it with `holdfast unlock`"
        .formatted(command);
  }
}
