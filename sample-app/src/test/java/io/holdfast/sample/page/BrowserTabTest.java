// SPDX-License-Identifier: Apache-2.0
package io.holdfast.sample.page;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The other tests rely on clicks that arrive once, although the page changes meanwhile. */
@Tag("slow")
@Tag("sample")
class BrowserTabTest extends PageFixture {
  @ParameterizedTest
  @ValueSource(
      strings = {
        "other.after(wanted)",
        "wanted.replaceWith(wanted.cloneNode(true))",
        "document.body.replaceChildren(wanted, other)",
        "other.style = 'position: fixed; inset: 0'; onpointerup = () => (other.style = '')"
      })
  void clicksOnlyTheWantedElement(String change) {
    for (String moment : List.of("mousemove", "mousedown")) {
      tab.evaluate(
          """
          document.body.innerHTML = '<button id=wanted>Wanted</button><button id=other>The other</button>';
          window.seen = [];
          onclick = ({target}) => seen.push(target.id);
          addEventListener('%s', () => { seen.push('change'); %s }, {once: true});
          """
              .formatted(moment, change));
      tab.clickButton("Wanted");
      assertThat(tab.evaluate("seen.join()").asText()).as(moment).isEqualTo("change,wanted");
    }
  }
}
