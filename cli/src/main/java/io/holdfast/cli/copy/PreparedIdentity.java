package io.holdfast.cli.copy;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.hash.HashCode;
import com.google.common.primitives.Longs;
import io.holdfast.client.ProducerRecord;
import io.holdfast.record.HeaderNames;
import io.holdfast.record.LogRecord;
import io.holdfast.record.RecordHeader;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Identifies a prepared record within its partition, before and after its commit, and in every copy.
 *
 * @param content of its key, value and message id
 */
public record PreparedIdentity(long preparedMs, HashCode content) {

    public static Optional<PreparedIdentity> of(ProducerRecord record) {
        return of(record.key(), record.value(), record.headers());
    }

    /** Empty if the record was never prepared. */
    public static Optional<PreparedIdentity> of(
            byte @Nullable [] key, byte @Nullable [] value, List<RecordHeader> headers) {
        return named(HeaderNames.PREPARED_AT_MS, headers)
                .findFirst()
                .map(RecordHeader::value)
                .map(time -> Longs.tryParse(new String(time, UTF_8)))
                .map(time -> new PreparedIdentity(
                        time,
                        Fingerprint.contentOf(new LogRecord(
                                0,
                                key,
                                value,
                                named(HeaderNames.MESSAGE_ID, headers).toList()))));
    }

    private static Stream<RecordHeader> named(String name, List<RecordHeader> headers) {
        return headers.stream().filter(header -> header.name().equals(name));
    }
}
