// SPDX-License-Identifier: Apache-2.0
package io.holdfast.benchmarks.scale;

import com.datastax.oss.driver.api.core.CqlSession;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigRenderOptions;
import io.holdfast.benchmarks.database.Contact;
import io.holdfast.benchmarks.subject.HoldfastNode;
import io.holdfast.benchmarks.subject.WriterSystem;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.pekko.persistence.Persistence;

/** Many journals make their first write at once, and then stop at once. Each is one writer. */
final class WriterStarts implements ScaleCase {

  private static final String KEYSPACE = "starts";

  @Override
  public int replicas() {
    return 3;
  }

  @Override
  public void run(Contact cassandra, Counts counts) throws Exception {
    try (CqlSession session = cassandra.connect()) {
      for (int writers : new int[] {30, 100}) {
        String name = writers + " writers at once on three replicas: ";
        try (WriterSystem node = HoldfastNode.start(cassandra, KEYSPACE, journals(writers))) {
          IntStream.range(0, writers)
              .forEach(i ->
                  Persistence.get(node.system()).journalFor(journal(i), ConfigFactory.empty()));
          long began = System.nanoTime();
          List<CompletableFuture<Boolean>> writes =
              IntStream.range(0, writers)
                  .mapToObj(i -> OneWrite.start(node, writers + "-" + i, journal(i)))
                  .toList();
          int failed = 0;
          for (CompletableFuture<Boolean> write : writes) {
            failed += write.get(5, TimeUnit.MINUTES) ? 0 : 1;
          }
          counts.atMost(name + "first writes that fail", failed, 0);
          counts.atMost(
              name + "seconds until the last answer", (System.nanoTime() - began) / 1e9, 15);
        }
        counts.atMost(
            name + "count as crashed after their stop", FormerWriters.open(session, KEYSPACE), 0);
      }
    }
  }

  private static String journal(int index) {
    return "holdfast.journal-" + index;
  }

  private static String journals(int count) {
    String section =
        ConfigFactory.load().getObject("holdfast.journal").render(ConfigRenderOptions.concise());
    return IntStream.range(0, count)
        .mapToObj(i -> journal(i) + " = " + section + "\n")
        .collect(
            Collectors.joining(
                "", "pekko.persistence.max-concurrent-recoveries = " + count + "\n", ""));
  }
}
