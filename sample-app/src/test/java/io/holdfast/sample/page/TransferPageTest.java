// SPDX-License-Identifier: Apache-2.0
package io.holdfast.sample.page;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Imports and exports while they run. */
@Tag("slow")
@Tag("sample")
class TransferPageTest extends PageFixture {
  /** Records the toasts, which are shown for some seconds only. */
  private static final String RECORD_TOASTS =
      """
      window.told = '';
      new MutationObserver(changes => changes.forEach(({addedNodes}) => addedNodes.forEach(e => told += e.textContent)))
        .observe(document.getElementById('toasts'), {childList: true})\
      """;

  /** Lets the test answer an import line by line. A node's lines may arrive all at once. */
  private static final String SCRIPTED_IMPORT =
      """
      XMLHttpRequest.prototype.send = function (file) {
        let text = '';
        Object.defineProperties(this, {status: {value: 200}, responseText: {get: () => text}});
        this.upload.dispatchEvent(new ProgressEvent('progress', {loaded: file.size}));
        window.report = line => (text += JSON.stringify(line) + '\\n', this.dispatchEvent(new Event('progress')));
        window.breakOff = () => this.dispatchEvent(new Event('load'));
      };\
      """;

  @BeforeEach
  void chooseALog() throws IOException {
    String log =
        """
        {"specversion":"1.0","id":"1","source":"test","subject":"unwatched-1","type":"First"}
        {"specversion":"1.0","id":"2","source":"test","subject":"unwatched-1","type":"Second"}
        """;
    show("/transfer");
    tab.choose("main input[type=file]", Files.writeString(folder.resolve("log.ndjson"), log));
    alterPage(RECORD_TOASTS);
  }

  @Test
  void continuesAnImportInOtherViews() {
    tab.whileHolding(
        "*/api/import*",
        () -> {
          tab.clickButton("Import");
          tab.changeFragment("/streams");
          tab.changeFragment("/transfer");
          assertThat(tab.disabledButtons()).containsExactly("Import", "Check only");
          tab.changeFragment("/streams");
          assertThat(warnsBeforeClosing()).isTrue();
        });
    tab.until("told.includes('Import: Done')");
    assertThat(warnsBeforeClosing()).isFalse();
    assertThat(get("/api/streams/unwatched-1")).contains("First", "Second");
    tab.changeFragment("/transfer");
    assertThat(tab.text("main")).contains("Done. 2 of 2 events");
    assertThat(progress()).isOne();
  }

  @Test
  void continuesAnExportInOtherViews() {
    append("exported-1", "Noted", "{}");
    tab.fill("main [name=prefix]", "exported-1");
    tab.whileHolding(
        "*/api/export*",
        () -> {
          tab.clickButton("Export");
          tab.changeFragment("/streams");
          assertThat(warnsBeforeClosing()).isTrue();
        });
    tab.until("told.includes('Export: Done')");
    tab.changeFragment("/transfer");
    assertThat(tab.text("main")).contains("1 event, ", "Save again");
  }

  @Test
  void showsStoredEventsOutOfTheTotal() {
    alterPage(SCRIPTED_IMPORT);
    tab.clickButton("Import");
    assertThat(progress()).as("after the upload").isNegative();
    tab.evaluate("report({checked: 500, read: 0, appended: 0, repeated: 0, elapsedMillis: 1000})");
    assertThat(progress()).as("during the check").isNegative();

    // A strict import reads all events before it stores the first one.
    tab.evaluate(
        "report({checked: 800, read: 800, appended: 150, repeated: 50, elapsedMillis: 2000})");
    assertThat(tab.text("main")).contains("200 of 800 events");
    assertThat(progress()).isEqualTo(0.25);
    picture("import", 640);

    tab.evaluate("breakOff()");
    tab.untilText("main", "The import broke off");
    assertThat(progress()).isEqualTo(0.25);
  }

  /** The filled share of the bar; negative if the bar is indeterminate. */
  private static double progress() {
    return tab.evaluate("document.querySelector('main progress').position").asDouble();
  }

  private static boolean warnsBeforeClosing() {
    return !tab.evaluate("dispatchEvent(new Event('beforeunload', {cancelable: true}))")
        .asBoolean();
  }
}
