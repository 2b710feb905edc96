package io.coordkit.testkit.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.coordkit.testkit.Patiently;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.openqa.selenium.By;
import org.openqa.selenium.OutputType;
import org.openqa.selenium.WebElement;
import org.openqa.selenium.WindowType;
import org.openqa.selenium.chrome.ChromeDriver;
import org.openqa.selenium.chrome.ChromeDriverService;
import org.openqa.selenium.chrome.ChromeOptions;

/** Debian's Chromium without a window, for the tests of pages. It needs Selenium and Guava. Not thread-safe. */
public final class Browser implements AutoCloseable {
    private static final File PROGRAM = new File("/usr/bin/chromium");
    private static final File DRIVER = new File("/usr/bin/chromedriver");
    private static final Duration MAX_WAIT = Duration.ofMinutes(2);

    /** Looks every 50 ms for a second. Asking from outside so often would need much more processor time. */
    private static final String SHOWS = """
            const [selector, words, done] = arguments;
            const end = Date.now() + 1000;
            const look = () => {
              const found = [...document.querySelectorAll(selector)]
                .some(shown => shown.offsetParent && shown.innerText.includes(words));
              found || Date.now() > end ? done(found) : setTimeout(look, 50);
            };
            look();
            """;

    private final ChromeDriver driver;

    private Browser(ChromeDriver driver) {
        this.driver = driver;
    }

    /** Starts the browser with an empty profile in the directory. */
    public static Browser start(Path profile) {
        assumeTrue(
                PROGRAM.canExecute() && DRIVER.canExecute(),
                "Chromium is missing; scripts/install-test-servers installs it");
        ChromeOptions options = new ChromeOptions();
        options.setBinary(PROGRAM);
        options.addArguments(
                "--headless=new",
                "--disable-gpu",
                "--disable-dev-shm-usage", // in containers, /dev/shm is often too small
                "--disable-quic",
                "--no-first-run",
                "--disable-background-networking",
                "--disable-component-update",
                "--disable-sync",
                "--force-prefers-reduced-motion", // animations would keep a processor busy
                "--hide-scrollbars",
                "--no-proxy-server",
                "--host-resolver-rules=MAP *.test 127.0.0.1", // browsers trust such a name less than localhost
                "--user-data-dir=" + profile);
        options.setExperimentalOption("browserStartupTimeout", MAX_WAIT.toMillis());
        if ("root".equals(System.getProperty("user.name"))) {
            options.addArguments("--no-sandbox"); // Chromium's sandbox does not work for root
        }
        // With both paths set, Selenium downloads nothing.
        return new Browser(new ChromeDriver(
                new ChromeDriverService.Builder()
                        .usingDriverExecutable(DRIVER)
                        .usingAnyFreePort()
                        .withTimeout(MAX_WAIT)
                        .build(),
                options));
    }

    public void open(String address) {
        driver.get(address);
    }

    /** Opens the address in a new tab, and stays there. */
    public void openTab(String address) {
        driver.switchTo().newWindow(WindowType.TAB).get(address);
    }

    /** Sends keys to the element that has the focus. */
    public void press(CharSequence... keys) {
        driver.switchTo().activeElement().sendKeys(keys);
    }

    /** Lets pages see that the user prefers dark or light colours. */
    public void preferDark(boolean isDark) {
        driver.executeCdpCommand(
                "Emulation.setEmulatedMedia",
                Map.of(
                        "features",
                        List.of(Map.of("name", "prefers-color-scheme", "value", isDark ? "dark" : "light"))));
    }

    public void downloadTo(Path folder) {
        driver.executeCdpCommand(
                "Browser.setDownloadBehavior", Map.of("behavior", "allow", "downloadPath", folder.toString()));
    }

    public void type(String selector, String text) {
        WebElement field = driver.findElement(By.cssSelector(selector));
        field.clear();
        field.sendKeys(text);
    }

    public String text(String selector) {
        return driver.findElement(By.cssSelector(selector)).getText();
    }

    /** Returns the result of this JavaScript, which must return something. */
    public Object run(String script, Object... arguments) {
        return Objects.requireNonNull(driver.executeScript(script, arguments));
    }

    public void click(String selector) {
        driver.findElement(By.cssSelector(selector)).click();
    }

    /** Clicks until the words appear, as a user does who is asked to try again. A disabled button ignores clicks. */
    public void clickUntil(String button, String selector, String words) {
        Patiently.await("'" + words + "' in " + selector, MAX_WAIT, () -> {
            click(button);
            return shows(selector, words);
        });
    }

    /** Waits until an element for the selector is visible and contains the words. */
    public void await(String selector, String words) {
        Patiently.await("'" + words + "' in " + selector, MAX_WAIT, () -> shows(selector, words));
    }

    private boolean shows(String selector, String words) {
        return Boolean.TRUE.equals(driver.executeAsyncScript(SHOWS, selector, words));
    }

    /** Writes a picture of the page in a window of this size, and checks that nothing is wider than the window. */
    public void picture(Path file, int width, int height) throws IOException {
        driver.executeCdpCommand(
                "Emulation.setDeviceMetricsOverride",
                Map.of("width", width, "height", height, "deviceScaleFactor", 1, "mobile", width < height));
        assertThat(driver.executeScript("return document.documentElement.scrollWidth"))
                .as("width of the page")
                .isEqualTo((long) width);
        Files.write(file, driver.getScreenshotAs(OutputType.BYTES));
    }

    @Override
    public void close() {
        driver.quit();
    }
}
