package io.holdfast.cli.input;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.primitives.Bytes;
import io.holdfast.cli.input.InputLines.Line;
import io.holdfast.client.ProducerRecord;
import io.holdfast.consensus.Refusal;
import io.holdfast.node.gateway.http.RecordJson;
import io.holdfast.record.LogRecord;
import io.holdfast.text.TextEncoding;
import java.io.IOException;
import java.io.InputStream;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** JSON lines. A line is a record of the HTTP API, a request with such records, or a {@link PrintedRecord}. */
public final class JsonInput implements RecordInput {
    private static final String RECORDS = "records";
    private static final String PARTITION = "partition";

    /** An escape takes 6 bytes for one byte of a record. Headers add the names of their fields. */
    private static final int LINE_BYTES_PER_BYTE = 8;

    private static final int LINE_BYTES_MAX = 32 << 20;

    private final InputLines lines;
    private final InputDestination to;
    private final ZoneId zone;
    private final Consumer<String> warnings;
    private boolean hasNamedZone;

    /**
     * @param name of the input, for messages
     * @param zone of times that name none
     */
    public JsonInput(InputStream in, String name, InputDestination to, ZoneId zone, Consumer<String> warnings)
            throws IOException {
        this.zone = zone;
        this.warnings = warnings;
        this.to = to;
        lines = new InputLines(TextEncoding.asUtf8(in, name), this::lineBytesMax);
    }

    private long lineBytesMax() {
        return Math.min(
                LINE_BYTES_MAX, (long) LINE_BYTES_PER_BYTE * to.recordBytesMax().getAsInt());
    }

    @Override
    public @Nullable Entry next() throws IOException {
        Line line = lines.next();
        return line == null ? null : Entry.of(line.number(), line.size(), () -> records(line));
    }

    private List<ProducerRecord> records(Line line) {
        byte[] bytes = line.bytes();
        if (bytes == null) {
            throw new IllegalArgumentException(to.tooLarge("the line has " + line.size() + " bytes")
                    + ", in JSON lines of at most " + lineBytesMax());
        }
        byte[] text = InputLines.text(bytes);
        if (InputLines.isBlank(text)) {
            return List.of();
        }
        ObjectNode object = parse(text);
        return object.has(RECORDS) ? ofRequest(object) : List.of(record(object, to.partition()));
    }

    private static ObjectNode parse(byte[] text) {
        InputLines.checkText(text);
        try {
            return RecordJson.parse(text);
        } catch (Refusal e) {
            String problem = String.valueOf(e.getMessage()).replaceFirst(" of the request( in) line \\d+,", "$1");
            if (Bytes.contains(text, (byte) '\r')) {
                problem += "; a carriage return does not end a line";
            } else if (!isInBraces(new String(text, UTF_8).strip())) {
                problem += "; write each record on one line, as jq -c does";
            }
            throw new IllegalArgumentException(problem, e);
        }
    }

    private static boolean isInBraces(String line) {
        return line.startsWith("{") && line.endsWith("}");
    }

    private List<ProducerRecord> ofRequest(ObjectNode request) {
        request.propertyNames().forEach(field -> {
            if (!field.equals(RECORDS) && !field.equals(PARTITION)) {
                throw new IllegalArgumentException("remove '" + field + "': only partition can be next to records");
            }
        });
        if (!request.path(RECORDS).isArray()) {
            throw new IllegalArgumentException("'records' must be a list of objects");
        }
        Integer partition = partition(request);
        List<ProducerRecord> records = new ArrayList<>();
        for (JsonNode one : request.path(RECORDS)) {
            if (!(one instanceof ObjectNode object)) {
                throw new IllegalArgumentException("'records' must be a list of objects");
            }
            records.add(record(object, partition));
        }
        return records;
    }

    private @Nullable Integer partition(ObjectNode request) {
        if (!request.hasNonNull(PARTITION)) {
            return to.partition();
        }
        String text = request.path(PARTITION).asString("");
        if (!text.matches("\\d{1,9}")) {
            throw new IllegalArgumentException("'partition' must be a whole number from 0");
        }
        Integer partition = Integer.valueOf(text);
        if (to.partition() != null && !partition.equals(to.partition())) {
            throw new IllegalArgumentException(
                    "it names partition " + partition + ", but --partition is " + to.partition());
        }
        return partition;
    }

    private ProducerRecord record(ObjectNode object, @Nullable Integer partition) {
        Long timeMs = PrintedRecord.toHttp(object, to.encoders());
        // The conversion makes several copies. Even Base64 has fewer than 2 characters for a byte.
        long characters = characters(object);
        if (characters > InputDestination.SMALL_BYTES
                && characters / 2 > to.recordBytesMax().getAsInt()) {
            throw new IllegalArgumentException(to.tooLarge("it has " + characters + " characters"));
        }
        try {
            LogRecord record = RecordJson.record(object, zone, this::nameZone);
            return new ProducerRecord(
                    to.topic(),
                    partition,
                    record.key(),
                    record.value(),
                    record.headers(),
                    timeMs == null ? record.timestampMs() : timeMs);
        } catch (Refusal e) {
            throw new IllegalArgumentException(
                    String.valueOf(e.getMessage()).replaceFirst("^correct the request", "correct the record"), e);
        }
    }

    private void nameZone() {
        if (!hasNamedZone) {
            hasNamedZone = true;
            warnings.accept("times without a zone are read in the time zone " + zone);
        }
    }

    private static long characters(JsonNode json) {
        long characters = json.asString("").length();
        for (JsonNode part : json) {
            characters += characters(part);
        }
        return characters;
    }
}
