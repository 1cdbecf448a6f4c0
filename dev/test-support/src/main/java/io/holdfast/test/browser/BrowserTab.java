// SPDX-License-Identifier: Apache-2.0
package io.holdfast.test.browser;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.TextNode;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.CopyOnWriteArrayList;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionTimeoutException;

/** A tab of a browser, used as a person would: by keyboard and mouse, and by looking at it. */
public final class BrowserTab {
  private static final String AXE = axe();
  private static final int TABS = 20;
  private static final int MAX_TABS = 500;
  private static final Map<String, Object> TAB =
      Map.of("type", "keyDown", "key", "Tab", "code", "Tab", "windowsVirtualKeyCode", 9);

  /**
   * Returns the middle of an element, or null if it cannot be clicked now. The page may change
   * before the mouse events arrive. So they are swallowed once one misses the element, and {@code
   * window.aim} says whether it got its click.
   */
  private static final String AIM =
      """
      (e => {
        if (!e || e.disabled) return null;
        e.scrollIntoView({block: 'center', behavior: 'instant'});
        const [box] = e.getClientRects();
        if (!box) return null;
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
        return {x: box.x + box.width / 2, y: box.y + box.height / 2};
      })\
      """;

  private final DevTools tools;
  private final String session;
  private final List<String> complaints = new CopyOnWriteArrayList<>();

  BrowserTab(DevTools tools) {
    this.tools = tools;
    String target =
        tools
            .call(null, "Target.createTarget", Map.of("url", "about:blank"))
            .get("targetId")
            .asText();
    session =
        tools
            .call(null, "Target.attachToTarget", Map.of("targetId", target, "flatten", true))
            .get("sessionId")
            .asText();
    tools.onEvent(this::listen);
    call("Page.enable", Map.of());
    call("Runtime.enable", Map.of());
    call("Log.enable", Map.of());
  }

  private JsonNode call(String method, Map<String, ?> parameters) {
    return tools.call(session, method, parameters);
  }

  private void listen(JsonNode event) {
    JsonNode params = event.path("params");
    switch (event.path("method").asText()) {
      case "Runtime.exceptionThrown" -> complaints.add(params.toString());
      // A refused request is logged too; the test causes some.
      case "Log.entryAdded" -> {
        JsonNode entry = params.path("entry");
        if (entry.path("level").asText().equals("error")
            && !entry.path("source").asText().equals("network")) {
          complaints.add(entry.toString());
        }
      }
      // An alert would stop the page: it could only be one that an event has brought in.
      case "Page.javascriptDialogOpening" -> complaints.add("a script of the data ran: " + params);
      default -> {}
    }
  }

  /** Exceptions of scripts, and what the content security policy has refused. */
  public List<String> complaints() {
    return complaints;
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
      evaluate(AXE + ";0");
    }
    List<String> barriers = new ArrayList<>();
    evaluate(
            "axe.run(document, {resultTypes: ['violations']}).then(({violations}) =>"
                + " violations.flatMap(({id, nodes}) =>"
                + " nodes.map(node => `${id}: ${node.target}: ${node.failureSummary}`)))")
        .forEach(barrier -> barriers.add(barrier.asText()));
    return barriers;
  }

  public void look(int width, int height, String colours) {
    call(
        "Emulation.setDeviceMetricsOverride",
        Map.of("width", width, "height", height, "deviceScaleFactor", 1, "mobile", width < 700));
    call(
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
    call(
        "Page.addScriptToEvaluateOnNewDocument",
        Map.of(
            "source",
            "if (location.href.startsWith(%s)) sessionStorage.setItem(%s, %s)"
                .formatted(quote(site.toString()), quote(key), quote(value))));
  }

  public void open(String url) {
    call("Page.navigate", Map.of("url", url));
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
    call("Fetch.enable", Map.of("patterns", List.of(Map.of("urlPattern", pattern))));
    try {
      action.run();
    } finally {
      call("Fetch.disable", Map.of());
    }
  }

  /** The texts of the view's buttons that cannot be clicked now. */
  public List<String> disabledButtons() {
    return texts("main button:disabled");
  }

  /** The text of each element that matches. */
  public List<String> texts(String selector) {
    List<String> texts = new ArrayList<>();
    evaluate(
            "[...document.querySelectorAll(%s)].map(e => e.textContent)".formatted(quote(selector)))
        .forEach(text -> texts.add(text.asText()));
    return texts;
  }

  public void moveMouseAway() {
    call("Input.dispatchMouseEvent", Map.of("type", "mouseMoved", "x", 0, "y", 0));
  }

  /** The value of an expression; a promise is waited for. */
  public JsonNode evaluate(String expression) {
    JsonNode result =
        call(
            "Runtime.evaluate",
            Map.of("expression", expression, "returnByValue", true, "awaitPromise", true));
    if (result.has("exceptionDetails")) {
      throw new IllegalStateException(expression + " threw " + result.get("exceptionDetails"));
    }
    return result.path("result").path("value");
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
          "not true: %s; %s; the page: %s".formatted(description, complaints, text("body")), e);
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
    JsonNode middle = evaluate(AIM + "(" + element + ")");
    if (!middle.isObject()) {
      return false;
    }
    for (String type : List.of("mouseMoved", "mousePressed", "mouseReleased")) {
      call(
          "Input.dispatchMouseEvent",
          Map.of(
              "type",
              type,
              "x",
              middle.get("x"),
              "y",
              middle.get("y"),
              "button",
              "left",
              "clickCount",
              1));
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
    call("Input.insertText", Map.of("text", text));
    return evaluate(field + "?.value === " + quote(text)).asBoolean();
  }

  public void choose(String selector, String value) {
    until(
        "(e => e && (e.value = %s, e.dispatchEvent(new Event('change', {bubbles: true}))))(%s)"
            .formatted(quote(value), element(selector)));
  }

  public void choose(String selector, Path file) {
    until(element(selector));
    JsonNode object =
        call("Runtime.evaluate", Map.of("expression", element(selector))).path("result");
    call(
        "DOM.setFileInputFiles",
        Map.of("files", List.of(file.toString()), "objectId", object.get("objectId").asText()));
  }

  /** Presses a key: a character, or {@code Enter}, {@code Tab}, {@code Escape}. */
  public void press(String key) {
    boolean character = key.length() == 1;
    Map<String, Object> down =
        character
            ? Map.of("type", "keyDown", "key", key, "text", key)
            : key.equals("Enter")
                ? Map.of(
                    "type",
                    "keyDown",
                    "key",
                    key,
                    "code",
                    key,
                    "text",
                    "\r",
                    "windowsVirtualKeyCode",
                    13)
                : Map.of(
                    "type",
                    "keyDown",
                    "key",
                    key,
                    "code",
                    key,
                    "windowsVirtualKeyCode",
                    key.equals("Tab") ? 9 : 27);
    call("Input.dispatchKeyEvent", down);
    call("Input.dispatchKeyEvent", Map.of("type", "keyUp", "key", key));
  }

  /** The text that was copied last. */
  public String clipboard() {
    tools.call(
        null, "Browser.grantPermissions", Map.of("permissions", List.of("clipboardReadWrite")));
    return evaluate("navigator.clipboard.readText()").asText();
  }

  /** Elements for the mouse that the Tab key does not reach, or whose focus cannot be seen. */
  public List<String> withoutKeyboard() {
    evaluate(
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
      for (int j = 0; j < TABS; j++) {
        call("Input.dispatchKeyEvent", TAB);
      }
    }
    List<String> missed = new ArrayList<>();
    evaluate(
            """
            [...document.querySelectorAll('a[href], button, input, select, textarea, summary, [tabindex="0"]')]
              .filter(e => e.checkVisibility() && !e.disabled && e.tabIndex >= 0 && (e.dataset.reached ?? 'none') === 'none')
              .map(e => e.outerHTML.slice(0, 200))\
            """)
        .forEach(element -> missed.add(element.asText()));
    return missed;
  }

  public void screenshot(Path file) {
    JsonNode image =
        call("Page.captureScreenshot", Map.of("format", "png", "optimizeForSpeed", true));
    try {
      Files.createDirectories(file.getParent());
      Files.write(file, Base64.getDecoder().decode(image.get("data").asText()));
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
