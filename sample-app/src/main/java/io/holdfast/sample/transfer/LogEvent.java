// SPDX-License-Identifier: Apache-2.0
package io.holdfast.sample.transfer;

import com.fasterxml.jackson.databind.JsonNode;
import io.holdfast.console.internal.cloudevents.Place;
import io.holdfast.eventstore.NewEvent;

/** An event of a log that is imported, with its place in the log. */
record LogEvent(Place place, NewEvent<JsonNode> event) {}
