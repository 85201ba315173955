package io.holdfast.bench.peer;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.base.Splitter;
import io.holdfast.bench.peer.PauseTable.Role;
import io.nats.client.Connection;
import io.nats.client.JetStream;
import io.nats.client.JetStreamApiException;
import io.nats.client.Nats;
import io.nats.client.Options;
import io.nats.client.StreamContext;
import io.nats.client.api.ConsumerConfiguration;
import io.nats.client.api.KeyValueConfiguration;
import io.nats.client.api.KeyValueEntry;
import io.nats.client.api.KeyValueWatcher;
import io.nats.client.api.OrderedConsumerConfiguration;
import jakarta.jms.ConnectionFactory;
import jakarta.jms.TextMessage;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.apache.activemq.ActiveMQConnectionFactory;
import org.apache.qpid.jms.JmsConnectionFactory;
import org.springframework.jms.connection.CachingConnectionFactory;
import org.springframework.jms.core.JmsTemplate;
import org.springframework.jms.listener.DefaultMessageListenerContainer;
import org.springframework.jms.listener.SessionAwareMessageListener;

/**
 * One kill of bench/client-pauses.sh. Arguments are KEY=VALUE: script, warm, seconds, and lists in the order of the nodes: pids, nats,
 * and for Holdfast openwire, amqp and nsq.
 */
final class ClientPauses {
    private static final String BUCKET = "pauses";
    private static final String STREAM = "KV_" + BUCKET;
    private static final int NODES = 3;
    private static final long SEND_EVERY_MS = 500;
    private static final long PATIENCE_SECONDS = 120;

    private final PauseTable table = new PauseTable();
    private final Map<String, String> given;

    private interface Sender {
        void send(String id) throws Exception;
    }

    private ClientPauses(Map<String, String> given) {
        this.given = given;
    }

    public static void main(String[] arguments) throws Exception {
        Rounds.exitOnFailure();
        System.exit(new ClientPauses(PeerLoad.byKey(arguments)).run() ? 0 : 1);
    }

    /** Returns whether all acknowledged messages have arrived. */
    private boolean run() throws Exception {
        Connection admin = connectPatiently(1);
        if (!await(() -> tryCreateBucket(admin))) {
            throw new IllegalStateException("the cluster creates no bucket");
        }
        for (int node = 1; node <= NODES; node++) {
            prepare(node);
        }
        for (int node = 1; node <= NODES; node++) {
            startJnats(node);
        }
        startNodeJs();
        if (given.containsKey("openwire")) {
            for (int node = 1; node <= NODES; node++) {
                startSpring(
                        "ActiveMQ",
                        node,
                        new ActiveMQConnectionFactory(failover(node, "openwire") + "?randomize=false"));
                startSpring("Qpid", node, new JmsConnectionFactory(failover(node, "amqp")));
            }
        }
        TimeUnit.SECONDS.sleep(Long.parseLong(given.get("warm")));
        if (!await(table::haveAllBegun)) {
            table.print(1);
            throw new IllegalStateException("a client has no messages before the kill");
        }
        String leader = admin.jetStreamManagement()
                .getStreamInfo(STREAM)
                .getClusterInfo()
                .getLeader();
        int killed = Integer.parseInt(leader.replaceAll("\\D", ""));
        double load = ManagementFactory.getOperatingSystemMXBean().getSystemLoadAverage();
        table.begin();
        ProcessHandle.of(Long.parseLong(from(killed, "pids").get(0)))
                .orElseThrow()
                .destroyForcibly();
        TimeUnit.SECONDS.sleep(Long.parseLong(given.get("seconds")));
        table.end();
        boolean isComplete = await(table::isComplete);
        System.out.printf(Locale.ROOT, "Killed %s at a load average of %.1f.%n%n", leader, load);
        table.print(killed);
        return isComplete;
    }

    /** The first requests to a new cluster can take longer than clients wait by default. */
    private Connection connectPatiently(int node) throws Exception {
        return Nats.connect(Options.builder()
                .server(from(node, "nats").get(0))
                .connectionTimeout(Duration.ofSeconds(PATIENCE_SECONDS))
                .build());
    }

    /** nats-server refuses it until its nodes know each other. */
    private static boolean tryCreateBucket(Connection admin) {
        try {
            admin.keyValueManagement()
                    .create(KeyValueConfiguration.builder()
                            .name(BUCKET)
                            .replicas(NODES)
                            .build());
            return true;
        } catch (IOException | JetStreamApiException e) {
            System.err.println("creating the bucket has failed: " + e);
            return false;
        }
    }

    private void prepare(int node) throws Exception {
        Connection nats = connectPatiently(node);
        for (String library : List.of("jnats", "npm")) {
            nats.jetStreamManagement()
                    .addOrUpdateConsumer(
                            STREAM,
                            ConsumerConfiguration.builder()
                                    .durable(library + node)
                                    .build());
        }
        nats.keyValue(BUCKET).put("first" + node, node);
        nats.keyValue(BUCKET).keys();
        nats.close();
    }

    private static boolean await(BooleanSupplier condition) throws InterruptedException {
        for (int i = 0; i < PATIENCE_SECONDS && !condition.getAsBoolean(); i++) {
            TimeUnit.SECONDS.sleep(1);
        }
        return condition.getAsBoolean();
    }

    /** The values of a list, beginning with that of a node. */
    private List<String> from(int node, String key) {
        List<String> values = new ArrayList<>(Splitter.on(',').splitToList(given.get(key)));
        Collections.rotate(values, 1 - node);
        return values;
    }

    private String failover(int node, String key) {
        return "failover:(" + String.join(",", from(node, key)) + ")";
    }

    /** The script ends with this process, because its input closes. */
    private void startNodeJs() throws Exception {
        Process script = new ProcessBuilder(
                        "node", given.get("script"), BUCKET, given.get("nats"), given.getOrDefault("nsq", ""))
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
        Map<List<String>, Consumer<String>> clients = new HashMap<>();
        new Thread(() -> {
                    script.inputReader(UTF_8)
                            .lines()
                            .map(Splitter.on('\t')::splitToList)
                            .forEach(fields -> {
                                Consumer<String> client = clients.computeIfAbsent(
                                        fields.subList(0, 4),
                                        key -> table.add(
                                                key.get(0),
                                                Integer.parseInt(key.get(1)),
                                                Role.valueOf(key.get(2)),
                                                key.get(3)));
                                fields.stream().skip(4).forEach(client);
                            });
                    System.err.println("the clients in Node.js have ended");
                    System.exit(1);
                })
                .start();
    }

    private void startJnats(int node) throws Exception {
        Connection nats = Nats.connect(from(node, "nats").get(0));
        StreamContext stream = nats.getStreamContext(STREAM);
        Consumer<String> ordered = table.add("jnats, ordered consumer", node, Role.READS, BUCKET);
        stream.createOrderedConsumer(new OrderedConsumerConfiguration())
                .consume(message -> ordered.accept(new String(message.getData(), UTF_8)));
        Consumer<String> watched = table.add("jnats, watch", node, Role.READS, BUCKET);
        nats.keyValue(BUCKET).watchAll(new KeyValueWatcher() {
            @Override
            public void watch(KeyValueEntry entry) {
                watched.accept(entry.getKey());
            }

            @Override
            public void endOfData() {}
        });
        Consumer<String> consumed = table.add("jnats, consume", node, Role.READS, BUCKET);
        stream.getConsumerContext("jnats" + node).consume(message -> {
            consumed.accept(new String(message.getData(), UTF_8));
            message.ack();
        });
        JetStream publisher = nats.jetStream();
        keepSending(
                table.add("jnats, publish", node, Role.SENDS, BUCKET),
                id -> publisher.publish("$KV." + BUCKET + "." + id, id.getBytes(UTF_8)));
    }

    /** Transacted listeners move the messages from one queue to a second one, which plain listeners read. */
    private void startSpring(String library, int node, ConnectionFactory factory) {
        Consumer<String> moved = table.add(library + ", transacted listener", node, Role.SHARES, library);
        listen(factory, library + ".first", true, (message, session) -> {
            try (var producer = session.createProducer(session.createQueue(library + ".second"))) {
                producer.send(session.createTextMessage(message.getText()));
            }
            moved.accept(message.getText());
        });
        Consumer<String> received = table.add(library + ", listener", node, Role.SHARES, library);
        listen(factory, library + ".second", false, (message, session) -> received.accept(message.getText()));
        JmsTemplate template = new JmsTemplate(new CachingConnectionFactory(factory));
        keepSending(
                table.add(library + ", JmsTemplate", node, Role.SENDS, library),
                id -> template.convertAndSend(library + ".first", id));
    }

    private static void listen(
            ConnectionFactory factory,
            String queue,
            boolean isTransacted,
            SessionAwareMessageListener<TextMessage> listener) {
        DefaultMessageListenerContainer container = new DefaultMessageListenerContainer();
        container.setConnectionFactory(factory);
        container.setDestinationName(queue);
        container.setSessionTransacted(isTransacted);
        container.setMessageListener(listener);
        container.afterPropertiesSet();
        container.start();
    }

    private static void keepSending(Consumer<String> acknowledged, Sender sender) {
        Runnable one = () -> {
            String id = UUID.randomUUID().toString();
            try {
                sender.send(id);
                acknowledged.accept(id);
            } catch (Exception e) {
                System.err.println("a send has failed: " + e);
            }
        };
        Executors.newSingleThreadScheduledExecutor()
                .scheduleWithFixedDelay(one, 0, SEND_EVERY_MS, TimeUnit.MILLISECONDS);
    }
}
