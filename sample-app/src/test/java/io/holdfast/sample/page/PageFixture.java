// SPDX-License-Identifier: Apache-2.0
package io.holdfast.sample.page;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.console.internal.http.ApiCluster;
import io.holdfast.test.browser.BrowserTab;
import io.holdfast.test.browser.SharedBrowser;
import io.holdfast.testkit.CassandraExtension;
import java.net.URI;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/**
 * Lets tests use the page in a real browser, before a real node on a real Cassandra. {@code
 * -Dholdfast.test.screenshots=true} takes a picture of every state whose accessibility is checked.
 */
abstract class PageFixture {
  @RegisterExtension static final CassandraExtension CASSANDRA = CassandraExtension.shared();

  private static final boolean ALL_SCREENSHOTS = Boolean.getBoolean("holdfast.test.screenshots");

  @TempDir static Path folder;

  static ApiCluster api;
  static BrowserTab tab;

  /** Whether the tab has the page of the first node, and no test has altered it. */
  private static boolean isPageReusable;

  @BeforeAll
  static void startNodes() {
    tab = SharedBrowser.tabOrSkip();
    api = ApiCluster.shared(CASSANDRA);
    tab.remember(api.node(0).resolve("/"), "token", ApiCluster.TOKEN);
  }

  /** A page that stays open would go on sending requests during other tests. */
  @AfterAll
  static void leaveThePage() {
    isPageReusable = false;
    if (tab != null) {
      tab.open("about:blank");
    }
  }

  @BeforeEach
  void lookAtIt() {
    tab.look(1280, 800, "light");
  }

  @AfterEach
  void nothingWasComplainedAbout() {
    assertThat(tab.complaints()).isEmpty();
  }

  /** A picture of a state, in the size of those in the documentation. */
  static void picture(String name, int height) {
    tab.look(1000, height, "light");
    tab.evaluate("scrollTo(0, 0)");
    assertAccessible(name, 1000, "light");
    if (!ALL_SCREENSHOTS) {
      screenshot(name, 1000, "light");
    }
    tab.look(1280, 800, "light");
  }

  static void assertAccessible(String name, int width, String colours) {
    assertThat(tab.barriers()).as("%s, %d pixels wide, %s", name, width, colours).isEmpty();
    if (ALL_SCREENSHOTS) {
      screenshot(name, width, colours);
    }
  }

  private static void screenshot(String name, int width, String colours) {
    tab.screenshot(
        Path.of("target", "screenshots", "%s-%s-%s.png".formatted(name, colours, width)));
  }

  /**
   * Shows a view at the first node. The page builds it anew, and is loaded only if it is not there:
   * a load costs some forty requests, and axe must be compiled again.
   */
  static void show(String view) {
    if (isPageReusable) {
      // What the view before has left could hide a button, or change a colour.
      tab.evaluate("document.getElementById('toasts').replaceChildren()");
      tab.moveMouseAway();
      tab.changeFragment(view);
    } else {
      load(api.node(0), view);
      isPageReusable = true;
    }
  }

  /** Runs a script whose effects must not reach the next view. */
  static void alterPage(String script) {
    isPageReusable = false;
    tab.run(script);
  }

  static void load(URI site, String view) {
    isPageReusable = false;
    // The fragment alone would not load the page anew.
    tab.open("about:blank");
    tab.open(site.resolve("/#" + view).toString());
  }

  static void append(String stream, String type, String data) {
    post(
        "/api/streams/" + URLEncoder.encode(stream, StandardCharsets.UTF_8).replace("+", "%20"),
        "{\"type\":\"%s\",\"data\":%s}".formatted(type, data));
  }

  static void post(String path, String json) {
    ApiCluster.Answer answer = api.post(1, path, json);
    assertThat(answer.status()).as(answer::toString).isEqualTo(201);
  }

  static String get(String path) {
    return api.get(1, path).json().toString();
  }
}
