// SPDX-License-Identifier: Apache-2.0
package io.holdfast.test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.abort;
import static org.junit.platform.engine.discovery.DiscoverySelectors.selectClass;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.Disabled;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;

/** Judges lists of differences against a small suite, which runs as that of a release does. */
class DifferencesTest {
  private static final String DIFFERS = "Former#differs: was 2";

  @TempDir private Path folder;

  @Disabled("only the enclosing test runs it")
  static class Former {
    @Test
    void passes() {}

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void differs(int number) {
      assertThat(number).withFailMessage("was %s", number).isOne();
    }

    @Test
    void isSkipped() {
      abort();
    }

    @Test
    @Tag("slow")
    void slowlyPasses() {}

    @Test
    @Tag("exhaustive")
    void waits() throws InterruptedException {
      Patience.take(new LinkedBlockingQueue<String>());
    }

    @Test
    @Tag("exhaustive")
    void polls() {
      await().until(() -> false);
    }

    @ParameterizedTest
    @Tag("slow")
    @ValueSource(strings = {"too early", "too late"})
    void slowlyDiffers(String failure) {
      throw new AssertionError(failure);
    }
  }

  private List<String> surprises(String slowClasses, List<String> lines) throws IOException {
    Differences differences = new Differences(lines);
    Path results = folder.resolve("results.properties");
    SuiteMain.run(
        () ->
            LauncherDiscoveryRequestBuilder.request()
                .selectors(selectClass(Former.class))
                .configurationParameter("junit.jupiter.conditions.deactivate", "*"),
        new SuiteMain.Selection("", slowClasses, differences),
        Duration.ofMillis(200),
        results);
    return differences.surprises(SuiteMain.read(results), test -> true).stream()
        .map(surprise -> surprise.lines().findFirst().orElseThrow())
        .toList();
  }

  /** Runs the fast tests, with a correct list and these further lines. */
  private List<String> surprisesWith(String... more) throws IOException {
    List<String> lines = new ArrayList<>(List.of("# A reason.", DIFFERS, ""));
    lines.addAll(List.of(more));
    return surprises("", lines);
  }

  @Test
  void aListedFailureIsNoSurprise() throws IOException {
    assertThat(surprisesWith()).isEmpty();
    assertThat(surprisesWith("Former#slowlyDiffers: too ")).isEmpty();
  }

  @Test
  void anyOtherFailureIsOne() throws IOException {
    assertThat(surprises("", List.of()))
        .containsExactly("Former#differs: java.lang.AssertionError: was 2");
    assertThat(surprisesWith("Former#slowlyDiffers: too early"))
        .containsExactly("Former#slowlyDiffers: java.lang.AssertionError: too late");
    assertThat(surprises(".*Former", List.of(DIFFERS))).hasSize(2);
  }

  @ParameterizedTest
  @ValueSource(strings = {"Former#passes", "Former#slowlyPasses"})
  void anEntryFailsIfItsTestNoLongerDiffers(String test) throws IOException {
    assertThat(surprisesWith(test + ": was 2"))
        .containsExactly(test + ": is listed, but passes; remove its entry");
  }

  @ParameterizedTest
  @ValueSource(strings = {"Former#isGone", "Gone#differs", "Gone", "Former#isSkipped"})
  void anEntryFailsWithoutItsTest(String test) throws IOException {
    assertThat(surprisesWith(test + ": was 2"))
        .containsExactly(test + ": is listed, but no such test ran");
  }

  @Test
  void aTestThatWaitsInVainMustWaitWhereItsEntrySays() throws IOException {
    assertThat(surprisesWith("Former#waits: waits in vain in Patience.take")).isEmpty();
    assertThat(surprisesWith("Former#waits: waits in vain in Patience.get"))
        .singleElement()
        .asString()
        .contains("Former#waits: ", "timed out");
    assertThat(surprisesWith("Former#passes: waits in vain in Patience.take")).hasSize(1);
  }

  @Test
  void aTestThatPollsInVainHasTheSameShortLimit() throws IOException {
    assertThat(surprisesWith("Former#polls: waits in vain in Former.polls")).isEmpty();
    assertThat(SuiteMain.read(folder.resolve("results.properties")).get("Former#polls"))
        .singleElement()
        .asString()
        .contains("not fulfilled within 200 milliseconds");
  }

  @Test
  void noEntryKeepsATestFromRunning() throws IOException {
    assertThat(surprises("", List.of("Former#differs: not run")))
        .containsExactly("Former#differs: java.lang.AssertionError: was 2");
  }

  @ParameterizedTest
  @ValueSource(strings = {"Former#passes", "Former#passes:  ", "Former#differs: was 3"})
  void refusesAnEntryWithoutATextAndASecondOne(String line) {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> new Differences(List.of(DIFFERS, line)))
        .withMessageContaining(line);
  }
}
