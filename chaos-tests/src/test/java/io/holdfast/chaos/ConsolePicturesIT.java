package io.holdfast.chaos;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;

/** Takes the pictures of the console for the documentation, into the folder that the property names. */
@Timeout(900)
@EnabledIfSystemProperty(named = "holdfast.pictures", matches = ".+")
@Tag("tool")
class ConsolePicturesIT extends SharedCluster {
    /** So that the plots have something to show. */
    private static final long HISTORY_SECONDS = Long.getLong("holdfast.pictures.seconds", 300);

    /** The plots of a queue group begin when its page opens. */
    private static final long QUEUE_SECONDS = 60;

    private static final int WIDE = 1200;
    private static final int PHONE = 420;

    @BeforeAll
    static void start() throws IOException {
        share(List.of());
    }

    @Test
    void shouldLookWell() throws IOException, InterruptedException {
        Path folder = Files.createDirectories(Path.of(System.getProperty("holdfast.pictures")));
        try (ShopTraffic shop = new ShopTraffic(client)) {
            shop.abandonAGroup();
            TimeUnit.SECONDS.sleep(HISTORY_SECONDS);
            try (Browser browser = Browser.open(cluster.httpUrl(1))) {
                browser.resize(WIDE, 1180);
                browser.go("");
                browser.see("has no members");
                browser.picture(folder.resolve("console.png"));

                browser.resize(WIDE, 1180);
                browser.go("queues/emails/mailer");
                browser.see("unknown address");
                TimeUnit.SECONDS.sleep(QUEUE_SECONDS);
                browser.picture(folder.resolve("console-queue.png"));

                browser.changeColors("dark");
                browser.resize(WIDE, 800);
                browser.go("topics/orders/records");
                RunningCluster.await(
                        "records",
                        RunningCluster.PATIENCE,
                        () -> browser.texts(".records li").size() >= 20);
                browser.picture(folder.resolve("console-records.png"));

                browser.resize(PHONE, 1180);
                browser.go("");
                browser.see("has no members");
                browser.picture(folder.resolve("console-phone.png"));
                assertThat(browser.errors()).isEmpty();
            }
        }
    }
}
