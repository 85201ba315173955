package io.holdfast.cli.input;

import io.holdfast.client.ProducerRecord;
import java.io.IOException;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** An input that is read line by line. */
public interface RecordInput {
    /**
     * The next line; null at the end.
     *
     * @throws IOException if the rest of the input cannot be read. The message says why
     */
    @Nullable
    Entry next() throws IOException;

    /**
     * What a line contains. A blank line may have neither records nor a problem.
     *
     * @param line starts at 1
     * @param bytes the size of the line
     * @param problem why the line gives no records
     */
    record Entry(
            long line,
            long bytes,
            List<ProducerRecord> records,
            @Nullable String problem) {
        /** @param records throws {@link IllegalArgumentException} with the problem of the line */
        static Entry of(long line, long bytes, Supplier<List<ProducerRecord>> records) {
            try {
                return new Entry(line, bytes, records.get(), null);
            } catch (IllegalArgumentException e) {
                return new Entry(line, bytes, List.of(), String.valueOf(e.getMessage()));
            }
        }
    }
}
