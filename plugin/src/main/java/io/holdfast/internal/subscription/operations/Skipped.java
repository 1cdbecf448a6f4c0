// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.subscription.operations;

/** The event that an instance has parked for an operator. */
public record Skipped(int instance, String stream, long version) {}
