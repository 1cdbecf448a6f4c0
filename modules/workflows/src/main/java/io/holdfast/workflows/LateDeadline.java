// SPDX-License-Identifier: Apache-2.0
package io.holdfast.workflows;

import java.time.Instant;

/**
 * A deadline or a timed command that is overdue or failing; see {@link Workflows#lateDeadlines}.
 *
 * @param version its position in the stream of its process
 * @param failures how many times it has failed; 0 if it is only waiting
 */
public record LateDeadline(String processId, long version, Instant due, int failures) {}
