package io.holdfast.bench.peer;

import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.holdfast.client.HoldfastClient;
import io.holdfast.client.Producer;
import io.holdfast.client.ProducerRecord;
import io.holdfast.client.ProducerSettings;
import io.holdfast.client.SubscriptionSettings;
import io.holdfast.client.TopicConfig;
import io.holdfast.v1.LogServiceGrpc;
import io.holdfast.v1.ReadRequest;
import io.holdfast.v1.ReadResponse;
import io.holdfast.v1.Start;
import io.holdfast.v1.TopicPartition;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import java.util.stream.IntStream;

/**
 * The steps of bench/subjects.sh. Arguments are KEY=VALUE: step (load, read or subscribe), servers, subjects (the sizes of the topics, with
 * commas), batch, reads, filters.
 *
 * <p>A topic has one partition, and one record for each subject TOPIC.DEVICE.SENSOR, in random order. It has 1,000 devices. Each has the
 * sensor "rare", and device 42 has 1,000 sensors. So the filters match 1,000 records in a topic of any size.
 */
final class SubjectIndexLoad {
    private static final int MATCHES = 1_000;
    private static final int DEVICE = 42;
    private static final int FILTERS_PER_SUBSCRIPTION = 100;
    private static final int SUBSCRIPTIONS_PER_CLIENT = 50;

    private SubjectIndexLoad() {}

    public static void main(String[] arguments) throws InterruptedException {
        Map<String, String> given = PeerLoad.byKey(arguments);
        String servers = given.get("servers");
        List<Integer> sizes = Arrays.stream(given.get("subjects").split(","))
                .map(Integer::valueOf)
                .toList();
        switch (given.get("step")) {
            case "load" -> sizes.forEach(size -> load(servers, size, Integer.parseInt(given.get("batch"))));
            case "read" -> read(servers, sizes, Integer.parseInt(given.get("reads")));
            case "subscribe" -> subscribe(servers, Integer.parseInt(given.get("filters")));
            default -> throw new IllegalArgumentException("there is no step " + given.get("step"));
        }
    }

    private static void load(String servers, int size, int batchBytes) {
        String topic = topic(size);
        List<String> subjects = new ArrayList<>();
        IntStream.range(0, MATCHES).forEach(device -> subjects.add(device + ".rare"));
        IntStream.range(1, MATCHES).forEach(sensor -> subjects.add(DEVICE + ".s" + sensor));
        for (int i = 0; subjects.size() < size; i++) {
            if (i % MATCHES != DEVICE) {
                subjects.add(i % MATCHES + (i / MATCHES % 2 == 0 ? ".a" : ".s") + i / MATCHES);
            }
        }
        Collections.shuffle(subjects, new Random(1));
        long started = System.nanoTime();
        try (HoldfastClient client = HoldfastClient.connect(servers)) {
            client.topics()
                    .create(
                            topic,
                            TopicConfig.builder()
                                    .partitions(1)
                                    .subjects(topic + ".>")
                                    .build());
            try (Producer producer = client.newProducer(
                    ProducerSettings.builder().batchBytesMax(batchBytes).build())) {
                byte[] value = new byte[100];
                subjects.forEach(subject ->
                        producer.send(ProducerRecord.of(topic, null, value).withSubject(topic + "." + subject)));
            }
        }
        System.out.printf(Locale.ROOT, "%,d subjects stored in %.1f s%n", size, (System.nanoTime() - started) / 1e9);
    }

    /** The topics take turns, so that all meet the same machine. The first half of the reads warms up. */
    private static void read(String server, List<Integer> sizes, int reads) {
        ManagedChannel channel = Grpc.newChannelBuilder(server, InsecureChannelCredentials.create())
                .build();
        for (String filter : List.of(DEVICE + ".>", "*.rare")) {
            double[][] ms = new double[sizes.size()][reads];
            for (int round = -reads; round < reads; round++) {
                for (int i = 0; i < sizes.size(); i++) {
                    ms[i][Math.max(0, round)] = readOnce(channel, topic(sizes.get(i)), filter, round);
                }
            }
            for (int i = 0; i < sizes.size(); i++) {
                Arrays.sort(ms[i]);
                System.out.printf(
                        Locale.ROOT,
                        "devices.%-7s of %,9d subjects: median %6.1f ms (%.2f times the first), slowest %6.1f ms%n",
                        filter,
                        sizes.get(i),
                        ms[i][reads / 2],
                        ms[i][reads / 2] / ms[0][reads / 2],
                        ms[i][reads - 1]);
            }
        }
        channel.shutdownNow();
    }

    /** A second filter that matches nothing keeps the node from using the search of an earlier round. */
    private static double readOnce(ManagedChannel channel, String topic, String filter, int round) {
        ReadRequest.Builder request = ReadRequest.newBuilder()
                .setPartition(TopicPartition.newBuilder().setTopic(topic))
                .addSubjects(topic + "." + filter)
                .addSubjects("round." + round);
        long started = System.nanoTime();
        int records = 0;
        ReadResponse response;
        do {
            response = LogServiceGrpc.newBlockingStub(channel)
                    .withDeadlineAfter(Duration.ofSeconds(30))
                    .read(request.build());
            records += response.getRecordsCount();
            request.setStart(Start.newBuilder().setOffset(response.getNextOffset()));
        } while (response.getNextOffset() < response.getHighWatermark());
        if (records != MATCHES) {
            throw new IllegalStateException(filter + " matches " + records + " records of " + topic);
        }
        return (System.nanoTime() - started) / 1e6;
    }

    /** Keeps the subscriptions until the process is ended. */
    private static void subscribe(String servers, int filters) throws InterruptedException {
        long started = System.nanoTime();
        List<HoldfastClient> clients = new ArrayList<>();
        for (int first = 0; first < filters; first += FILTERS_PER_SUBSCRIPTION) {
            if (first % (FILTERS_PER_SUBSCRIPTION * SUBSCRIPTIONS_PER_CLIENT) == 0) {
                clients.add(HoldfastClient.connect(servers));
            }
            String[] some = IntStream.range(first, Math.min(filters, first + FILTERS_PER_SUBSCRIPTION))
                    .mapToObj(i -> "rooms." + i + (i % 2 == 0 ? ".>" : ".*.door"))
                    .toArray(String[]::new);
            clients.get(clients.size() - 1).subjects().subscribe(SubscriptionSettings.of(some));
        }
        System.out.printf(
                Locale.ROOT, "%,d filters subscribed in %.1f s%n", filters, (System.nanoTime() - started) / 1e9);
        Thread.currentThread().join();
    }

    private static String topic(int size) {
        return "devices" + size;
    }
}
