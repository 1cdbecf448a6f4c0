// SPDX-License-Identifier: Apache-2.0
package io.holdfast.sample.page;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The other tests rely on complaints, and on clicks that arrive once while the page changes. */
@Tag("slow")
@Tag("sample")
class BrowserTabTest extends PageFixture {
  @Test
  void complainsOfErrorsButNotOfRefusedRequests() {
    load(api.node(0), "/transfer");
    tab.run("document.body.setAttribute('style', 'color: red')");
    tab.run("return new Promise(done => setTimeout(() => { done(); throw Error('planted') }))");
    assertThat(tab.evaluate("fetch('/api/none').then(answer => answer.ok)").asBoolean()).isFalse();
    tab.open("about:blank");
    assertThat(String.join("\n", tab.complaints()))
        .contains("Content Security Policy", "planted")
        .doesNotContain("/api/none");
  }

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
      tab.run(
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
