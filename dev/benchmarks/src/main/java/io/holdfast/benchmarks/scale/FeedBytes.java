// SPDX-License-Identifier: Apache-2.0
package io.holdfast.benchmarks.scale;

import io.holdfast.benchmarks.database.Contact;
import io.holdfast.test.TcpRelay;
import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A relay to Cassandra that counts the bytes of its answers to reads of logs, copies and events.
 */
final class FeedBytes implements AutoCloseable {
  private static final Pattern FEED_READ =
      Pattern.compile("SELECT .* FROM \\S+\\.(commit_log|event_copies|events) ");
  private static final int HEADER_BYTES = 9;
  private static final byte RESULT = 8;
  private static final byte PREPARE = 9;
  private static final byte EXECUTE = 10;

  /** A frame of the native protocol, version 4. */
  private record Frame(short stream, byte opcode, ByteBuffer body) {
    ByteBuffer statementId(int index) {
      return body.slice(index + Short.BYTES, body.getShort(index));
    }
  }

  private final Map<ByteBuffer, String> tablesOfStatements = new ConcurrentHashMap<>();
  private final Map<String, Long> bytes = new ConcurrentHashMap<>();
  private final TcpRelay relay;

  FeedBytes(Contact cassandra) {
    relay =
        TcpRelay.start(new InetSocketAddress(cassandra.host(), cassandra.port()), this::connection);
  }

  /** The settings of a node whose reads are counted. */
  String settings() {
    return
"""
datastax-java-driver.basic.contact-points = ["127.0.0.1:%s"]
datastax-java-driver.advanced.protocol { version = V4, compression = none }
"""
        .formatted(relay.port());
  }

  /** The bytes since the last call, by table. */
  Map<String, Long> take() {
    Map<String, Long> taken = new TreeMap<>(bytes);
    bytes.clear();
    return taken;
  }

  private TcpRelay.Connection connection() {
    Map<Short, Frame> requests = new ConcurrentHashMap<>();
    return new TcpRelay.Connection(
        pump(request -> requests.put(request.stream(), request)),
        pump(answer -> {
          Frame request = requests.remove(answer.stream());
          if (request != null && answer.opcode() == RESULT) {
            answered(request, answer);
          }
        }));
  }

  private void answered(Frame request, Frame answer) {
    if (request.opcode() == PREPARE) {
      Matcher read = FEED_READ.matcher(StandardCharsets.ISO_8859_1.decode(request.body()));
      if (read.find()) {
        tablesOfStatements.put(answer.statementId(Integer.BYTES), read.group(1));
      }
    } else if (request.opcode() == EXECUTE) {
      String table = tablesOfStatements.get(request.statementId(0));
      if (table != null) {
        bytes.merge(table, (long) HEADER_BYTES + answer.body().limit(), Long::sum);
      }
    }
  }

  private static TcpRelay.Pump pump(Consumer<Frame> watcher) {
    return (from, to) -> {
      DataInputStream frames = new DataInputStream(new BufferedInputStream(from));
      byte[] header = new byte[HEADER_BYTES];
      while (true) {
        frames.readFully(header);
        int length = ByteBuffer.wrap(header).getInt(5);
        byte[] frame = Arrays.copyOf(header, HEADER_BYTES + length);
        frames.readFully(frame, HEADER_BYTES, length);
        ByteBuffer whole = ByteBuffer.wrap(frame);
        watcher.accept(
            new Frame(whole.getShort(2), whole.get(4), whole.slice(HEADER_BYTES, length)));
        to.write(frame);
      }
    };
  }

  @Override
  public void close() {
    relay.close();
  }
}
