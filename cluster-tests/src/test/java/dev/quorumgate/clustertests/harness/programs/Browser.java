package dev.quorumgate.clustertests.harness.programs;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.quorumgate.clustertests.harness.Await;
import dev.quorumgate.clustertests.harness.TestRun;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.openqa.selenium.By;
import org.openqa.selenium.Dimension;
import org.openqa.selenium.JavascriptExecutor;
import org.openqa.selenium.Keys;
import org.openqa.selenium.OutputType;
import org.openqa.selenium.Rectangle;
import org.openqa.selenium.StaleElementReferenceException;
import org.openqa.selenium.WebDriverException;
import org.openqa.selenium.WebElement;
import org.openqa.selenium.chrome.ChromeDriver;
import org.openqa.selenium.chrome.ChromeDriverService;
import org.openqa.selenium.chrome.ChromeOptions;
import org.openqa.selenium.interactions.Actions;

/**
 * A headless Chromium that quits when the test ends. Elements are identified by CSS selectors, because a page may
 * change at any time.
 */
public final class Browser {
    private static final String CHROMIUM = "/usr/bin/chromium";
    private static final String DRIVER = "/usr/bin/chromedriver";

    private final ChromeDriver driver;

    private Browser(ChromeDriver driver) {
        this.driver = driver;
    }

    public static Browser open(TestRun run) {
        return open(run, Map.of());
    }

    public static Browser openWithoutJavaScript(TestRun run) {
        return open(run, Map.of("profile.managed_default_content_settings.javascript", 2));
    }

    private static Browser open(TestRun run, Map<String, Object> preferences) {
        assumeTrue(new File(CHROMIUM).canExecute(), "skipped: " + CHROMIUM + " is missing");
        assumeTrue(new File(DRIVER).canExecute(), "skipped: " + DRIVER + " is missing");
        ChromeOptions options = new ChromeOptions();
        options.setBinary(CHROMIUM);
        options.setExperimentalOption("prefs", preferences);
        options.addArguments(
                "--headless",
                "--no-sandbox",
                "--disable-gpu",
                "--disable-quic",
                "--disable-dev-shm-usage",
                "--no-first-run",
                "--disable-background-networking",
                "--disable-component-update",
                "--disable-sync",
                "--hide-scrollbars",
                "--window-size=1280,900",
                "--user-data-dir=" + run.directory("browser"));
        ChromeDriverService service = new ChromeDriverService.Builder()
                .usingDriverExecutable(new File(DRIVER))
                .usingAnyFreePort()
                .build();
        ChromeDriver driver = new ChromeDriver(service, options);
        run.addCleanup(driver::quit);
        return new Browser(driver);
    }

    public void navigateTo(String url) {
        driver.get(url);
    }

    private void resize(int width, int height) {
        driver.manage().window().setSize(new Dimension(width, height));
    }

    /** Emulates a phone viewport, which is narrower than the minimum window size. */
    public void emulatePhone(int height) {
        driver.executeCdpCommand(
                "Emulation.setDeviceMetricsOverride",
                Map.of("width", 375, "height", height, "deviceScaleFactor", 1, "mobile", false));
    }

    public void setTimeZone(String zone) {
        driver.executeCdpCommand("Emulation.setTimezoneOverride", Map.of("timezoneId", zone));
    }

    public void emulateDesktop(int height) {
        driver.executeCdpCommand("Emulation.clearDeviceMetricsOverride", Map.of());
        resize(1280, height);
    }

    /** Moves the mouse over an element. */
    public void hover(String selector) {
        new Actions(driver)
                .moveToElement(driver.findElement(By.cssSelector(selector)))
                .perform();
    }

    /** Returns the accessibility violations that axe finds on the current page. */
    public List<?> accessibilityViolations() throws IOException, InterruptedException {
        runScript(Files.readString(ClientTools.fetchLibrary("axe").resolve("axe.min.js")));
        return (List<?>) Objects.requireNonNull(runScript(
                "return axe.run().then(result => result.violations.map(each => each.id + ': ' + each.nodes[0].html))"));
    }

    public String currentUrl() {
        return driver.getCurrentUrl();
    }

    public void reload() {
        driver.navigate().refresh();
    }

    /** Returns the visible text of the whole page. */
    public String text() {
        return text("body");
    }

    /** Returns the visible text of the first matching element, or an empty string if no element matches. */
    public String text(String selector) {
        try {
            List<WebElement> found = driver.findElements(By.cssSelector(selector));
            return found.isEmpty() ? "" : found.get(0).getText();
        } catch (StaleElementReferenceException e) {
            return ""; // the element was just replaced; polling callers will retry
        }
    }

    public int count(String selector) {
        return driver.findElements(By.cssSelector(selector)).size();
    }

    public long countVisible(String selector) {
        return driver.findElements(By.cssSelector(selector)).stream()
                .filter(WebElement::isDisplayed)
                .count();
    }

    public String attribute(String selector, String name) {
        return String.valueOf(driver.findElement(By.cssSelector(selector)).getDomAttribute(name));
    }

    /** Clicks an element, retrying until it is clickable. */
    public void click(String selector) {
        Await.until("a click on " + selector, () -> {
            try {
                driver.findElement(By.cssSelector(selector)).click();
                return true;
            } catch (WebDriverException e) {
                return false;
            }
        });
    }

    public void doubleClick(String selector) {
        new Actions(driver)
                .doubleClick(driver.findElement(By.cssSelector(selector)))
                .perform();
    }

    /**
     * Double-clicks where an element is, and runs {@code between} after the first click. The second click counts as
     * part of the double click however long that takes, and hits whatever is under the pointer by then.
     */
    public void doubleClick(String selector, Runnable between) {
        Rectangle box = driver.findElement(By.cssSelector(selector)).getRect();
        clickCenter(box, 1);
        between.run();
        clickCenter(box, 2);
    }

    private void clickCenter(Rectangle box, int clickCount) {
        int x = box.x + box.width / 2;
        int y = box.y + box.height / 2;
        for (String type : List.of("mousePressed", "mouseReleased")) {
            driver.executeCdpCommand(
                    "Input.dispatchMouseEvent",
                    Map.of("type", type, "x", x, "y", y, "button", "left", "clickCount", clickCount));
        }
    }

    /** Appends text to the content of an element. */
    public void type(String selector, CharSequence... keys) {
        driver.findElement(By.cssSelector(selector)).sendKeys(keys);
    }

    /** Sends keys to the focused element. */
    public void press(CharSequence... keys) {
        driver.switchTo().activeElement().sendKeys(keys);
    }

    /** Replaces the content of an element. */
    public void replaceText(String selector, String text) {
        type(selector, Keys.chord(Keys.CONTROL, "a"), text);
    }

    public String value(String selector) {
        return String.valueOf(driver.findElement(By.cssSelector(selector)).getDomProperty("value"));
    }

    /** Runs JavaScript in the page, and returns the result. */
    public @Nullable Object runScript(String script, Object... arguments) {
        return ((JavascriptExecutor) driver).executeScript(script, arguments);
    }

    /** Waits until the first matching element contains the text. */
    public void awaitText(String selector, String text) {
        Await.until(
                "'" + text + "' in " + selector + " of " + currentUrl(),
                () -> text(selector).contains(text));
    }

    /** Waits until exactly {@code count} elements match the selector. */
    public void awaitCount(String selector, int count) {
        Await.until(count + " of " + selector + " in " + currentUrl(), () -> count(selector) == count);
    }

    /** Waits until the page's JavaScript has initialized. */
    public void awaitScriptReady() {
        awaitCount("html[data-ready]", 1);
    }

    /** Sets the theme cookie, as the web UI's theme button does. */
    public void setTheme(String theme) {
        runScript("document.cookie = 'quorumgate-theme=" + theme + "; path=/'");
    }

    public void saveScreenshot(Path file) throws IOException {
        Files.write(file, driver.getScreenshotAs(OutputType.BYTES));
    }

    /** Returns the browser's console messages, such as script errors and Content Security Policy violations. */
    public List<String> consoleMessages() {
        return driver.manage().logs().get("browser").getAll().stream()
                .map(entry -> entry.getLevel() + " " + entry.getMessage())
                .toList();
    }
}
