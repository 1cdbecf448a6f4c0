// SPDX-License-Identifier: Apache-2.0
package io.holdfast.it.storeddata;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.cli.HoldfastMain;
import io.holdfast.it.fixtures.Page;
import io.holdfast.test.Patience;
import io.holdfast.testkit.CassandraExtension;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;

/** Runs the commands of a page in a shell, in a folder whose {@code ./holdfast} is the tool. */
record PageShell(String page, Path folder, String keyspace) {
  /** The page's shell block with this index. */
  String block(int index) {
    return Page.ofDocs(page).blocks("sh").get(index).code();
  }

  /** Returns the standard output and the standard error. The exit code must be 0. */
  String run(String commands) throws IOException, InterruptedException {
    InetSocketAddress cassandra = CassandraExtension.shared().contactPoint();
    String tool =
        "#!/bin/sh\nexec '%s' -Xmx256m -XX:+UseSerialGC -XX:TieredStopAtLevel=1 %s \"$@\" --contact-points %s:%s --keyspace %s\n"
            .formatted(
                Path.of(System.getProperty("java.home"), "bin", "java"),
                HoldfastMain.class.getName(),
                cassandra.getHostString(),
                cassandra.getPort(),
                keyspace);
    assertThat(Files.writeString(folder.resolve("holdfast"), tool).toFile().setExecutable(true))
        .isTrue();
    Path output = folder.resolve("output");
    ProcessBuilder shell =
        new ProcessBuilder("sh", "-ec", commands.replace("|| break", "|| exit"))
            .directory(folder.toFile())
            .redirectErrorStream(true)
            .redirectOutput(output.toFile());
    shell.environment().put("CLASSPATH", System.getProperty("java.class.path"));
    Process process = shell.start();
    try {
      assertThat(process.waitFor(Patience.WHOLE_JOB.toSeconds(), TimeUnit.SECONDS)).isTrue();
    } finally {
      process.descendants().forEach(ProcessHandle::destroyForcibly);
      process.destroyForcibly();
    }
    String printed = Files.readString(output);
    assertThat(process.exitValue()).as(printed).isZero();
    return printed;
  }
}
