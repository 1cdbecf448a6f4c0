// SPDX-License-Identifier: Apache-2.0
package io.holdfast.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.holdfast.cli.common.ConnectionOptions;
import io.holdfast.cli.keyspace.AllReplicas;
import io.holdfast.cli.keyspace.KeyspaceReader;
import java.io.ByteArrayInputStream;
import java.io.InputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.CancellationException;
import java.util.function.Supplier;
import java.util.stream.Stream;
import picocli.CommandLine;

/** Runs commands as the tool does. */
public record Tool(InetSocketAddress cassandra, String keyspace) {
  /** The output of a command, and its exit code. */
  public record Result(int code, String out, String err) {
    public JsonNode json() throws JsonProcessingException {
      return new ObjectMapper().readTree(out);
    }
  }

  /** The option that lets {@code schema print} print a keyspace with one replica. */
  static final String ONE_REPLICA = "--config=src/test/resources/one-replica.conf";

  /** The CQL that creates the keyspace, with one replica, and its tables. */
  public String printSchema() {
    Result printed = run("schema", "print", ONE_REPLICA);
    assertThat(printed.code()).as(printed.err()).isZero();
    return printed.out();
  }

  /** Runs a command with the options that name the keyspace. */
  public Result run(String... arguments) {
    return exactly(withConnection(arguments));
  }

  /** Runs a command with no other options than these. */
  static Result exactly(String... arguments) {
    return exactly(new StringWriter(), arguments);
  }

  /** Runs a command that fails when it reports this progress. */
  public Result failingAt(String progress, String... arguments) {
    StringWriter err =
        new StringWriter() {
          @Override
          public void write(String text, int offset, int length) {
            if (text.startsWith(progress)) {
              throw new CancellationException("crashed");
            }
            super.write(text, offset, length);
          }
        };
    return exactly(err, withConnection(arguments));
  }

  private static Result exactly(StringWriter err, String... arguments) {
    StringWriter out = new StringWriter();
    CommandLine command =
        HoldfastMain.commandLine().setOut(new PrintWriter(out)).setErr(new PrintWriter(err));
    int code = command.execute(arguments);
    return new Result(code, out.toString(), err.toString());
  }

  /** Runs a command, and answers its question. */
  public Result answering(String answer, String... arguments) {
    return answering(answer, () -> run(arguments));
  }

  /** Runs a command with no other options than these, and confirms its change. */
  public static Result confirming(List<String> arguments) {
    return answering("y\n", () -> exactly(arguments.toArray(String[]::new)));
  }

  /** Runs a command, does something while it waits for the answer, and then confirms. */
  public Result confirmingAfter(Runnable meanwhile, String... arguments) {
    InputStream slow =
        new ByteArrayInputStream("y\n".getBytes(StandardCharsets.UTF_8)) {
          @Override
          public synchronized int read(byte[] bytes, int offset, int length) {
            meanwhile.run();
            return super.read(bytes, offset, length);
          }
        };
    return answering(slow, () -> run(arguments));
  }

  private static Result answering(String answer, Supplier<Result> command) {
    return answering(new ByteArrayInputStream(answer.getBytes(StandardCharsets.UTF_8)), command);
  }

  private static Result answering(InputStream answer, Supplier<Result> command) {
    InputStream before = System.in;
    System.setIn(answer);
    try {
      return command.get();
    } finally {
      System.setIn(before);
    }
  }

  /** Connects to the keyspace as commands do. */
  public KeyspaceReader open() {
    return CommandLine.populateCommand(new ConnectionOptions(), connection()).open();
  }

  /** Connects as {@code prepare-restore} does, with these further options. */
  AllReplicas connectToAllReplicas(String... options) {
    ConnectionOptions connection =
        CommandLine.populateCommand(new ConnectionOptions(), withConnection(options));
    return AllReplicas.connect(connection.config(), connection.store());
  }

  private String[] withConnection(String... arguments) {
    return Stream.concat(Stream.of(arguments), Stream.of(connection())).toArray(String[]::new);
  }

  private String[] connection() {
    return new String[] {
      "--contact-points",
      cassandra.getHostString() + ":" + cassandra.getPort(),
      "--keyspace",
      keyspace
    };
  }
}
