// SPDX-License-Identifier: Apache-2.0
package io.holdfast.sample.page;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.openqa.selenium.Keys;

/** Whether everybody can use the page: with a keyboard, on a phone, with a screen reader. */
@Tag("slow")
@Tag("sample")
class PageAccessTest extends PageFixture {
  /** The narrowest window that the page is made for. */
  private static final int NARROWEST = 360;

  private static final String LONG_ID = "long-" + "0123456789".repeat(49);

  private static final String LINES_OF_HEADING =
      "(h => Math.round(h.clientHeight / parseFloat(getComputedStyle(h).lineHeight)))(document.querySelector('main h1'))";

  @Test
  void obeysTheKeyboard() {
    show("/streams");
    tab.untilText("h1", "Streams");
    // The page forgets the first key after a while.
    await()
        .until(() -> {
          tab.press("g");
          tab.press("c");
          return tab.text("h1").equals("Cluster");
        });
    tab.evaluate("document.querySelector('.skip').focus()");
    tab.press(Keys.ENTER);
    tab.until("document.activeElement.id === 'main'");
    assertThat(tab.text("h1")).isEqualTo("Cluster");
    tab.press("?");
    tab.untilText("dialog[open]", "go to streams");
    // Firefox does so when Enter is pressed on the checkbox.
    tab.evaluate("document.querySelector('dialog form').requestSubmit()");
    tab.until("!document.querySelector('dialog')");
    tab.press("t");
    tab.until("document.documentElement.dataset.theme === 'light'");
    tab.press("t");
    tab.until("document.documentElement.dataset.theme === 'dark'");
    tab.press("t");
    tab.until("document.documentElement.dataset.theme === undefined");
    tab.press(Keys.TAB);
    assertThat(tab.evaluate("document.activeElement.matches(':focus-visible')").asBoolean())
        .isTrue();
  }

  @Test
  void saysWhatIsMissingAndWhatFailed() {
    show("/ids?prefix=there-is-none");
    tab.untilText("main", "No stream id begins with this");
    show("/streams/there-is-none");
    tab.untilText("main", "This stream does not exist");
    show("/orders/order-there-is-none");
    tab.untilText("main", "There is no such order");
  }

  /**
   * Every view, wide and narrow, light and dark; none is wider than the window. All that a mouse
   * can use has a place in the order of the Tab key, and shows its focus.
   */
  @Test
  void fitsEveryWindowAndNeedsNoMouse() {
    append("shown-1", "NoteAdded", "{\"text\":\"for a picture\",\"count\":3}");
    append(
        "shown-1",
        "NoteAdded",
        "{\"text\":\"for a picture\",\"by\":[{\"name\":\"Ada\",\"old\":true}]}");
    append(LONG_ID, "Noted".repeat(80), "{\"by\":{\"name\":\"Ada\"}}");
    for (int i = 1; i <= 12; i++) {
      post(
          "/api/orders/order-shown-%s/place".formatted(i),
          """
          {"customer":"Grace Hopper","items":[{"sku":"BK-0417","name":"Notebook","quantity":%s,"unitPrice":1290}],
           "shipTo":{"name":"Grace Hopper","street":"1 Navy Yard","postcode":"20374","city":"Washington"}}\
          """
              .formatted(i));
    }
    for (String view :
        List.of(
            // Lists of what other tests have stored would take axe much longer.
            "streams?search=shown",
            "search",
            "processes",
            "streams/" + LONG_ID,
            "streams/" + LONG_ID + "/1",
            "streams/shown-1/2",
            "ids?prefix=order-shown",
            "find?id=none",
            "live?category=shown&type=NoteAdded",
            "subscriptions",
            "orders",
            "transfer",
            "cluster?watch=shown-1")) {
      show("/" + view);
      tab.until("document.querySelector('main h1') && !document.querySelector('main .skeleton')");
      tab.until("document.querySelector('main .event') || !location.hash.startsWith('#/live')");
      String name =
          view.replaceAll("/.*/.*", "-event").replaceAll("/.*", "-one").replaceAll("\\?.*", "");
      fits(view, 1280, 800, "light");
      assertAccessible(name, 1280, "light");
      fits(view, 390, 844, "dark");
      assertAccessible(name, 390, "dark");
      fits(view, NARROWEST, 844, "light");
      lookAtIt();
      // A list that is read anew in the middle has new elements.
      await(view).untilAsserted(() -> assertThat(tab.withoutKeyboard()).isEmpty());
    }
  }

  private static void fits(String view, int width, int height, String colours) {
    tab.look(width, height, colours);
    assertThat(tab.evaluate("document.documentElement.scrollWidth").asInt())
        .as("width of %s in a window of %s", view, width)
        .isLessThanOrEqualTo(width);
    assertThat(tab.evaluate(LINES_OF_HEADING).asInt()).as(view).isLessThanOrEqualTo(2);
  }

  @Test
  void hasAccessibleDialogs() {
    append("dialog-1", "Noted", "{}");
    show("/streams/dialog-1");
    tab.untilText("main .head", "version 1");
    dialog("append", "Append");
    dialog("keys", "?");
    dialog("token", "Token");
    show("/orders");
    tab.until("document.querySelector('main .empty, main table')");
    dialog("place", "Place an order");
    show("/cluster");
    dialog("stop", "Stop …");
  }

  private static void dialog(String name, String button) {
    tab.clickButton(button);
    tab.until("document.querySelector('dialog[open]')");
    assertAccessible(name, 1280, "light");
    tab.look(390, 844, "dark");
    assertAccessible(name, 390, "dark");
    tab.look(1280, 800, "light");
    tab.press(Keys.ESCAPE);
    tab.until("!document.querySelector('dialog')");
  }
}
