package io.holdfast.cli.input;

import io.holdfast.client.ProducerRecord;
import java.util.List;
import java.util.function.IntSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Where the records of an input go.
 *
 * @param topic empty for messages to a subject
 * @param recordBytesMax the topic's limit. It may wait for the cluster, so it is asked only for input above {@link #SMALL_BYTES}
 */
public record InputDestination(
        String topic, @Nullable Integer partition, IntSupplier recordBytesMax, InputEncoders encoders) {
    /** The most that a record can have, whatever the settings of the cluster. */
    public static final int RECORD_BYTES_MAX = 32 << 20;

    /** Input of this size is read whatever the limit. The producer then checks the record. */
    static final int SMALL_BYTES = 1 << 16;

    /** For input without schemas. */
    public InputDestination(String topic, @Nullable Integer partition, IntSupplier recordBytesMax) {
        this(topic, partition, recordBytesMax, InputEncoders.NONE);
    }

    ProducerRecord record(byte @Nullable [] key, byte @Nullable [] value) {
        return new ProducerRecord(topic, partition, key, value, List.of(), System.currentTimeMillis());
    }

    /** @param size such as {@code it has 5 bytes} */
    String tooLarge(String size) {
        return "split the record: " + size + ", but " + (topic.isEmpty() ? "a cluster" : "topic '" + topic + "'")
                + " takes records of at most " + recordBytesMax.getAsInt() + " bytes";
    }
}
