// SPDX-License-Identifier: Apache-2.0
package io.holdfast.sample.page;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The view of one stream: the version that its buttons act on, and tags. */
@Tag("slow")
@Tag("sample")
class StreamPageTest extends PageFixture {
  private static final String CHANGE = "Delete, limit, close …";

  @Test
  void offersNoChangeWhileTheStreamLoads() {
    append("loading-1", "Started", "{}");
    String reads = "*/api/streams/loading-1*reverse*";
    tab.whileHolding(
        reads,
        () -> {
          show("/streams/loading-1");
          tab.untilText("main h1", "loading-1");
          assertThat(tab.disabledButtons()).contains("Append", CHANGE);
        });
    tab.untilText("main .head", "version 1");
    tab.whileHolding(
        reads,
        () -> {
          appendInDialog("Continued");
          assertThat(tab.disabledButtons()).contains("Append", CHANGE);
        });
    tab.until("document.activeElement.matches('main button.main:enabled')");
    appendInDialog("Ended");
    tab.untilText("main .head", "version 3");
  }

  @Test
  void findsATimeWhileTheStreamLoads() {
    post("/api/streams/timed-1", "[{\"type\":\"A\"},{\"type\":\"B\"}]");
    tab.whileHolding(
        "*/api/streams/timed-1*reverse*",
        () -> {
          show("/streams/timed-1");
          tab.choose("main [name=time]", "2999-01-31T12:00:00");
          tab.clickButton("Show");
          tab.until("document.querySelector('main [name=at]').value");
          assertThat(tab.evaluate("document.querySelector('main [name=at]').value").asText())
              .isEqualTo("3");
        });
  }

  @Test
  void causesNoFalseConflictWhileItFollows() {
    append("trailing-1", "Started", "{}");
    show("/streams/trailing-1");
    tab.untilText("main .head", "version 1");
    tab.whileHolding(
        "*/api/streams/trailing-1/events",
        () -> {
          tab.clickButton("Follow");
          appendInDialog("Second");
          appendInDialog("Third");
        });
    append("trailing-1", "Fourth", "{}");
    tab.untilText("main .head", "version 4");
    tab.clickButton(CHANGE);
    tab.choose("dialog [name=change]", "close");
    tab.clickButton("Close permanently");
    tab.untilText("main .head .tag", "closed");
  }

  private static void appendInDialog(String type) {
    tab.clickButton("Append");
    tab.fill("dialog [name=type]", type);
    tab.clickButton("Append");
    tab.until("!document.querySelector('dialog') || document.querySelector('dialog .note')");
    assertThat(tab.text("dialog .note")).isEmpty();
  }

  @Test
  void writesTags() {
    show("/streams/tagged-1");
    tab.untilText("main .empty", "This stream does not exist");
    tab.clickButton("Append");
    tab.fill("dialog [name=type]", "Booked");
    assertThat(tab.count("dialog [name=tags]")).isOne();
    tab.fill("dialog [name=tags]", "room:12 , <b>late</b>,, \"Lovelace, Ada\", room:12");
    picture("append-tags", 720);
    tab.clickButton("Append");

    tab.untilText("main .facts", "<b>late</b>");
    assertThat(get("/api/streams/tagged-1"))
        .contains("\"tags\":[\"<b>late</b>\",\"Lovelace, Ada\",\"room:12\"]");
  }

  @Test
  void filtersStoredAndNewEventsByTags() {
    String events =
        """
        [{"type":"Booked","tags":["room:12"]}, {"type":"Booked"},
         {"type":"Paid","tags":["room:12","guest:7"]}, {"type":"Booked","tags":["room:12","guest:7"]}]\
        """;
    post("/api/streams/tagged-2", events);
    show("/streams/tagged-2?tags=room:12");
    tab.untilText("main .head", "version 4");
    assertThat(tab.texts("main .event .version"))
        .containsExactly("version 4", "version 3", "version 1");

    tab.fill("main [name=type]", "Booked");
    tab.fill("main [name=tags]", "room:12, guest:7");
    tab.clickButton("Show");
    tab.until("document.querySelectorAll('main .event').length === 1");
    assertThat(tab.evaluate("location.hash").asText()).contains("guest");
    picture("stream-tags", 600);

    // A filter applies only when it is submitted.
    tab.fill("main [name=tags]", "<b>none</b>");
    tab.clickButton("Follow");
    post("/api/streams/tagged-2", events);
    tab.untilText("main .head", "version 8");
    assertThat(tab.texts("main .event .version")).containsExactly("version 8", "version 4");
    tab.clickButton("Show");
    tab.untilText("main .empty", "is of type “Booked” and has the tag “<b>none</b>”");
  }
}
