// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.writerlog;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.internal.search.Search;
import io.holdfast.internal.writerlog.ModelWriterList.Bug;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * The registration and the end of writers, in every order of events within bounds, over three
 * replicas: a writer that was told its number is on the list whoever reads it, once, and what a
 * reader has seen of the list it sees again. The search runs the code of production.
 */
@Tag("searches")
class WriterListSearchTest {
  private static Optional<String> search(Supplier<ModelWriterList> world) {
    Search.Result result = Search.dive(world);
    System.out.printf(Locale.ROOT, "%,d states%n", result.states());
    if (result.violation().isEmpty()) {
      assertThat(result.states()).as("states, or the search saw nothing").isGreaterThan(500);
    }
    return result.violation();
  }

  @Test
  @Tag("slow")
  void findsNoViolation() {
    assertThat(search(() -> new ModelWriterList(2, 0, 1, Bug.NONE))).isEmpty();
    assertThat(search(() -> new ModelWriterList(1, 2, 2, Bug.NONE))).isEmpty();
  }

  @Test
  @Tag("exhaustive")
  void findsNoViolationWithinLargerBounds() {
    assertThat(search(() -> new ModelWriterList(2, 1, 2, Bug.NONE))).isEmpty();
  }

  /** Else the search would leave out what only one of them leads to. */
  @Test
  @Tag("slow")
  void statesThatAreTakenForOneGoOnAlike() {
    assertThat(Search.comparingTwins(() -> new ModelWriterList(2, 0, 1, Bug.NONE)).violation())
        .isEmpty();
  }

  /** A look for ends that selects nothing else leaves a row without the writer's id. */
  @Test
  void findsAPartialRow() {
    Optional<String> violation = search(() -> new ModelWriterList(1, 2, 1, Bug.ENDS_READ_IN_PART));
    System.out.println(violation.orElse("nothing found"));
    assertThat(violation).isPresent();
  }

  @Test
  void findsACandidateThatIsListedTwice() {
    assertThat(
            Search.breadthFirst(() -> new ModelWriterList(2, 0, 0, Bug.CANDIDATES_OF_ANY_NUMBER))
                .violation()
                .orElseThrow())
        .contains("listed twice");
  }
}
