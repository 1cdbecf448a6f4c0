// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.entity;

import io.holdfast.internal.query.StreamReader;
import java.util.List;
import java.util.function.BiFunction;
import org.apache.pekko.actor.typed.ActorSystem;

/** The journals of persistent actors. A stream entity would take an id over from its actor. */
public final class ActorStreams extends ReadOnlyStreams {
  public static final String READ_ONLY =
      "ActorEvents can only be read; send the persistent actor a command instead";

  /** See {@link StreamReader#ofActors}. */
  public ActorStreams(
      ActorSystem<?> system, String store, BiFunction<Object, String, List<?>> adapter) {
    super(
        system,
        end -> StreamReader.ofActors(system.classicSystem(), store, end, adapter),
        READ_ONLY);
  }
}
