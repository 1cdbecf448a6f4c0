// SPDX-License-Identifier: Apache-2.0
package io.holdfast.eventstore.entity;

import com.typesafe.config.Config;
import java.time.Duration;
import org.apache.pekko.actor.typed.ActorSystem;

/**
 * The section {@code holdfast.event-store}, parsed and checked. Immutable.
 *
 * @deprecated Pass the actor system or its {@link Config} instead, and read settings from there.
 */
@Deprecated
public final class StreamEntitySettings {
  final io.holdfast.internal.entity.EventStoreSettings parsed;
  private final Config config;

  private StreamEntitySettings(Config config) {
    this.parsed = io.holdfast.internal.entity.EventStoreSettings.of(config);
    this.config = config;
  }

  /** The settings of an actor system; see {@link #of(Config)}. */
  public static StreamEntitySettings of(ActorSystem<?> system) {
    return of(system.settings().config());
  }

  /**
   * The settings of a configuration that includes {@code reference.conf}.
   *
   * @throws IllegalArgumentException if a value is out of range
   */
  public static StreamEntitySettings of(Config root) {
    return new StreamEntitySettings(root);
  }

  /** The whole configuration that the settings come from. */
  public Config config() {
    return config;
  }

  public String journal() {
    return parsed.journal();
  }

  public String entityType() {
    return parsed.entityType();
  }

  public String role() {
    return parsed.role();
  }

  public int numberOfShards() {
    return parsed.numberOfShards();
  }

  public Duration passivateAfter() {
    return parsed.passivateAfter();
  }

  public int maxPendingAppends() {
    return parsed.maxPendingAppends();
  }

  public int maxPendingBytes() {
    return parsed.maxPendingBytes();
  }

  public int maxWriteBytes() {
    return parsed.maxWriteBytes();
  }

  public int maxReadEvents() {
    return parsed.maxReadEvents();
  }

  public Duration appendTimeout() {
    return parsed.appendTimeout();
  }

  public Duration readTimeout() {
    return parsed.readTimeout();
  }

  public Duration journalTimeout() {
    return parsed.journalTimeout();
  }
}
