// SPDX-License-Identifier: Apache-2.0
package io.holdfast.serialization;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import java.util.List;
import org.apache.pekko.util.ByteString;
import org.slf4j.LoggerFactory;

/** Both JSON serializers, each for one class with the type {@code T}. */
enum Serializers {
  JACKSON_2,
  JACKSON_3;

  EventSerializer allowingLoss(Class<?> type) {
    return this == JACKSON_2
        ? JsonEventSerializer.lossless().allowLoss(type).register("T", type).build()
        : Jackson3EventSerializer.lossless().allowLoss(type).register("T", type).build();
  }

  EventSerializer lossless(Class<?> type) {
    return this == JACKSON_2
        ? JsonEventSerializer.lossless().register("T", type).build()
        : Jackson3EventSerializer.lossless().register("T", type).build();
  }

  String write(Object payload) {
    return lossless(payload.getClass()).serialize("T", payload).bytes().utf8String();
  }

  <T> T read(Class<T> type, String json) {
    return type.cast(lossless(type).deserialize("T", stored(json)).get(0).payload());
  }

  static SerializedPayload stored(String json) {
    return new SerializedPayload(SerializedPayload.JSON, ByteString.fromString(json));
  }

  static List<String> warningsOf(Runnable action) {
    Logger logger = (Logger) LoggerFactory.getLogger(JsonEventSerializer.class);
    ListAppender<ILoggingEvent> lines = new ListAppender<>();
    lines.start();
    logger.addAppender(lines);
    try {
      action.run();
    } finally {
      logger.detachAppender(lines);
    }
    return lines.list.stream().map(ILoggingEvent::getFormattedMessage).toList();
  }
}
