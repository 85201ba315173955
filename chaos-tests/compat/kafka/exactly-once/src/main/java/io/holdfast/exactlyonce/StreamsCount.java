package io.holdfast.exactlyonce;

import java.util.Properties;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.streams.KafkaStreams;
import org.apache.kafka.streams.StreamsBuilder;

/** Counts the records of a topic with Kafka Streams, and writes each count. Arguments: addresses, input, output, a folder for the state. */
public final class StreamsCount {
    private StreamsCount() {}

    public static void main(String[] arguments) {
        Properties settings = new Properties();
        settings.put("bootstrap.servers", arguments[0]);
        settings.put("application.id", "count");
        settings.put("processing.guarantee", "exactly_once_v2");
        settings.put("state.dir", arguments[3]);
        settings.put("default.key.serde", Serdes.StringSerde.class);
        settings.put("default.value.serde", Serdes.StringSerde.class);
        settings.put("statestore.cache.max.bytes", 0); // a cache would leave out counts
        settings.put("session.timeout.ms", 6_000);
        settings.put("heartbeat.interval.ms", 1_000);

        StreamsBuilder builder = new StreamsBuilder();
        builder.<String, String>stream(arguments[1])
                .groupBy((key, value) -> "all")
                .count()
                .toStream()
                .mapValues(count -> Long.toString(count))
                .to(arguments[2]);
        new KafkaStreams(builder.build(), settings).start();
    }
}
