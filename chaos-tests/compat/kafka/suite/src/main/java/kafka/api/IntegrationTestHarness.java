package kafka.api;

import io.holdfast.suites.HoldfastInstance;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.stream.Stream;
import kafka.server.KafkaBroker;
import kafka.utils.TestInfoUtils;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.GroupProtocol;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.common.network.ListenerName;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.apache.kafka.common.serialization.Deserializer;
import org.apache.kafka.common.serialization.Serializer;
import org.apache.kafka.common.test.api.ClusterConfig;
import org.apache.kafka.common.utils.Utils;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.TestInfo;
import scala.Function0;
import scala.collection.mutable.Buffer;
import scala.jdk.javaapi.CollectionConverters;

/**
 * Takes the place of the base class of Kafka's tests in Scala, as far as those of transactions use it. A method {@code m$default$n} is Scala's
 * default for argument n of method m. Not thread-safe.
 */
public abstract class IntegrationTestHarness {
    private final List<AutoCloseable> clients = new ArrayList<>();
    private HoldfastInstance cluster;
    private TestInfo test;

    protected abstract int brokerCount();

    public static Stream<String> getTestGroupProtocolParametersAll() {
        return Stream.of("classic", "consumer");
    }

    public static Stream<String> getTestGroupProtocolParametersConsumerGroupProtocolOnly() {
        return Stream.of("consumer");
    }

    public GroupProtocol groupProtocolFromTestParameters() {
        return TestInfoUtils.maybeGroupProtocolSpecified(test).getOrElse(() -> GroupProtocol.CLASSIC);
    }

    @BeforeEach
    public void setUp(TestInfo info) {
        test = info;
        cluster = new HoldfastInstance(
                ClusterConfig.defaultBuilder().setBrokers(brokerCount()).build());
        cluster.start();
    }

    @AfterEach
    public void tearDown() {
        clients.forEach(client -> Utils.closeQuietly(client, "client"));
        cluster.stop();
    }

    // ---- nodes

    public Buffer<KafkaBroker> brokers() {
        return CollectionConverters.asScala(new ArrayList<>(cluster.brokers().values()));
    }

    public void killBroker(int index) {
        cluster.shutdownBroker(index + 1);
    }

    public void restartDeadBrokers(boolean reconfigure) {
        cluster.startStopped();
    }

    public boolean restartDeadBrokers$default$1() {
        return false;
    }

    public String bootstrapServers(ListenerName listener) {
        return cluster.bootstrapServers();
    }

    public ListenerName bootstrapServers$default$1() {
        return cluster.clientListener();
    }

    /** @return no leaders: the tests do not look at them */
    public scala.collection.immutable.Map<Object, Object> createTopic(
            String topic, int partitions, int replicas, Properties settings, ListenerName listener, Properties admin)
            throws InterruptedException {
        cluster.createTopic(topic, partitions, (short) replicas, Utils.propsToStringMap(settings));
        return scala.collection.immutable.Map$.MODULE$.empty();
    }

    public ListenerName createTopic$default$5() {
        return cluster.clientListener();
    }

    public Properties createTopic$default$6() {
        return new Properties();
    }

    // ---- clients

    public Admin createAdminClient(ListenerName listener, Properties settings) {
        return closedLater(Admin.create(withAddresses(settings)));
    }

    public ListenerName createAdminClient$default$1() {
        return cluster.clientListener();
    }

    public Properties createAdminClient$default$2() {
        return new Properties();
    }

    public <K, V> KafkaProducer<K, V> createProducer(Serializer<K> keys, Serializer<V> values, Properties settings) {
        return closedLater(new KafkaProducer<>(withAddresses(settings), keys, values));
    }

    public ByteArraySerializer createProducer$default$1() {
        return new ByteArraySerializer();
    }

    public ByteArraySerializer createProducer$default$2() {
        return new ByteArraySerializer();
    }

    public <K, V> Consumer<K, V> createConsumer(
            Deserializer<K> keys,
            Deserializer<V> values,
            Properties settings,
            scala.collection.immutable.List<String> removed) {
        Map<String, Object> all = withAddresses(settings);
        all.putIfAbsent("auto.offset.reset", "earliest");
        all.putIfAbsent("group.protocol", groupProtocolFromTestParameters().name());
        return closedLater(new KafkaConsumer<>(all, keys, values));
    }

    public ByteArrayDeserializer createConsumer$default$1() {
        return new ByteArrayDeserializer();
    }

    public ByteArrayDeserializer createConsumer$default$2() {
        return new ByteArrayDeserializer();
    }

    public scala.collection.immutable.List<String> createConsumer$default$4() {
        return CollectionConverters.asScala(List.<String>of()).toList();
    }

    private Map<String, Object> withAddresses(Properties settings) {
        Map<String, Object> all = new HashMap<>(Utils.propsToMap(settings));
        all.put("bootstrap.servers", cluster.bootstrapServers());
        return all;
    }

    private <T extends AutoCloseable> T closedLater(T client) {
        clients.add(client);
        return client;
    }

    // ---- the log

    public void error(Function0<String> message) {
        System.err.println(message.apply());
    }

    public void debug(Function0<String> message) {
        // Only errors are printed.
    }

    public void trace(Function0<String> message) {
        // As above.
    }
}
