// SPDX-License-Identifier: Apache-2.0
package io.holdfast.chaos.run;

import com.datastax.oss.driver.api.core.DefaultConsistencyLevel;
import com.datastax.oss.driver.api.core.cql.Row;
import com.datastax.oss.driver.api.core.cql.SimpleStatement;
import io.holdfast.internal.fence.Tail;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import net.bytebuddy.asm.Advice;

/**
 * The code of the planted bugs. It is copied into methods of Holdfast, so it can use nothing of
 * this package. The method uses or returns the values that this code assigns.
 */
@SuppressWarnings({"UnusedVariable", "unused", "ParameterReassignment"})
final class PlantedCode {
  private PlantedCode() {}

  static final class NoVersion {
    @Advice.OnMethodExit
    static void exit(@Advice.Return(readOnly = false) OptionalLong version) {
      version = OptionalLong.empty();
    }
  }

  static final class ReadAtOne {
    @Advice.OnMethodExit
    static void exit(@Advice.Return(readOnly = false) SimpleStatement statement) {
      if (statement.getQuery().startsWith("SELECT")) {
        statement = statement.setConsistencyLevel(DefaultConsistencyLevel.ONE);
      }
    }
  }

  static final class NothingDone {
    @Advice.OnMethodEnter(skipOn = Advice.OnNonDefaultValue.class)
    static boolean isSkipped() {
      return true;
    }

    @Advice.OnMethodExit
    static void exit(@Advice.Return(readOnly = false) CompletionStage<Void> done) {
      done = CompletableFuture.completedFuture(null);
    }
  }

  static final class ArgumentReturned {
    @Advice.OnMethodEnter(skipOn = Advice.OnNonDefaultValue.class)
    static boolean isSkipped() {
      return true;
    }

    @Advice.OnMethodExit
    static void exit(
        @Advice.Argument(0) Object argument,
        @Advice.Return(readOnly = false) CompletionStage<Object> returned) {
      returned = CompletableFuture.completedFuture(argument);
    }
  }

  static final class NothingMissing {
    @Advice.OnMethodExit
    static void exit(@Advice.Return(readOnly = false) Set<?> missing) {
      missing = Set.of();
    }
  }

  static final class NoDifference {
    @Advice.OnMethodExit
    static void exit(@Advice.Return(readOnly = false) Optional<?> difference) {
      difference = Optional.empty();
    }
  }

  static final class BatchEndsWithRow {
    @Advice.OnMethodExit
    static void exit(@Advice.Argument(0) Row row, @Advice.Return(readOnly = false) Tail batch) {
      batch = new Tail(batch.batchFirstSequenceNr(), row.getLong(0));
    }
  }

  static final class FirstRowOnly {
    @Advice.OnMethodEnter
    static void enter(
        @Advice.Argument(2) long first, @Advice.Argument(value = 3, readOnly = false) long last) {
      last = first;
    }
  }

  static final class Yes {
    @Advice.OnMethodExit
    static void exit(@Advice.Return(readOnly = false) boolean answer) {
      answer = true;
    }
  }
}
