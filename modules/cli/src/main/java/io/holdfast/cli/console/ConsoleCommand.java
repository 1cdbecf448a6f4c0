// SPDX-License-Identifier: Apache-2.0
package io.holdfast.cli.console;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.holdfast.cli.common.ExitCode;
import io.holdfast.cli.common.GracefulEnd;
import io.holdfast.cli.common.KeyspaceCommand;
import io.holdfast.cli.common.LocalNode;
import io.holdfast.cli.keyspace.KeyspaceReader;
import io.holdfast.console.internal.http.ConsoleServer;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Serves the web console until the process ends. */
@Command(
    name = "console",
    description =
        "Serves a web page with the keyspace's streams, subscriptions and processes, until Ctrl-C. It joins no cluster, decrypts nothing, and writes nothing without --actions.")
public final class ConsoleCommand extends KeyspaceCommand {
  record Started(String link, boolean actions) {}

  @Option(
      names = "--port",
      paramLabel = "PORT",
      defaultValue = "7628",
      description = "The port; 0 for any free one (default: ${DEFAULT-VALUE}).")
  private int port;

  @Option(
      names = "--host",
      paramLabel = "ADDRESS",
      defaultValue = "127.0.0.1",
      description =
          "The address to listen on (default: ${DEFAULT-VALUE}). Any other than loopback needs a token in the environment variable HOLDFAST_CONSOLE_TOKEN.")
  private String host = "";

  @Option(
      names = "--actions",
      description =
          "Lets the page change subscriptions and their parked events. Each action is logged.")
  private boolean actions;

  @Override
  protected int run(KeyspaceReader keyspace) {
    // A service's configuration must not open this console further than the options say.
    Map<String, Object> options =
        new HashMap<>(Map.of("host", host, "port", port, "actions", actions));
    options.computeIfAbsent("token", name -> System.getenv("HOLDFAST_CONSOLE_TOKEN"));
    Config given = ConfigFactory.parseMap(options).atPath("holdfast.console");
    CountDownLatch stop = new CountDownLatch(1);
    return GracefulEnd.run(stop::countDown, () -> serve(keyspace, given, stop));
  }

  private int serve(KeyspaceReader keyspace, Config given, CountDownLatch stop) {
    try (LocalNode node = actions ? LocalNode.start(keyspace) : LocalNode.startReadOnly(keyspace);
        ConsoleServer server =
            ConsoleServer.start(
                Adapter.toTyped(node.system()),
                given.withFallback(node.system().settings().config()),
                keyspace.store(),
                /* service= */ null)) {
      tell(
          "The console of keyspace '%s' %s. Open this link; press Ctrl-C to stop."
              .formatted(keyspace.keyspace(), actions ? "allows actions" : "is read-only"));
      print(new Started(server.link().toString(), actions), out -> out.println(server.link()));
      stop.await();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    return ExitCode.FINE;
  }
}
