// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.entity;

import java.lang.reflect.RecordComponent;
import java.time.Clock;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The settings and the clock with which a node hosts streams. All event stores of one entity type
 * share their actors, so a further store must not ask for others.
 */
record HostSetup(EventStoreSettings settings, InstantSource clock) {
  /** Throws an exception that lists all differences. Without a wanted clock, any will do. */
  void requireSame(EventStoreSettings wanted, @Nullable InstantSource wantedClock) {
    List<String> others = new ArrayList<>();
    if (wantedClock != null && !isSame(wantedClock, clock)) {
      others.add("the clock %s, not %s".formatted(clock, wantedClock));
    }
    for (RecordComponent setting : EventStoreSettings.class.getRecordComponents()) {
      Object here = value(setting, settings);
      Object there = value(setting, wanted);
      if (!there.equals(here)) {
        others.add("%s %s, not %s".formatted(setting.getName(), here, there));
      }
    }
    if (!others.isEmpty()) {
      throw new IllegalStateException(
          ("this actor system hosts the streams of entity type '%s' already, with %s. A further"
                  + " EventStore shares the clock and the settings of the first, and may have a"
                  + " serializer and ids of its own: leave the rest out, or start a store with a"
                  + " keyspace of its own, with config(…)")
              .formatted(settings.entityType(), String.join("; with ", others)));
    }
  }

  /** Java has several classes for the system's clock, and one for each time zone. */
  private static boolean isSame(InstantSource one, InstantSource other) {
    return one.equals(other) || (isSystemClock(one) && isSystemClock(other));
  }

  private static boolean isSystemClock(InstantSource clock) {
    return clock.equals(InstantSource.system()) || clock.getClass() == Clock.systemUTC().getClass();
  }

  private static Object value(RecordComponent setting, EventStoreSettings of) {
    try {
      return setting.getAccessor().invoke(of);
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException(e);
    }
  }
}
