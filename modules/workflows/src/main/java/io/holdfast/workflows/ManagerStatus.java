// SPDX-License-Identifier: Apache-2.0
package io.holdfast.workflows;

import java.util.Optional;

/**
 * A process manager, as one node sees it.
 *
 * @param waitsFor a human-readable description of what the overdue deadlines are waiting for; empty
 *     if there are none
 * @param refusals how many refusals of commands this node has stored since its start
 */
public record ManagerStatus(DeadlineStatus deadlines, Optional<String> waitsFor, long refusals) {}
