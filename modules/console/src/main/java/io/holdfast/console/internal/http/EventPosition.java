// SPDX-License-Identifier: Apache-2.0
package io.holdfast.console.internal.http;

/** The place of an event in the store. */
record EventPosition(String streamId, long version) {}
