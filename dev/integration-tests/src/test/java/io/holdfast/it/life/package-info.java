// SPDX-License-Identifier: Apache-2.0
/**
 * One small shop, written on the public API as the manual teaches, and taken through its life.
 *
 * <ul>
 *   <li>The service: {@code Customers}, {@code Wallets}, {@code Orders}, {@code Managers}, {@code
 *       Tables}, {@code Visits} and {@code OrderTopic}. A {@code Node} runs one {@code Build} of
 *       it.
 *   <li>Its operators: {@code Deployment} and {@code Restore}. {@code Life} has the stages.
 *   <li>Its clients: {@code Traffic}, which keeps {@code Receipts}.
 *   <li>The {@code Oracle} compares the receipts with streams, tables and the topic.
 * </ul>
 *
 * <p>To add a feature, use it in the service, and give the oracle its business rule.
 */
@NullMarked
package io.holdfast.it.life;

import org.jspecify.annotations.NullMarked;
