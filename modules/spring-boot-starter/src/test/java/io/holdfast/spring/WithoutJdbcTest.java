// SPDX-License-Identifier: Apache-2.0
package io.holdfast.spring;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.test.ChildJvm;
import io.holdfast.test.Patience;
import java.io.File;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.util.ClassUtils;

/**
 * A filtered class loader would still let the starter's classes link to the optional ones, so this
 * needs a process.
 */
@Tag("slow")
@Tag("tooling")
class WithoutJdbcTest {
  @Test
  void startsSubscriptionsWithoutTheOptionalModule() throws Exception {
    String classPath =
        Stream.of(System.getProperty("java.class.path").split(File.pathSeparator))
            .filter(entry ->
                !entry.matches(".*(holdfast-jdbc|modules.jdbc|spring-jdbc|spring-orm|spring-tx).*"))
            .collect(Collectors.joining(File.pathSeparator));
    ChildJvm child =
        ChildJvm.startSmall(
            "without-jdbc",
            classPath,
            ProcessBuilder.Redirect.PIPE,
            List.of(WithoutJdbcTest.class.getName()));
    try {
      List<String> lines = new CopyOnWriteArrayList<>();
      CompletableFuture<List<String>> ended = new CompletableFuture<>();
      child.readErrors(System.err::println);
      child.readAnswers(lines::add, () -> ended.complete(lines));

      assertThat(Patience.get(ended)).contains("started; has the module: false");
    } finally {
      child.kill();
    }
  }

  public static void main(String[] arguments) {
    new ApplicationContextRunner()
        .withConfiguration(AutoConfigurations.of(HoldfastAutoConfiguration.class))
        .withPropertyValues("holdfast.spring.store=memory")
        .run(context -> {
          assertThat(context).hasSingleBean(DurableSubscriptions.class);
          System.out.println(
              "started; has the module: "
                  + ClassUtils.isPresent("io.holdfast.jdbc.JdbcReadModel", null));
        });
  }
}
