package io.holdfast.cli;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.holdfast.cli.schema.RecordDecoder;
import io.holdfast.client.ReceivedRecord;
import io.holdfast.text.Printable;
import java.io.ByteArrayOutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.node.ObjectNode;

/** Prints records, each with a newline after it: the value, or a JSON object. */
final class RecordPrinter {
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final int BUFFER_BYTES = 1 << 16;

    /** How long a program such as head needs to read from a pipe what it wants, and to end. Most want few records. */
    private static final long READER_FIRST_MS = 300;

    private static final long READER_MS = 20;
    private static final int FIRST_RECORDS = 500;

    private static final boolean TO_FILE = Files.isRegularFile(Path.of("/dev/fd/1"));

    enum Form {
        raw,
        json
    }

    private final Form form;
    private final ByteArrayOutputStream buffer = new ByteArrayOutputStream(BUFFER_BYTES);

    private long printed;

    RecordPrinter(Form form) {
        this.form = form;
    }

    /** Prints a record, now or with {@link #flush}. */
    void print(ReceivedRecord record, RecordDecoder decoder) {
        line(form == Form.json ? json(decoder.json(record)) : decoder.readable(record.value(), record.headers()));
    }

    /** Prints bytes and a newline, now or with {@link #flush}. */
    void line(byte @Nullable [] bytes) {
        if (bytes != null) {
            buffer.writeBytes(bytes);
        }
        buffer.write('\n');
        if (buffer.size() >= BUFFER_BYTES) {
            flush();
        }
    }

    static byte[] json(ObjectNode object) {
        try {
            return Printable.of(new String(JSON.writeValueAsBytes(object), UTF_8))
                    .getBytes(UTF_8);
        } catch (JacksonException e) {
            throw new IllegalStateException(e); // it is a tree of text and numbers
        }
    }

    /** Writes the buffered output. When this returns, the operating system has it. */
    void flush() {
        if (buffer.size() > 0) {
            byte[] bytes = buffer.toByteArray();
            buffer.reset();
            Output.bytes(bytes);
        }
    }

    /**
     * Prints records that will not be delivered again. A pipe accepts many records that its reader never reads. A write fails only after
     * the reader has ended. So the last record is written a moment after the others.
     */
    void printForGood(List<ReceivedRecord> records, RecordDecoder decoder) throws InterruptedException {
        for (int i = 0; i < records.size(); i++) {
            if (i > 0 && i == records.size() - 1 && !TO_FILE) {
                flush();
                Thread.sleep(printed < FIRST_RECORDS ? READER_FIRST_MS : READER_MS);
            }
            print(records.get(i), decoder);
        }
        flush();
        printed += records.size();
    }
}
