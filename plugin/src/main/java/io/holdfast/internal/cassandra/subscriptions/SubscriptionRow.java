// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.cassandra.subscriptions;

import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * The definition of a durable subscription.
 *
 * @param instances the number of slice ranges that share the subscription's work
 * @param generation changes with each reset and each new number of instances, a time UUID
 * @param beginsAt the offset where the generation begins, as a string
 * @param paused whether the subscription's instances are paused
 * @param firstInstances the number at the first start; 0 if the number has never changed
 * @param nextInstances the number that the instances are to change to; 0 if there is none
 * @param build the build whose nodes may pass events; null if none was stored
 * @param interruption changes with each request to give up calls of the handler
 * @param pauseStamp the write time of {@code paused}
 */
public record SubscriptionRow(
    int instances,
    UUID generation,
    String beginsAt,
    boolean paused,
    int firstInstances,
    int nextInstances,
    @Nullable String build,
    @Nullable UUID interruption,
    long pauseStamp) {}
