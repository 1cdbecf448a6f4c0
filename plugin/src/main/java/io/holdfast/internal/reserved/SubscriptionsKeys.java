// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.reserved;

/** The reserved values of {@code subscriptions.build}. A build begins with its hexadecimal id. */
public final class SubscriptionsKeys {
  /** Begins a retirement, which replaces the build while a name is deleted or renamed. */
  public static final String RETIREMENT_PREFIX = "! ";

  private SubscriptionsKeys() {}
}
