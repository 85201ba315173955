package io.holdfast.node.gateway.http;

import io.holdfast.consensus.Refusal;
import io.holdfast.node.log.RecordConversion;
import io.holdfast.record.LogRecord;
import io.holdfast.record.WallClock;
import io.holdfast.v1.Record;
import java.time.ZoneId;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.node.ObjectNode;

/** Reads a record in the JSON of the HTTP API, for the command line. */
public final class RecordJson {
    private static final ObjectMapper JSON = new ObjectMapper();

    private RecordJson() {}

    /** @throws Refusal if the bytes are not one JSON object */
    public static ObjectNode parse(byte[] json) {
        return RequestJson.parse(json);
    }

    /**
     * The record as a node stores it.
     *
     * @param zone of times that name none
     * @param onZoneUsed runs if the record has such a time
     * @throws Refusal if a field is unknown or invalid
     */
    public static LogRecord record(ObjectNode object, ZoneId zone, Runnable onZoneUsed) {
        byte[] body;
        try {
            body = JSON.writeValueAsBytes(object);
        } catch (JacksonException e) {
            throw Refusal.invalid("correct the record: " + e.getOriginalMessage());
        }
        ReadableValues values = new ReadableValues(zone.getId(), WallClock.now());
        Record record =
                RequestJson.ofBody(Record.getDescriptor(), "*", body).build(Record.getDefaultInstance(), values);
        if (values.hasSuppliedZone()) {
            onZoneUsed.run();
        }
        return RecordConversion.toLog(record, WallClock.millis());
    }
}
