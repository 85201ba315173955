package io.holdfast.chaos;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.client.Producer;
import io.holdfast.client.ProducerRecord;
import io.holdfast.client.SchemaDefinition;
import io.holdfast.client.SchemaFormat;
import io.holdfast.client.StreamConfig;
import io.holdfast.client.TopicConfig;
import io.holdfast.node.schema.format.ParsedSchema;
import io.holdfast.node.schema.format.avro.AvroSchema;
import io.holdfast.record.DeclaredNames;
import io.holdfast.record.HeaderNames;
import io.holdfast.record.RecordHeader;
import io.holdfast.record.SchemaFraming;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** The console passes values to the node as they were typed, and shows figures and names as they are. */
class ConsoleValuesIT extends HealthyCluster {
    @BeforeAll
    static void start() throws IOException {
        share(1, List.of());
    }

    @Test
    void shouldChangeATopicOrSayWhichValueIsAmbiguous() throws IOException {
        client.topics()
                .create(
                        "audit",
                        TopicConfig.builder().partitions(1).retainBytes(1 << 30).build());
        try (Browser browser = Browser.open(cluster.httpUrl(1))) {
            browser.go("topics/audit");
            browser.click("Change");
            browser.type("retainFor", "6M");
            browser.click("Change");
            browser.see("'6M' is ambiguous");

            browser.type("retainFor", "2 weeks");
            browser.type("retainBytes", "0");
            browser.type("subjects", "audit.>  logins.*");
            browser.see("--subjects 'audit.>,logins.*' --retain-for '2 weeks' --retain-bytes 0");
            browser.click("Change");
            RunningCluster.await("the change", RunningCluster.PATIENCE, () -> config().retainFor() != null);
        }
        assertThat(config().retainFor()).isEqualTo(Duration.ofDays(14));
        assertThat(config().retainBytes()).isZero();
        assertThat(config().subjects()).containsExactly("audit.>", "logins.*");
    }

    @Test
    void shouldShowTheRecordsOfABucketAndKeepNamesInTheirPlace() throws IOException {
        String bucket = DeclaredNames.ofJetStream("a b\u202ec");
        client.topics()
                .create(
                        bucket,
                        TopicConfig.builder().stream(StreamConfig.builder()
                                        .subjectRecordsMax(4)
                                        .build())
                                .build());
        try (Producer producer = client.newProducer()) {
            for (int i = 0; i < 300; i++) {
                producer.send(ProducerRecord.of(bucket, null, new byte[1]));
            }
        }

        try (Browser browser = Browser.open(cluster.httpUrl(1))) {
            browser.go("");
            browser.see("topic 'a b\\u202ec' was created");
            browser.go("topics/" + bucket);
            browser.see("Records\n4\n");
            assertThat(browser.texts("h1")).containsExactly("a b\\u202ec");
            browser.click("Trim");
            browser.click("Show the plan");
            browser.see("This deletes 4 records");

            assertThat(browser.run("""
        const load = (name) => import(new URL(`lib/${name}.js`, document.querySelector('script[src$="console.js"]').src));
        return Promise.all([load('html'), load('command')]).then(([{ html, render }, { quote }]) => {
          const [box, name] = [document.createElement('div'), 'x\\u202e'];
          render(html`<p title=${name}>${[name, ' of שלום עולם, 3 records']}</p><input .value=${name}>`, box);
          const [p, bdi, input] = box.querySelectorAll('*');
          return [p.title, p.textContent, bdi.textContent, input.value, quote(name)];
        });
        """))
                    .isEqualTo(List.of(
                            "x\\u202e",
                            "x\\u202e of שלום עולם, 3 records",
                            "שלום עולם",
                            "x\u202e",
                            "$'x\\xE2\\x80\\xAE'"));
            assertThat(browser.errors()).isEmpty();
        }
        assertThat(CommandLineRun.run(0, "cluster", "events", "-a", cluster.address(1)))
                .contains("topic 'a b\\u202ec' was created");
    }

    @Test
    void shouldDecodeRecordsAndCompareTheirSchemas() throws IOException {
        String first = """
                {"type": "record", "name": "Item", "fields": [{"name": "serial", "type": "long"}, {"name": "note", "type": "string"}]}""";
        String second = first.replace("\"long\"", "\"long\", \"doc\": \"<i>new</i>\"");
        client.schemas().register("items/<b>", SchemaDefinition.of(SchemaFormat.AVRO, first));
        int id = client.schemas()
                .register("items/<b>", SchemaDefinition.of(SchemaFormat.AVRO, second))
                .id();
        ParsedSchema schema = AvroSchema.parse(second, Map.of());
        String json = "{\"serial\":9007199254740993,\"note\":\"<b>\\u202e\"}";
        client.topics().create("items", 1, 1);
        try (Producer producer = client.newProducer()) {
            byte[] overHalfAnAnswer =
                    schema.encode("{\"serial\":740993,\"note\":\"" + "\\u0001".repeat(90_000) + "\"}", "");
            client.topics().create("of-pulsar", 1, 1);
            List<RecordHeader> ofPulsar =
                    List.of(new RecordHeader(HeaderNames.PULSAR_SCHEMA_VERSION, new byte[] {'0'}));
            byte[] looksTyped = SchemaFraming.frame(id, schema.encode(json, ""));
            producer.send(new ProducerRecord("of-pulsar", null, null, looksTyped, ofPulsar, System.currentTimeMillis()))
                    .join();
            byte[] validAsText = schema.encode("{\"serial\":1,\"note\":\"a\"}", "");
            for (byte[] payload : List.of(
                    schema.encode(json, ""), validAsText, new byte[] {-1}, overHalfAnAnswer, overHalfAnAnswer)) {
                producer.send(ProducerRecord.of("items", null, SchemaFraming.frame(id, payload)))
                        .join();
            }
        }

        try (Browser browser = Browser.open(cluster.httpUrl(1))) {
            browser.go("topics/items/records");
            browser.see(json);
            browser.see("{\"serial\":1,");
            browser.see("6 bytes");
            browser.type("find", "740993");
            browser.see("3 matches in 5 records");

            browser.go("topics/of-pulsar/records");
            browser.see(" bytes");
            browser.type("find", "740993");
            browser.see("0 matches in 1 record");

            browser.go("record/items/0/2");
            browser.see("are not decoded");
            browser.go("record/items/0/0");
            browser.see("\"serial\": 9007199254740993");
            browser.run("document.querySelector('summary').click()");
            browser.see("000000  00 00 00 00 02");

            browser.click("items/<b>, version 2");
            browser.see("Differences");
            assertThat(String.join("", browser.texts(".diff ins")))
                    .contains("<i>new</i>")
                    .doesNotContain("note");
            browser.go("schemas");
            browser.see("Latest version");
            assertThat(browser.texts("td")).containsExactly("items/<b>", "2", "2", "Avro", "active");
            assertThat(browser.errors()).isEmpty();
        }
    }

    private static TopicConfig config() {
        return client.topics().get("audit").config();
    }
}
