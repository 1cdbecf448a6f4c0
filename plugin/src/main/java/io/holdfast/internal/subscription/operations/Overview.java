// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.subscription.operations;

import java.util.List;
import java.util.Optional;

/**
 * The stored state of a subscription.
 *
 * @param isReadModel whether it is a read model in SQL
 * @param retired explains its deletion or renaming. It then has no instances
 */
public record Overview(
    String name,
    boolean paused,
    boolean isReadModel,
    Optional<String> retired,
    List<InstanceReport> instances) {}
