// SPDX-License-Identifier: Apache-2.0
package io.holdfast.jdbc;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.HexFormat;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The tables of the {@link Ledger}. */
final class LedgerSchema {
  // With the name first in the key of holdfast_streams, a planner without statistics reads all rows
  // of the name.
  static final List<String> STATEMENTS =
      List.of(
          """
          CREATE TABLE IF NOT EXISTS holdfast_offsets (
            read_model VARCHAR(255) NOT NULL,
            instance_nr INT NOT NULL,
            feed_offset TEXT NOT NULL,
            PRIMARY KEY (read_model, instance_nr))""",
          """
          CREATE TABLE IF NOT EXISTS holdfast_streams (
            read_model VARCHAR(255) NOT NULL,
            stream_key VARCHAR(255) NOT NULL,
            version BIGINT NOT NULL,
            PRIMARY KEY (stream_key, read_model))""",
          """
          CREATE TABLE IF NOT EXISTS holdfast_batches (
            read_model VARCHAR(255) NOT NULL,
            id BIGINT NOT NULL,
            instance_nr INT NOT NULL,
            instances INT NOT NULL,
            versions TEXT NOT NULL,
            PRIMARY KEY (read_model, id))""",
          """
          CREATE TABLE IF NOT EXISTS holdfast_parked (
            read_model VARCHAR(255) NOT NULL,
            stream_key VARCHAR(255) NOT NULL,
            version BIGINT NOT NULL,
            encoded_stream_id TEXT NOT NULL,
            PRIMARY KEY (read_model, stream_key, version))""");

  private static final int MAX_KEY_LENGTH = 255;

  private LedgerSchema() {}

  /** The key of a name or a stream id: the text itself if it is plain, otherwise its hash. */
  static String key(String text) {
    if (isPlain(text)) {
      return text;
    }
    try {
      return "#"
          + HexFormat.of()
              .formatHex(MessageDigest.getInstance("SHA-256").digest(text.getBytes(UTF_8)));
    } catch (NoSuchAlgorithmException e) {
      throw new AssertionError("every JDK has SHA-256", e);
    }
  }

  /** Whether the text fits a key in any character set, has no white space, and is unlike a hash. */
  private static boolean isPlain(String text) {
    for (int i = 0; i < text.length(); i++) {
      if (text.charAt(i) < '!' || text.charAt(i) > '~') {
        return false;
      }
    }
    return !text.isEmpty() && text.length() <= MAX_KEY_LENGTH && text.charAt(0) != '#';
  }

  /** Makes sure that the tables exist. If they do, this needs no right to create tables. */
  static void require(Connection connection, boolean mayCreate) throws SQLException {
    List<String> read =
        List.of(
            "SELECT 1 FROM holdfast_offsets, holdfast_streams, holdfast_batches, holdfast_parked WHERE 1 = 0");
    SQLException failure = attempt(connection, read);
    if (failure != null && mayCreate) {
      failure = attempt(connection, STATEMENTS);
    }
    // Another instance may have created them at the same time.
    if (failure != null && attempt(connection, read) != null) {
      throw new SQLException(
          "the tables holdfast_offsets, holdfast_streams, holdfast_batches and holdfast_parked cannot be read. If they are missing, run the script of JdbcReadModel.schema(): "
              + failure.getMessage(),
          failure);
    }
  }

  private static @Nullable SQLException attempt(Connection connection, List<String> script)
      throws SQLException {
    try (Statement statement = connection.createStatement()) {
      for (String sql : script) {
        statement.execute(sql);
      }
      connection.commit();
      return null;
    } catch (SQLException e) {
      connection.rollback();
      return e;
    }
  }
}
