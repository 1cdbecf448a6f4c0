// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.subscription.operations;

/**
 * The result of an operator's change.
 *
 * @param isSeen false if the change is only stored, for example because no node runs the
 *     subscription
 * @param text says what has happened, in whole sentences
 */
public record ChangeResult(boolean isSeen, String text) {}
