// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.settings;

import java.util.regex.Pattern;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.event.EventStream;
import org.apache.pekko.event.LogMarker;
import org.apache.pekko.event.Logging;
import org.apache.pekko.event.slf4j.Slf4jLoggingFilter;

/**
 * For a node that forms a cluster of its own: leaves out Pekko's INFO lines on that cluster, unless
 * the level is DEBUG. {@link LoneNode} decides whether it is used, and Pekko creates it by name.
 */
public final class LoneNodeLogFilter extends Slf4jLoggingFilter {
  private static final Pattern CLUSTER =
      Pattern.compile("org\\.apache\\.pekko\\.(cluster|remote|actor\\.CoordinatedShutdown).*");

  private final EventStream events;

  public LoneNodeLogFilter(ActorSystem.Settings settings, EventStream events) {
    super(settings, events);
    this.events = events;
  }

  @Override
  public boolean isInfoEnabled(Class<?> logger, String source) {
    return super.isInfoEnabled(logger, source) && isWanted(logger);
  }

  @Override
  public boolean isInfoEnabled(Class<?> logger, String source, LogMarker marker) {
    return super.isInfoEnabled(logger, source, marker) && isWanted(logger);
  }

  private boolean isWanted(Class<?> logger) {
    return events.logLevel() == Logging.DebugLevel()
        || !CLUSTER.matcher(logger.getName()).matches();
  }
}
