// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.settings;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import io.holdfast.internal.cassandra.session.CassandraSettings;
import io.holdfast.test.ChildJvm;
import io.holdfast.test.Patience;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** The parallel collector reports another size of the heap when it resizes its survivor spaces. */
class ChangingHeapTest {
  /** A store does not open unless its limits equal those that its actor system has read before. */
  @Test
  void theDefaultLimitsOfReadsStayTheSame() throws Exception {
    ChildJvm child =
        ChildJvm.start(
            "heap",
            System.getProperty("java.class.path"),
            ProcessBuilder.Redirect.INHERIT,
            List.of("-Xms96m", "-Xmx96m", "-XX:+UseParallelGC", Child.class.getName()));
    List<String> limits = new ArrayList<>();
    CompletableFuture<Void> ended = new CompletableFuture<>();
    try {
      child.readAnswers(limits::add, () -> ended.complete(null));
      Patience.get(ended);
    } finally {
      child.kill();
    }
    assertThat(limits).hasSize(2).containsOnly(limits.get(0));
  }

  /** Prints the limits before and after a change. */
  static final class Child {
    private Child() {}

    public static void main(String[] arguments) {
      Section cassandra = Section.of(ConfigFactory.load(), "holdfast.cassandra");
      System.out.println(CassandraSettings.reads(cassandra));
      long before = Runtime.getRuntime().maxMemory();
      List<byte[]> survivors = new ArrayList<>();
      while (Runtime.getRuntime().maxMemory() == before) {
        survivors.add(new byte[10_000]);
        if (survivors.size() == 1_000) {
          survivors.clear();
        }
      }
      System.out.println(CassandraSettings.reads(cassandra));
    }
  }
}
