// SPDX-License-Identifier: Apache-2.0
package io.holdfast.console.internal.cloudevents;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.zip.GZIPOutputStream;

/** Logs in memory. */
public final class Logs {
  private Logs() {}

  public static List<LogEntry> read(byte[] log, EventLimits limits) throws IOException {
    return read(log, new CloudEventReader.Options(limits, 64 << 20, null, "--option"));
  }

  static List<LogEntry> read(byte[] log, CloudEventReader.Options options) throws IOException {
    List<LogEntry> entries = new ArrayList<>();
    try (CloudEventReader reader = new CloudEventReader(new ByteArrayInputStream(log), options)) {
      for (LogEntry entry = reader.next(); entry != null; entry = reader.next()) {
        entries.add(entry);
      }
    }
    return entries;
  }

  /** One member for each part. */
  public static byte[] gzip(byte[]... parts) throws IOException {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    for (byte[] part : parts) {
      try (GZIPOutputStream out = new GZIPOutputStream(bytes)) {
        out.write(part);
      }
    }
    return bytes.toByteArray();
  }
}
