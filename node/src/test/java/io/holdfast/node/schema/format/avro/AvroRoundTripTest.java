package io.holdfast.node.schema.format.avro;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

import io.holdfast.build.Seeds;
import io.holdfast.node.schema.format.ParsedSchema;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.apache.avro.LogicalType;
import org.apache.avro.LogicalTypes;
import org.apache.avro.Schema;
import org.apache.avro.generic.GenericData;
import org.apache.avro.generic.GenericDatumWriter;
import org.apache.avro.io.EncoderFactory;
import org.junit.jupiter.api.Test;

/** Avro's own writer makes records of random schemas. Names and strings are chosen to make unions ambiguous. */
class AvroRoundTripTest {
    private static final long SEED = Seeds.first();
    private static final int SCHEMAS = Seeds.count(200);
    private static final List<String> NAMES = List.of("string", "map", "null", "NaN", "T1");

    private final Random random = new Random(SEED);
    private int namedTypes;

    @Test
    void shouldEncodeWhatItDecodedToTheSameBytes() throws IOException {
        for (int i = 0; i < SCHEMAS; i++) {
            namedTypes = 0;
            Schema type = union(3);
            ParsedSchema schema = AvroSchema.parse(type.toString(), Map.of());
            for (int j = 0; j < 10; j++) {
                ByteArrayOutputStream written = new ByteArrayOutputStream();
                new GenericDatumWriter<>(type)
                        .write(value(type), EncoderFactory.get().directBinaryEncoder(written, null));

                assertThat(written.toByteArray())
                        .as("seed %s, schema %s", SEED, type)
                        .satisfies(bytes -> {
                            String json = assertDoesNotThrow(() -> schema.decode(ByteBuffer.wrap(bytes)));
                            assertThat(assertDoesNotThrow(() -> schema.encode(json, ""), json))
                                    .as(json)
                                    .isEqualTo(bytes);
                        });
            }
        }
    }

    private Schema union(int depth) {
        Map<String, Schema> branches = new LinkedHashMap<>();
        for (int i = random.nextInt(5); i >= 0; i--) {
            Schema branch = type(depth);
            branches.put(branch.getFullName(), branch);
        }
        return Schema.createUnion(List.copyOf(branches.values()));
    }

    private Schema type(int depth) {
        Schema.Type kind = depth == 0 ? Schema.Type.STRING : any(List.of(Schema.Type.values()));
        String name = "T" + namedTypes++;
        return switch (kind) {
            case RECORD, UNION ->
                Schema.createRecord(
                        name,
                        null,
                        null,
                        false,
                        names().stream()
                                .map(field -> new Schema.Field(field, union(depth - 1)))
                                .toList());
            case ARRAY -> Schema.createArray(type(depth - 1));
            case MAP -> Schema.createMap(union(depth - 1));
            case ENUM -> Schema.createEnum(name, null, null, NAMES);
            case FIXED ->
                sometimes(Schema.createFixed(name, null, null, 16), LogicalTypes.uuid(), LogicalTypes.decimal(38, 9));
            case BYTES -> sometimes(Schema.create(kind), LogicalTypes.decimal(20, 0), LogicalTypes.decimal(20, 12));
            case INT -> sometimes(Schema.create(kind), LogicalTypes.date(), LogicalTypes.timeMillis());
            case LONG ->
                sometimes(
                        Schema.create(kind),
                        LogicalTypes.timeMicros(),
                        LogicalTypes.timestampMillis(),
                        LogicalTypes.timestampNanos(),
                        LogicalTypes.localTimestampMicros());
            default -> Schema.create(kind);
        };
    }

    private Schema sometimes(Schema type, LogicalType... logicalTypes) {
        return random.nextBoolean() ? type : any(List.of(logicalTypes)).addToSchema(type);
    }

    private Object value(Schema type) {
        long number = any(List.of(0L, Long.MIN_VALUE, random.nextLong(), random.nextLong() >> random.nextInt(64)));
        double fraction = any(List.of(
                -0.0, 0.1, Double.NaN, (double) number, Math.scalb(random.nextDouble(), random.nextInt(2100) - 1050)));
        return switch (type.getType()) {
            case NULL -> null;
            case BOOLEAN -> random.nextBoolean();
            case INT -> (int) number;
            case LONG -> number;
            case FLOAT -> (float) fraction;
            case DOUBLE -> fraction;
            case STRING -> any(List.of("", "NaN", "1970-01-01", "12", "\"\\\n\u0001é😀"));
            case BYTES -> ByteBuffer.wrap(BigInteger.valueOf(number).toByteArray());
            case FIXED ->
                new GenericData.Fixed(
                        type,
                        ByteBuffer.allocate(16)
                                .putLong(number >> 63)
                                .putLong(number)
                                .array());
            case ENUM -> new GenericData.EnumSymbol(type, any(NAMES));
            case UNION -> value(any(type.getTypes()));
            case ARRAY ->
                names().stream().map(unused -> value(type.getElementType())).toList();
            case MAP -> {
                Map<String, Object> map = new LinkedHashMap<>();
                names().forEach(key -> map.put(key, value(type.getValueType())));
                yield map;
            }
            case RECORD -> {
                GenericData.Record record = new GenericData.Record(type);
                type.getFields().forEach(field -> record.put(field.pos(), value(field.schema())));
                yield record;
            }
        };
    }

    private List<String> names() {
        return NAMES.stream().filter(unused -> random.nextInt(4) == 0).toList();
    }

    private <T> T any(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }
}
