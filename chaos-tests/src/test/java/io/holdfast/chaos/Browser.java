package io.holdfast.chaos;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.BufferedReader;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.openqa.selenium.By;
import org.openqa.selenium.Dimension;
import org.openqa.selenium.ImmutableCapabilities;
import org.openqa.selenium.OutputType;
import org.openqa.selenium.StaleElementReferenceException;
import org.openqa.selenium.WebElement;
import org.openqa.selenium.remote.RemoteWebDriver;

/** Debian's Chromium without a window, and the program that drives it. A test is left out if the machine lacks them. */
final class Browser implements AutoCloseable {
    private static final Pattern STARTED = Pattern.compile("started successfully on port (\\d+)");

    private final Process service;
    private final RemoteWebDriver driver;
    private final String origin;

    private Browser(Process service, RemoteWebDriver driver, String origin) {
        this.service = service;
        this.driver = driver;
        this.origin = origin;
    }

    /** @param origin such as http://127.0.0.1:7402 */
    static Browser open(String origin) throws IOException {
        assumeTrue(
                isInstalled("chromium") && isInstalled("chromedriver"),
                "left out, because this machine has no browser: apt-get install chromium chromium-driver");
        Process service = new ProcessBuilder("chromedriver", "--port=0")
                .redirectErrorStream(true)
                .start();
        try {
            RemoteWebDriver driver = new RemoteWebDriver(
                    URI.create("http://127.0.0.1:" + port(service)).toURL(),
                    new ImmutableCapabilities(Map.of(
                            "browserName",
                            "chrome",
                            "acceptInsecureCerts",
                            true,
                            "goog:loggingPrefs",
                            Map.of("browser", "ALL"),
                            "goog:chromeOptions",
                            Map.of(
                                    "args",
                                    List.of(
                                            "--headless=new",
                                            "--no-sandbox",
                                            "--disable-gpu", // it would be emulated
                                            "--disable-dev-shm-usage",
                                            "--hide-scrollbars")))));
            driver.manage().window().setSize(new Dimension(1280, 900));
            driver.manage().timeouts().scriptTimeout(Duration.ofSeconds(30));
            return new Browser(service, driver, origin);
        } catch (IOException | RuntimeException e) {
            service.destroyForcibly();
            throw e;
        }
    }

    private static boolean isInstalled(String program) {
        return Stream.of(System.getenv("PATH").split(":"))
                .anyMatch(folder -> Files.isExecutable(Path.of(folder, program)));
    }

    private static String port(Process service) throws IOException {
        BufferedReader lines = service.inputReader(UTF_8);
        for (String line = lines.readLine(); line != null; line = lines.readLine()) {
            Matcher started = STARTED.matcher(line);
            if (started.find()) {
                return started.group(1);
            }
        }
        throw new IOException("chromedriver has ended without a port");
    }

    /** @param page what follows the # in the address */
    void go(String page) {
        driver.get(origin + "/#/" + page);
    }

    void resize(int width, int height) {
        driver.manage().window().setSize(new Dimension(width, height));
    }

    /** @param scheme light or dark */
    void changeColors(String scheme) {
        run("localStorage.setItem('scheme', '" + scheme + "')");
        driver.navigate().refresh();
    }

    /** Writes what is visible now as a PNG. */
    void picture(Path file) throws IOException {
        SmallPicture.write(driver.getScreenshotAs(OutputType.BYTES), file);
    }

    /** Everything that a person can read now. */
    String text() {
        return (String) run("return document.body.innerText");
    }

    /** Waits until a person can read this. */
    void see(String text) {
        try {
            RunningCluster.await("'" + text + "' in the browser", RunningCluster.PATIENCE, () -> text().contains(text));
        } catch (AssertionError e) {
            throw new AssertionError(e.getMessage() + ", which shows:\n" + text(), e);
        }
    }

    /** Waits for a button or link with this text, and clicks it. In a dialog, only its buttons count. */
    void click(String name) {
        RunningCluster.await("the button '" + name + "'", RunningCluster.PATIENCE, () -> {
            try {
                for (WebElement element : buttonsLike(name)) {
                    if (element.isDisplayed()
                            && element.isEnabled()
                            && element.getText().equals(name)) {
                        element.click();
                        return true;
                    }
                }
            } catch (StaleElementReferenceException e) {
                return false; // the page was drawn again meanwhile
            }
            return false;
        });
    }

    /** The page narrows down the buttons, because each question about an element is a costly call of the driver. */
    @SuppressWarnings("unchecked")
    private List<WebElement> buttonsLike(String name) {
        return (List<WebElement>) driver.executeScript("""
                const letters = (text) => text.replace(/\\s/g, '').toLowerCase();
                const buttons = document.querySelector('dialog[open]')
                  ? 'dialog[open] button, dialog[open] summary' : 'main button, main a';
                return [...document.querySelectorAll(buttons)].filter((one) => letters(one.innerText ?? one.textContent).includes(letters(arguments[0])));""", name);
    }

    /** Waits for an input, and replaces its text. */
    void type(String name, String text) {
        WebElement input = input(name);
        input.clear();
        input.sendKeys(text);
    }

    /** Chooses the option of a list by its value. A click of the driver lacks the event "input" that a person causes. */
    void choose(String name, String value) {
        driver.executeScript("""
                arguments[0].value = arguments[1];
                ['input', 'change'].forEach((type) => arguments[0].dispatchEvent(new Event(type, {bubbles: true})));""", input(name), value);
    }

    /** The last one with this name, because a dialog comes after its page. */
    private WebElement input(String name) {
        By named = By.name(name);
        RunningCluster.await(
                "the input '" + name + "'",
                RunningCluster.PATIENCE,
                () -> !driver.findElements(named).isEmpty());
        List<WebElement> inputs = driver.findElements(named);
        return inputs.get(inputs.size() - 1);
    }

    /** The texts of all elements that a selector finds. */
    List<String> texts(String selector) {
        @SuppressWarnings("unchecked")
        List<String> texts = (List<String>)
                run("return [...document.querySelectorAll('" + selector + "')].map((one) => one.textContent)");
        return texts;
    }

    Object run(String script) {
        return driver.executeScript(script);
    }

    /** Errors of scripts, refused scripts and styles, and requests that failed, since the last call. */
    List<String> errors() {
        return driver.manage().logs().get("browser").getAll().stream()
                .filter(entry -> entry.getLevel().intValue() >= java.util.logging.Level.SEVERE.intValue())
                .map(entry -> entry.getMessage())
                .toList();
    }

    @Override
    public void close() {
        try {
            driver.quit();
        } finally {
            service.destroy();
        }
    }
}
