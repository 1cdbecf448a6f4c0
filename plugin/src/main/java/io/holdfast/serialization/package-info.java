// SPDX-License-Identifier: Apache-2.0
/**
 * Serialization of events: the events that clients send, the recorded events, and the serializers
 * that convert a payload object to bytes and back. This package does not depend on actors, tables
 * or any other part of Holdfast.
 */
@NullMarked
package io.holdfast.serialization;

import org.jspecify.annotations.NullMarked;
