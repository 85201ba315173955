package io.holdfast.chaos;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.client.Producer;
import io.holdfast.client.ProducerRecord;
import io.holdfast.client.SchemaDefinition;
import io.holdfast.client.SchemaFormat;
import io.holdfast.node.schema.format.avro.AvroSchema;
import io.holdfast.record.SchemaFraming;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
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
    void shouldShowADecodedRecord() throws IOException {
        Path folder = Files.createDirectories(Path.of(System.getProperty("holdfast.pictures")));
        String text = """
                {"type": "record", "name": "Sale", "fields": [{"name": "id", "type": "long"}, {"name": "item", "type": "string"}]}""";
        int id = client.schemas()
                .register("sales-value", SchemaDefinition.of(SchemaFormat.AVRO, text))
                .id();
        client.topics().create("sales", 1, 1);
        try (Producer producer = client.newProducer()) {
            for (String json : List.of("{\"id\": 1001, \"item\": \"lamp\"}", "{\"id\": 1002, \"item\": \"desk\"}")) {
                byte[] payload = AvroSchema.parse(text, Map.of()).encode(json, "");
                producer.send(ProducerRecord.of("sales", null, SchemaFraming.frame(id, payload)))
                        .join();
            }
        }
        try (Browser browser = Browser.open(cluster.httpUrl(1))) {
            browser.resize(WIDE, 830);
            browser.go("topics/sales/records");
            browser.see("\"lamp\"");
            browser.run("document.querySelector('.records li:last-child button').click()");
            browser.see("Stored bytes");
            browser.run("document.querySelector('summary').click()");
            browser.picture(folder.resolve("console-decoded.png"));
        }
        client.topics().delete("sales");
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
