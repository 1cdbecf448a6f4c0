// SPDX-License-Identifier: Apache-2.0
package io.holdfast.test.browser;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.TextNode;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Callable;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionTimeoutException;
import org.openqa.selenium.By;
import org.openqa.selenium.ElementNotInteractableException;
import org.openqa.selenium.Keys;
import org.openqa.selenium.OutputType;
import org.openqa.selenium.StaleElementReferenceException;
import org.openqa.selenium.WebElement;
import org.openqa.selenium.chrome.ChromeDriver;
import org.openqa.selenium.interactions.Actions;
import org.openqa.selenium.logging.LogEntry;
import org.openqa.selenium.logging.LogType;

/**
 * A tab of a browser, used as a person would: by keyboard and mouse, and by looking at it. Scripts
 * find and read an element in one step, because the page may replace it at any time. If the page
 * opens an alert, the next call fails.
 */
public final class BrowserTab {
  private static final ObjectMapper JSON = new ObjectMapper();
  private static final String AXE = axe();
  private static final int TABS = 20;
  private static final int MAX_TABS = 500;

  /**
   * Returns an element, or null if it cannot be clicked now. The page may change after Selenium has
   * located it, and before the mouse events arrive. So they are swallowed once one misses the
   * element, and {@code window.aim} says whether it got its click.
   */
  private static final String AIM =
      """
      (e => {
        if (!e || e.disabled) return null;
        e.scrollIntoView({block: 'center', behavior: 'instant'});
        const aim = window.aim = {guard: new AbortController()};
        for (const type of ['mousedown', 'mouseup', 'click']) {
          addEventListener(type, event => {
            aim.hasMissed ||= !e.contains(event.target);
            if (aim.hasMissed) {
              event.preventDefault();
              event.stopImmediatePropagation();
            } else if (type === 'click') {
              aim.hasHit = true;
              aim.guard.abort();
            }
          }, {capture: true, signal: aim.guard.signal});
        }
        return e;
      })\
      """;

  private final ChromeDriver driver;

  BrowserTab(ChromeDriver driver) {
    this.driver = driver;
  }

  /** Errors of scripts, and what the content security policy has refused, since the last call. */
  public List<String> complaints() {
    return driver.manage().logs().get(LogType.BROWSER).getAll().stream()
        .map(LogEntry::getMessage)
        // A refused request is logged too; the tests cause some.
        .filter(message -> !message.contains(" - Failed to load resource: "))
        .toList();
  }

  private static String axe() {
    try (InputStream script =
        Objects.requireNonNull(BrowserTab.class.getResourceAsStream("/axe.min.js"))) {
      return new String(script.readAllBytes(), StandardCharsets.UTF_8);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /**
   * What axe finds that is in the way of people who use a keyboard or a screen reader, or who need
   * contrast.
   */
  public List<String> barriers() {
    if (!evaluate("'axe' in window").asBoolean()) {
      run(AXE);
    }
    return strings(
        "axe.run(document, {resultTypes: ['violations']}).then(({violations}) =>"
            + " violations.flatMap(({id, nodes}) =>"
            + " nodes.map(node => `${id}: ${node.target}: ${node.failureSummary}`)))");
  }

  public void look(int width, int height, String colours) {
    driver.executeCdpCommand(
        "Emulation.setDeviceMetricsOverride",
        Map.of("width", width, "height", height, "deviceScaleFactor", 1, "mobile", width < 700));
    driver.executeCdpCommand(
        "Emulation.setEmulatedMedia",
        Map.of(
            "features",
            List.of(
                Map.of("name", "prefers-color-scheme", "value", colours),
                Map.of("name", "prefers-reduced-motion", "value", "reduce"))));
  }

  /**
   * Every page that is opened from now on finds this in its session's storage.
   *
   * @param site the beginning of the pages' address, with the slash after the host
   */
  public void remember(URI site, String key, String value) {
    driver.executeCdpCommand(
        "Page.addScriptToEvaluateOnNewDocument",
        Map.of(
            "source",
            "if (location.href.startsWith(%s)) sessionStorage.setItem(%s, %s)"
                .formatted(quote(site.toString()), quote(key), quote(value))));
  }

  public void open(String url) {
    driver.get(url);
  }

  /** Goes to a fragment of the open page, which has handled the change when this returns. */
  public void changeFragment(String fragment) {
    evaluate(
        "history.replaceState(null, '', %s), dispatchEvent(new HashChangeEvent('hashchange'))"
            .formatted(quote("#" + fragment)));
  }

  /**
   * Runs an action while the browser holds some requests back, and sends them afterwards.
   *
   * @param pattern of their URLs; {@code *} stands for any characters
   */
  public void whileHolding(String pattern, Runnable action) {
    driver.executeCdpCommand(
        "Fetch.enable", Map.of("patterns", List.of(Map.of("urlPattern", pattern))));
    try {
      action.run();
    } finally {
      driver.executeCdpCommand("Fetch.disable", Map.of());
    }
  }

  /** The texts of the view's buttons that cannot be clicked now. */
  public List<String> disabledButtons() {
    return texts("main button:disabled");
  }

  /** The text of each element that matches. */
  public List<String> texts(String selector) {
    return strings(
        "[...document.querySelectorAll(%s)].map(e => e.textContent)".formatted(quote(selector)));
  }

  public void moveMouseAway() {
    new Actions(driver, Duration.ZERO).moveToLocation(0, 0).perform();
  }

  /** Runs statements. */
  public void run(String script) {
    driver.executeScript(script);
  }

  /** The value of an expression; a promise is waited for. */
  public JsonNode evaluate(String expression) {
    return JSON.valueToTree(driver.executeScript("return (" + expression + ")"));
  }

  private List<String> strings(String expression) {
    return evaluate(expression).valueStream().map(JsonNode::asText).toList();
  }

  /** Waits until an expression is true. */
  public void until(String expression) {
    until(expression, () -> evaluate("Boolean(" + expression + ")").asBoolean());
  }

  private void until(String description, Callable<Boolean> condition) {
    try {
      Awaitility.await(description).pollInterval(Duration.ofMillis(40)).until(condition);
    } catch (ConditionTimeoutException e) {
      throw new AssertionError(
          "not true: %s; %s; the page: %s".formatted(description, complaints(), text("body")), e);
    }
  }

  /** Waits until the text of an element contains what is given. */
  public void untilText(String selector, String part) {
    until(element(selector) + "?.textContent.includes(" + quote(part) + ")");
  }

  public String text(String selector) {
    return evaluate(element(selector) + "?.innerText ?? ''").asText();
  }

  public int count(String selector) {
    return evaluate("document.querySelectorAll(" + quote(selector) + ").length").asInt();
  }

  /** Clicks the middle of the first element that matches, when there is one that is enabled. */
  public void click(String selector) {
    clickElement(element(selector));
  }

  private void clickElement(String element) {
    until("clicked " + element, () -> tryClick(element));
  }

  private boolean tryClick(String element) {
    if (!(driver.executeScript("return " + AIM + "(" + element + ")") instanceof WebElement e)) {
      return false;
    }
    try {
      e.click();
    } catch (StaleElementReferenceException | ElementNotInteractableException _) {
      // It is replaced, hidden or covered, so it has got no click.
    }
    return evaluate("aim.guard.abort(), aim.hasHit").asBoolean();
  }

  /** Clicks the first button that has this text, in the dialog if one is open. */
  public void clickButton(String text) {
    clickFirst("button", "e.textContent === " + quote(text));
  }

  /** Clicks the first link in which this text stands. */
  public void clickLink(String part) {
    clickFirst("main a", "e.textContent.includes(" + quote(part) + ")");
  }

  private void clickFirst(String selector, String condition) {
    clickElement(
        "[...(document.querySelector('dialog[open]') ?? document).querySelectorAll('%s')].find(e => %s && !e.disabled)"
            .formatted(selector, condition));
  }

  /** Replaces the text of a field, by typing. */
  public void fill(String selector, String text) {
    until("filled " + selector, () -> tryFill(element(selector), text));
  }

  private boolean tryFill(String field, String text) {
    if (!evaluate("(e => (e?.focus(), e?.select(), e === document.activeElement))(" + field + ")")
        .asBoolean()) {
      return false;
    }
    // Single keys would be taken for shortcuts if the field lost the focus.
    driver.executeCdpCommand("Input.insertText", Map.of("text", text));
    return evaluate(field + "?.value === " + quote(text)).asBoolean();
  }

  public void choose(String selector, String value) {
    until(
        "(e => e && (e.value = %s, e.dispatchEvent(new Event('change', {bubbles: true}))))(%s)"
            .formatted(quote(value), element(selector)));
  }

  public void choose(String selector, Path file) {
    until(element(selector));
    driver.findElement(By.cssSelector(selector)).sendKeys(file.toString());
  }

  /** Presses keys: characters, or those of {@link Keys}. */
  public void press(CharSequence keys) {
    new Actions(driver).sendKeys(keys).perform();
  }

  /** The text that was copied last. */
  public String clipboard() {
    driver.setPermission("clipboard-read", "granted");
    return evaluate("navigator.clipboard.readText()").asText();
  }

  /** Elements for the mouse that the Tab key does not reach, or whose focus cannot be seen. */
  public List<String> withoutKeyboard() {
    run(
        """
        document.querySelectorAll('[data-reached]').forEach(e => delete e.dataset.reached);
        window.isAround = false;
        if (!window.isWatched) addEventListener('focusin', ({target}) => {
          if ('reached' in target.dataset) window.isAround = true;
          target.dataset.reached = getComputedStyle(target).outlineStyle;
        });
        window.isWatched = true;\
        """);
    for (int i = 0; i < MAX_TABS && !evaluate("window.isAround").asBoolean(); i += TABS) {
      press(Keys.TAB.toString().repeat(TABS));
    }
    return strings(
        """
        [...document.querySelectorAll('a[href], button, input, select, textarea, summary, [tabindex="0"]')]
          .filter(e => e.checkVisibility() && !e.disabled && e.tabIndex >= 0 && (e.dataset.reached ?? 'none') === 'none')
          .map(e => e.outerHTML.slice(0, 200))\
        """);
  }

  public void screenshot(Path file) {
    try {
      Files.createDirectories(file.getParent());
      Files.write(file, driver.getScreenshotAs(OutputType.BYTES));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static String element(String selector) {
    return "document.querySelector(" + quote(selector) + ")";
  }

  private static String quote(String text) {
    return TextNode.valueOf(text).toString();
  }
}
