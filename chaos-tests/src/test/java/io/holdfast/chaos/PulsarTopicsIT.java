package io.holdfast.chaos;

import static io.holdfast.chaos.RunningCluster.PATIENCE;
import static io.holdfast.chaos.RunningCluster.await;
import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.holdfast.client.HoldfastClient;
import io.holdfast.client.ProducerRecord;
import io.holdfast.client.SchemaDefinition;
import io.holdfast.client.SchemaFormat;
import io.holdfast.record.SchemaFraming;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.apache.pulsar.client.api.Consumer;
import org.apache.pulsar.client.api.Message;
import org.apache.pulsar.client.api.MessageId;
import org.apache.pulsar.client.api.MessageIdAdv;
import org.apache.pulsar.client.api.Producer;
import org.apache.pulsar.client.api.PulsarClient;
import org.apache.pulsar.client.api.PulsarClientException.ConsumerBusyException;
import org.apache.pulsar.client.api.PulsarClientException.IncompatibleSchemaException;
import org.apache.pulsar.client.api.Reader;
import org.apache.pulsar.client.api.ReaderBuilder;
import org.apache.pulsar.client.api.Schema;
import org.apache.pulsar.client.api.SubscriptionMode;
import org.apache.pulsar.client.api.SubscriptionType;
import org.apache.pulsar.client.api.TableView;
import org.apache.pulsar.client.api.schema.GenericRecord;
import org.apache.pulsar.client.impl.MessageIdImpl;
import org.apache.pulsar.client.impl.ReaderImpl;
import org.apache.pulsar.common.schema.KeyValue;
import org.apache.pulsar.common.schema.KeyValueEncodingType;
import org.apache.pulsar.common.schema.SchemaInfo;
import org.apache.pulsar.common.schema.SchemaType;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;

/** Readers and schemas as Pulsar's Java client sees them, and the admin API. Each test has its own topic. */
@Tag("smoke")
class PulsarTopicsIT {
    private static final int WAIT = (int) PATIENCE.toSeconds();
    private static final HttpClient HTTP =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private static EmbeddedCluster cluster;
    private static HoldfastClient client;
    private static PulsarClient pulsar;
    private String topic = "";

    @BeforeAll
    static void start() throws Exception {
        cluster = EmbeddedCluster.startWith(1, List.of(RunningCluster.PULSAR, RunningCluster.PULSAR_HTTP));
        client = cluster.connect();
        pulsar = PulsarClient.builder()
                .serviceUrl("pulsar://" + cluster.pulsarAddress(1))
                .build();
    }

    @BeforeEach
    void name(TestInfo test) {
        topic = test.getTestMethod().orElseThrow().getName();
    }

    @AfterAll
    static void stop() throws Exception {
        pulsar.close();
        client.close();
        cluster.passed();
        cluster.close();
    }

    @Test
    void shouldStartAtEachMessageOfABatch() throws Exception {
        assertThat(read(reader(MessageId.earliest))).isEmpty();
        List<String> all = List.of("a", "b", "c");
        List<MessageId> ids = sendBatch("a", "b", "c");

        for (int i = 0; i < ids.size(); i++) {
            assertThat(read(reader(ids.get(i)))).isEqualTo(all.subList(i + 1, 3));
            assertThat(read(reader(ids.get(i)).startMessageIdInclusive())).isEqualTo(all.subList(i, 3));
        }
        // After a reconnect, the client names the message before its queue without an index.
        MessageIdAdv first = (MessageIdAdv) ids.get(0);
        MessageId plain = new MessageIdImpl(first.getLedgerId(), first.getEntryId(), -1);
        assertThat(read(reader(plain))).containsExactly("b", "c");
        assertThat(read(reader(plain).startMessageIdInclusive())).isEqualTo(all);
        assertThat(read(reader(MessageId.earliest).readCompacted(true))).isEqualTo(all);
        assertThat(read(reader(MessageId.latest))).isEmpty();
        assertThat(read(reader(MessageId.latest).startMessageIdInclusive())).containsExactly("c");
        assertThat(read(pulsar.newReader(Schema.STRING).topic(topic).startMessageFromRollbackDuration(3_600, SECONDS)))
                .isEqualTo(all);
    }

    @Test
    void shouldSeekToAnIdOrATime() throws Exception {
        List<MessageId> ids = sendBatch("a", "b", "c");
        try (Reader<String> reader = reader(MessageId.earliest).create()) {
            MessageId first = reader.readNext(WAIT, SECONDS).getMessageId();
            reader.seek(ids.get(1));
            assertThat(drain(reader)).containsExactly("c");
            reader.seek(first);
            assertThat(drain(reader)).containsExactly("b", "c");
            reader.seek(1);
            assertThat(drain(reader)).containsExactly("a", "b", "c");
            reader.seek(System.currentTimeMillis() + 3_600_000);
            assertThat(drain(reader)).isEmpty();
            sendBatch("d");
            assertThat(drain(reader)).containsExactly("d");
        }
    }

    @Test
    void shouldReadALargeRecordAndStopAtOneThatNoClientCanReceive() throws Exception {
        int size = (5 << 20) + (20 << 10);
        MessageId first = sendBatch("a").get(0);
        try (var other = client.newProducer();
                Reader<String> reader = reader(first).create()) {
            other.send(ProducerRecord.of(topic, null, new byte[size])).join();
            assertThat(drain(reader)).map(String::length).containsExactly(size);

            other.send(ProducerRecord.of(topic, new byte[size], new byte[1])).join();
            MessageId later = sendBatch("b", "c").get(0);
            await(
                    "the error",
                    PATIENCE,
                    () -> String.valueOf(catchThrowable(() ->
                                    ((ReaderImpl<String>) reader).getConsumer().getLastMessageIds()))
                            .contains("read offset 2 of partition 0"));
            assertThat(reader.readNext(0, SECONDS)).isNull();

            reader.seek(later);
            assertThat(drain(reader)).containsExactly("c");
        }
    }

    @Test
    void shouldFollowPartitionsInATableView() throws Exception {
        assertThat(admin("PUT", path() + "/partitions", "2")).isEqualTo("204 ");
        sendBatch("a", "b", "c");
        // The client waits for the existing messages only if the topic has its full name.
        try (TableView<String> table = pulsar.newTableView(Schema.STRING)
                        .topic("persistent://public/default/" + topic)
                        .create();
                Producer<String> producer = producer(Schema.STRING)) {
            assertThat(table.keySet()).containsOnly("a", "b", "c");
            producer.newMessage().key("a").value(null).send();
            table.refreshAsync().get(WAIT, SECONDS);
            assertThat(table.keySet()).containsOnly("b", "c");
        }
    }

    @Test
    void shouldRedeliverWithoutADurableSubscription() throws Exception {
        var builder = pulsar.newConsumer(Schema.STRING)
                .topic(topic)
                .subscriptionName("s")
                .subscriptionMode(SubscriptionMode.NonDurable)
                .acknowledgmentGroupTime(0, SECONDS);
        try (Consumer<String> consumer = builder.subscribe()) {
            assertThatThrownBy(builder::subscribe).isInstanceOf(ConsumerBusyException.class);
            sendBatch("a", "b", "c");
            consumer.receive(WAIT, SECONDS);
            consumer.acknowledge(consumer.receive(WAIT, SECONDS));
            consumer.receive(WAIT, SECONDS);
            consumer.redeliverUnacknowledgedMessages();

            assertThat(consumer.receive(WAIT, SECONDS).getValue()).isEqualTo("a");
            assertThat(consumer.receive(WAIT, SECONDS).getValue()).isEqualTo("c");
        }
    }

    @Test
    void shouldKeepCompatibleVersionsUntilTheTopicIsDeleted() throws Exception {
        String id = "{'name':'id','type':'int'}";
        var first = Schema.generic(avro(id, Map.of()));
        var second = Schema.generic(avro(id + ",{'name':'note','type':'string','default':''}", Map.of()));
        var wider = Schema.generic(avro("{'name':'id','type':'long'}", Map.of()));
        try (Producer<GenericRecord> producer = producer(first);
                Reader<GenericRecord> reader = reader(Schema.AUTO_CONSUME())) {
            producer(Schema.generic(avro(" " + id, Map.of("library", "other")))).close();
            producer.send(first.newRecordBuilder().set("id", 1).build());
            producer.newMessage(second)
                    .value(second.newRecordBuilder()
                            .set("id", 2)
                            .set("note", "n")
                            .build())
                    .send();

            assertThat(reader.readNext(WAIT, SECONDS).getValue().getField("id")).isEqualTo(1);
            Message<GenericRecord> later = reader.readNext(WAIT, SECONDS);
            assertThat(later.getSchemaVersion()).containsExactly(0, 0, 0, 0, 0, 0, 0, 1);
            assertThat(later.getValue().getField("note")).isEqualTo("n");
        }
        reader(wider).close();
        assertThatThrownBy(() -> producer(wider)).isInstanceOf(IncompatibleSchemaException.class);
        assertThatThrownBy(() -> reader(Schema.STRING)).isInstanceOf(IncompatibleSchemaException.class);

        client.topics().delete(topic);
        sendBatch("text");
        assertThat(read(reader(MessageId.earliest))).containsExactly("text");
    }

    @Test
    void shouldReadAValueOfAnotherProtocolWithTheSchemaOfItsId() throws Exception {
        var schema = Schema.generic(avro("{'name':'item','type':'string'},{'name':'count','type':'long'}", Map.of()));
        String count = "{'type':'record','name':'Sale','fields':[{'name':'count','type':'long'},"
                + "{'name':'next','type':['null','Sale']},{'name':'item','type':'string'}]}";
        int id = register(topic + "-value", SchemaFormat.AVRO, count);
        int json = register(topic + "-json", SchemaFormat.JSON, "{}");
        int removed = register(topic + "-removed", SchemaFormat.AVRO, count.replace("Sale", "Gone"));
        removeSubject(topic + "-removed");
        byte[] sale = {14, 0, 2, 'x'};
        try (Reader<GenericRecord> typed = reader(schema);
                Reader<byte[]> plain = reader(Schema.BYTES);
                var other = client.newProducer()) {
            for (byte[] value : List.of(
                    SchemaFraming.frame(id, sale),
                    new byte[] {0, 126, 0, 0, 0}, // plain Avro
                    SchemaFraming.frame(json, "{}".getBytes(UTF_8)),
                    SchemaFraming.frame(removed, sale),
                    SchemaFraming.frame(100_001, sale))) {
                other.send(ProducerRecord.of(topic, null, value)).join();
            }

            GenericRecord framed = typed.readNext(WAIT, SECONDS).getValue();
            assertThat(List.of(framed.getField("item"), framed.getField("count")))
                    .containsExactly("x", 7L);
            assertThat(typed.readNext(WAIT, SECONDS).getValue().getField("count"))
                    .isEqualTo(63L);
            assertThatThrownBy(typed.readNext(WAIT, SECONDS)::getValue).isInstanceOf(RuntimeException.class);
            assertThatThrownBy(typed.readNext(WAIT, SECONDS)::getValue).hasStackTraceContaining("no longer has it");
            assertThatThrownBy(typed.readNext(WAIT, SECONDS)::getValue).hasStackTraceContaining("never had it");
            assertThat(plain.readNext(WAIT, SECONDS).getValue()).isEqualTo(SchemaFraming.frame(id, sale));
        }
    }

    @Test
    void shouldNotReadAMessageWithAnotherSchemaAfterItsOwnIsRemoved() throws Exception {
        var visit = Schema.generic(avro("{'name':'page','type':'int'}", Map.of()));
        var payment = Schema.generic(avro("{'name':'amount','type':'int'}", Map.of()));
        try (Producer<GenericRecord> producer = producer(visit)) {
            producer.send(visit.newRecordBuilder().set("page", 7).build());
        }
        removeSubject("pulsar:" + topic);

        producer(payment).close();

        try (Reader<GenericRecord> reader = reader(payment)) {
            assertThatThrownBy(reader.readNext(WAIT, SECONDS)::getValue).hasStackTraceContaining("no longer has it");
        }
    }

    private static int register(String subject, SchemaFormat format, String text) {
        return client.schemas()
                .register(subject, SchemaDefinition.of(format, text.replace('\'', '"')))
                .id();
    }

    private static void removeSubject(String subject) {
        client.schemas().deleteSubject(subject, false);
        client.schemas().deleteSubject(subject, true);
    }

    @Test
    void shouldReturnTheSchemasOfKeysAndValues() throws Exception {
        var value = Schema.generic(avro("{'name':'id','type':'int'}", Map.of()));
        try (var producer = producer(Schema.KeyValue(Schema.INT32, value, KeyValueEncodingType.SEPARATED));
                Reader<GenericRecord> reader = reader(Schema.AUTO_CONSUME())) {
            producer.send(
                    new KeyValue<>(7, value.newRecordBuilder().set("id", 1).build()));

            var pair =
                    (KeyValue<?, ?>) reader.readNext(WAIT, SECONDS).getValue().getNativeObject();
            assertThat(pair.getKey()).isEqualTo(7);
            assertThat(((GenericRecord) pair.getValue()).getField("id")).isEqualTo(1);
        }
        assertThatThrownBy(() -> producer(Schema.KeyValue(Schema.STRING, value)))
                .isInstanceOf(IncompatibleSchemaException.class);
    }

    @Test
    void shouldAdministerATopic() throws Exception {
        String x = "persistent/shop/eu/x";
        assertThat(admin("PUT", "namespaces/shop/eu", "{'offload_threshold':-1,'auth_policies':{'a':{}}}"))
                .isEqualTo("204 ");
        assertThat(admin("GET", x + "/partitions", "")).startsWith("404");
        assertThat(admin("PUT", x + "/partitions", "1\r\n")).isEqualTo("204 ");
        assertThat(admin("PUT", x, "")).startsWith("409");
        assertThat(admin("GET", "persistent/shop/eu", "")).isEqualTo("200 ['persistent://shop/eu/x-partition-0']");
        assertThat(admin("GET", "namespaces/shop", "")).isEqualTo("200 ['shop/eu']");
        assertThat(admin("POST", x + "/partitions", "2")).isEqualTo("204 ");
        assertThat(admin("POST", x + "/partitions", "1")).startsWith("422");
        assertThat(admin("GET", x + "/partitions", "")).isEqualTo("200 {'partitions':2}");
        for (int limit : List.of(-1, 0, 90)) {
            String time = "'retentionTimeInMinutes':" + limit;
            String size = "'retentionSizeInMB':" + limit;
            assertThat(admin("POST", x + "/retention", "{" + time + "," + size + "}"))
                    .isEqualTo("204 ");
            assertThat(admin("GET", x + "/retention", "")).contains(time, size);
        }
        assertThat(admin("POST", x + "/deduplicationEnabled", "true")).isEqualTo("204 ");
        assertThat(admin("GET", x + "/deduplicationEnabled", "")).isEqualTo("200 true");

        Consumer<byte[]> consumer =
                pulsar.newConsumer().topic("shop/eu/x").subscriptionName("s").subscribe();
        assertThat(admin("DELETE", x + "/partitions", "")).startsWith("412");
        consumer.close();
        assertThat(admin("DELETE", x, "")).startsWith("409");
        assertThat(admin("DELETE", x + "/partitions", "")).isEqualTo("204 ");
        assertThat(admin("GET", "persistent/shop/eu/partitioned", "")).isEqualTo("200 []");
    }

    @Test
    void shouldDeleteATopicRightAfterASeekHasEndedAConsumerWithMessages() throws Exception {
        try (Producer<byte[]> producer = pulsar.newProducer().topic(topic).create();
                Consumer<byte[]> consumer = pulsar.newConsumer()
                        .topic(topic)
                        .subscriptionName("s")
                        .subscriptionType(SubscriptionType.Key_Shared)
                        .subscribe()) {
            MessageId first = producer.newMessage().key("a").send();
            producer.newMessage().key("b").send();
            assertThat(List.of(consumer.receive(), consumer.receive())).hasSize(2);
            consumer.seek(first);
            assertThat(consumer.receive()).isNotNull();
        }
        assertThat(admin("DELETE", path(), "")).isEqualTo("204 ");
    }

    @Test
    void shouldNameWhatTheAdminApiRefuses() throws Exception {
        assertThat(admin("GET", path() + "/stats", "")).startsWith("405").contains("not support GET", "/stats");
        assertThat(admin("PUT", "namespaces/a/b", "{'message_ttl_in_seconds':5}"))
                .contains("412", "message_ttl");
        assertThat(admin("PUT", path() + "/partitions", "many")).contains("412", "number of partitions");
        assertThat(admin("PUT", path() + "-partition-0", "")).contains("412", "whole topic");
        assertThat(admin("POST", path() + "/retention", "{")).contains("412", "not_json");
    }

    private String path() {
        return "persistent/public/default/" + topic;
    }

    /** Returns the status and the body. Both bodies have single quotes. */
    private static String admin(String method, String path, String body) throws Exception {
        HttpResponse<String> response = HTTP.send(
                HttpRequest.newBuilder(URI.create("http://" + cluster.pulsarHttpAddress(1) + "/admin/v2/" + path))
                        .header("Content-Type", "application/json")
                        .method(method, HttpRequest.BodyPublishers.ofString(body.replace('\'', '"')))
                        .build(),
                HttpResponse.BodyHandlers.ofString());
        return response.statusCode() + " " + response.body().replace('"', '\'');
    }

    private static SchemaInfo avro(String fields, Map<String, String> properties) {
        String text = "{'type':'record','name':'Order','fields':[" + fields + "]}";
        return SchemaInfo.builder()
                .name("")
                .type(SchemaType.AVRO)
                .schema(text.replace('\'', '"').getBytes(UTF_8))
                .properties(properties)
                .build();
    }

    private <T> Producer<T> producer(Schema<T> schema) throws Exception {
        return pulsar.newProducer(schema).topic(topic).create();
    }

    private List<MessageId> sendBatch(String... texts) throws Exception {
        try (Producer<String> producer = pulsar.newProducer(Schema.STRING)
                .topic(topic)
                .batchingMaxPublishDelay(WAIT, SECONDS)
                .create()) {
            var sent = Stream.of(texts)
                    .map(text -> producer.newMessage().key(text).value(text).sendAsync())
                    .toList();
            producer.flush();
            return sent.stream().map(CompletableFuture::join).toList();
        }
    }

    private <T> Reader<T> reader(Schema<T> schema) throws Exception {
        return pulsar.newReader(schema)
                .topic(topic)
                .startMessageId(MessageId.earliest)
                .create();
    }

    private ReaderBuilder<String> reader(MessageId start) {
        return pulsar.newReader(Schema.STRING).topic(topic).receiverQueueSize(2).startMessageId(start);
    }

    private static List<String> read(ReaderBuilder<String> builder) throws Exception {
        try (Reader<String> reader = builder.create()) {
            return drain(reader);
        }
    }

    private static List<String> drain(Reader<String> reader) throws Exception {
        List<String> texts = new ArrayList<>();
        while (reader.hasMessageAvailable()) {
            texts.add(reader.readNext(WAIT, SECONDS).getValue());
        }
        return texts;
    }
}
