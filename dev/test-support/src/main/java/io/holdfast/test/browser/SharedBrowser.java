// SPDX-License-Identifier: Apache-2.0
package io.holdfast.test.browser;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.holdfast.test.FreePort;
import io.holdfast.test.Patience;
import io.holdfast.test.Programs;
import java.io.File;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.openqa.selenium.chrome.ChromeDriver;
import org.openqa.selenium.chrome.ChromeDriverService;
import org.openqa.selenium.chrome.ChromeOptions;
import org.openqa.selenium.os.ExecutableFinder;
import org.openqa.selenium.remote.http.ClientConfig;

/** The installed Chromium, with one tab for all test classes. It ends with this JVM. */
public final class SharedBrowser {
  private static @Nullable BrowserTab tab;

  private SharedBrowser() {}

  /** Skips the tests if a program is missing; see {@link Programs#canTest}. */
  public static synchronized BrowserTab tabOrSkip() {
    if (tab == null) {
      File chromium = program("chromium", "chromium", "chromium-browser", "google-chrome");
      ChromeDriver driver = start(chromium, program("chromium-driver", "chromedriver"));
      Runtime.getRuntime().addShutdownHook(new Thread(driver::quit));
      tab = new BrowserTab(driver);
    }
    return tab;
  }

  private static File program(String debianPackage, String... names) {
    Optional<String> path =
        Stream.of(names).map(new ExecutableFinder()::find).filter(Objects::nonNull).findFirst();
    assumeTrue(Programs.canTest(debianPackage, path.isPresent()), debianPackage + " is missing");
    return new File(path.orElseThrow());
  }

  /** With both paths, Selenium does not run its manager, which would download programs. */
  private static ChromeDriver start(File chromium, File chromedriver) {
    ChromeOptions options = new ChromeOptions().setBinary(chromium);
    options.addArguments(
        "--headless",
        // Containers run the build as root, and without the kernel's name spaces.
        "--no-sandbox",
        "--disable-gpu",
        "--disable-dev-shm-usage",
        "--hide-scrollbars",
        // No work for services and extensions, and no requests to other hosts.
        "--disable-component-update",
        "--disable-extensions",
        "--disable-component-extensions-with-background-pages",
        "--host-resolver-rules=MAP * ~NOTFOUND, EXCLUDE 127.0.0.1",
        // Otherwise each load of the page starts a process, which compiles axe again.
        "--disable-back-forward-cache",
        "--disable-site-isolation-trials",
        "--disable-features=RenderDocument,SpareRendererForSitePerProcess",
        "--lang=en-GB",
        // Chromium needs no port, and ends when its driver does.
        "--remote-debugging-pipe");
    options.setScriptTimeout(Patience.LIMIT).setPageLoadTimeout(Patience.LIMIT);
    options.setCapability(ChromeOptions.LOGGING_PREFS, Map.of("browser", "SEVERE"));
    options.setExperimentalOption(
        "prefs", Map.of("download.default_directory", new File("target").getAbsolutePath()));
    return new ChromeDriver(
        new ChromeDriverService.Builder()
            .usingDriverExecutable(chromedriver)
            .usingPort(FreePort.on("127.0.0.1"))
            .withTimeout(Patience.LIMIT)
            .build(),
        options,
        ClientConfig.defaultConfig().readTimeout(Patience.WHOLE_JOB));
  }
}
