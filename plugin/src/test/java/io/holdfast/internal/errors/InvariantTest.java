// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.errors;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.test.ChildJvm;
import io.holdfast.test.Patience;
import io.holdfast.test.ViolatedInvariants;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("tooling")
class InvariantTest {
  /** Swallows a failed assertion, as a retried operation would. */
  public static void main(String[] arguments) {
    var _ =
        CompletableFuture.runAsync(
            () -> {
              assert arguments.length > 0
                  : Invariant.WHOLE_FEED.violated("it has arguments", "the start");
            },
            Runnable::run);
  }

  @Test
  void aViolationFailsTheOperationWithAnUnknownEffect() {
    assertThatThrownBy(() -> Invariant.ONE_OWNER.require(false, "the epoch grows", "Order|17"))
        .isInstanceOfSatisfying(
            StorageException.class,
            failure -> assertThat(failure.effect()).isEqualTo(StorageException.Effect.UNKNOWN))
        .hasMessageContainingAll("ONE_OWNER", "the epoch grows", "Order|17");
    assertThat(ViolatedInvariants.take()).hasSize(1);
  }

  @Test
  void testsLearnOfASwallowedViolation() {
    main(new String[0]);
    assertThat(ViolatedInvariants.take()).singleElement().asString().contains("WHOLE_FEED");
  }

  @Test
  @Tag("slow")
  void testsLearnOfAViolationInAChildJvm() {
    ChildJvm.startSmall(
            "violator",
            System.getProperty("java.class.path"),
            ProcessBuilder.Redirect.DISCARD,
            List.of(InvariantTest.class.getName()))
        .close(Patience.LIMIT);
    assertThat(ViolatedInvariants.take()).singleElement().asString().contains("WHOLE_FEED");
  }
}
