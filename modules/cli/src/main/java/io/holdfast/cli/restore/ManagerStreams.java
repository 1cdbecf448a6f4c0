// SPDX-License-Identifier: Apache-2.0
package io.holdfast.cli.restore;

import java.util.List;
import java.util.Optional;

/** The names under which a process manager stores its data. */
final class ManagerStreams {
  private static final String SUBSCRIPTION = ".process";
  private static final String PROGRESS_LOG = ".progress|log";

  private ManagerStreams() {}

  static String subscriptionOf(String manager) {
    return manager + SUBSCRIPTION;
  }

  static String progressLogOf(String manager) {
    return manager + PROGRESS_LOG;
  }

  /** The streams of which one has what the manager has decided. */
  static List<String> decisionsOf(String manager) {
    return List.of(manager + ".start|marks", manager + PROGRESS_LOG);
  }

  /** The manager that has this subscription, if any. */
  static Optional<String> ofSubscription(String name) {
    return without(SUBSCRIPTION, name);
  }

  static Optional<String> ofProgressLog(String streamId) {
    return without(PROGRESS_LOG, streamId);
  }

  static Optional<String> ofProcess(String streamId) {
    return ofSubscription(streamId.substring(0, Math.max(0, streamId.indexOf('|'))));
  }

  private static Optional<String> without(String suffix, String name) {
    return name.endsWith(suffix)
        ? Optional.of(name.substring(0, name.length() - suffix.length()))
        : Optional.empty();
  }
}
