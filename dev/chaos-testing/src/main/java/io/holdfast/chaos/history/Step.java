// SPDX-License-Identifier: Apache-2.0
package io.holdfast.chaos.history;

import java.util.Arrays;
import java.util.List;

/**
 * A fault that takes minutes, and that a run schedules if it is long enough. The header of the
 * history names the scheduled steps. A step counts only when the run has observed its result.
 */
public enum Step {
  CLOSED_LOG(Observation.ClosedAlive.class, "closing of a live writer's log"),
  ROLLING_RESTART(Observation.RollingRestart.class, "rolling restart");

  /** The key of the scheduled steps in a header's settings. Its value is a list with commas. */
  public static final String SETTING = "steps";

  private final Class<? extends Observation> result;
  private final String description;

  Step(Class<? extends Observation> result, String description) {
    this.result = result;
    this.description = description;
  }

  /**
   * The steps that a run has scheduled; none for a history without this setting.
   *
   * @throws UnusableHistoryException if it names an unknown step
   */
  public static List<Step> scheduledIn(HistoryRecord.Header header) {
    String names = header.settings().getOrDefault(SETTING, "");
    try {
      return names.isEmpty()
          ? List.of()
          : Arrays.stream(names.split(",", -1)).map(Step::valueOf).toList();
    } catch (IllegalArgumentException e) {
      throw new UnusableHistoryException(
          "the history has the steps '%s', but this build knows only %s; check it with the build that wrote it"
              .formatted(names, List.of(values())),
          e);
    }
  }

  /** Whether the observation is the result of this step. */
  public boolean isShownBy(Observation observation) {
    return result.isInstance(observation);
  }

  /** For people, in lower case. */
  public String description() {
    return description;
  }
}
