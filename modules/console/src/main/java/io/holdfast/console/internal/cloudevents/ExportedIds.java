// SPDX-License-Identifier: Apache-2.0
package io.holdfast.console.internal.cloudevents;

import io.holdfast.eventstore.CloudEventWriter;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The sources and ids in which {@link CloudEventWriter} names an event's stream and version. */
final class ExportedIds {
  private static final String PLACE = "holdfast:[^/]+/\\d+";
  private static final Pattern SOURCE = Pattern.compile("holdfast|" + PLACE);
  private static final Pattern BEFORE_ID = Pattern.compile("(?s)^" + PLACE + "/(?=.)");

  private static final Pattern VERSION = Pattern.compile("(?s)holdfast:[^/]+/(\\d{1,11})(/.+)?");

  private ExportedIds() {}

  /** The version that a source or an id names; 0 for none. */
  static long version(String attribute) {
    Matcher place = VERSION.matcher(attribute);
    return place.matches() ? Long.parseLong(place.group(1)) : 0;
  }

  /** Whether an export of this build, or of an earlier one, has made the source up. */
  static boolean isOwnSource(String source) {
    return SOURCE.matcher(source).matches();
  }

  /** The event's id in the attribute {@code id}. */
  static String eventId(String attribute) {
    return BEFORE_ID.matcher(attribute).replaceFirst("");
  }
}
