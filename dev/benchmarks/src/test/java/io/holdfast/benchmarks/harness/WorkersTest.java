// SPDX-License-Identifier: Apache-2.0
package io.holdfast.benchmarks.harness;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.benchmarks.load.Load;
import io.holdfast.benchmarks.subject.Subject;
import java.lang.reflect.Method;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class WorkersTest {
  interface Divider {
    List<Long> divide(Duration time, List<Long> divisors) throws Exception;
  }

  record Start(long offset) implements Worker<Divider> {
    @Override
    public Divider start() {
      return (time, divisors) ->
          divisors.stream().map(by -> offset + time.toMillis() / by).toList();
    }
  }

  @Tag("slow")
  @Tag("tooling")
  @Test
  void aCallReturnsItsResultOrNamesItsFailure() throws Exception {
    try (Workers workers = new Workers(List.of("-Xms32m", "-Xmx64m"))) {
      WorkerProcess<Divider> process =
          workers.start(
              "divider", System.getProperty("java.class.path"), Divider.class, new Start(1));
      Divider divider = process.remote();

      assertThatThrownBy(() -> divider.divide(Duration.ZERO, List.of(0L)))
          .hasMessageContaining("divider failed: java.lang.ArithmeticException");
      assertThat(divider.divide(Duration.ofSeconds(1), List.of(2L, 4L)))
          .containsExactly(501L, 251L);
    }
  }

  @Test
  void callsOfCompareHaveTheFormThatOtherBuildsRead() throws Exception {
    Method measure = Subject.class.getMethod("measure", Load.class, Duration.class);
    Object[] arguments = {new Load.Occupy(7), Duration.ofSeconds(2)};

    assertThat(WorkerCalls.encode(measure, arguments).replace('"', '`'))
        .isEqualTo("{`@type`:`measure`,`load`:{`@type`:`occupy`,`streams`:7},`windowMillis`:2000}");
    assertThat(WorkerCalls.JSON.readValue("{\"values\":{\"a\":1}}", Figures.class))
        .isEqualTo(new Figures(Map.of("a", 1.0)));
  }
}
