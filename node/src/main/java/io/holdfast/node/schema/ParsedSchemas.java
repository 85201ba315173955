package io.holdfast.node.schema;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import com.google.common.hash.HashCode;
import com.google.common.hash.Hasher;
import com.google.common.hash.Hashing;
import io.holdfast.consensus.memory.MemoryShare;
import io.holdfast.node.schema.format.ParsedSchema;
import io.holdfast.node.schema.format.SchemaException;
import io.holdfast.v1.SchemaDefinition;
import io.holdfast.v1.SchemaError;
import java.util.Map;
import java.util.Objects;

/** Parses schemas, and keeps those that were used last. The key is the content, so an entry is never out of date. Any thread. */
final class ParsedSchemas {
    /** Estimates of what a parser keeps. */
    private static final int BASE_BYTES = 4_096;

    private static final int BYTES_PER_TEXT_BYTE = 24;

    private final MemoryShare memory;
    private final Cache<HashCode, Weighed> cache;

    private record Weighed(ParsedSchema schema, int bytes) {}

    ParsedSchemas(MemoryShare memory, long bytesMax) {
        this.memory = memory;
        cache = CacheBuilder.newBuilder()
                .concurrencyLevel(1)
                .maximumWeight(bytesMax)
                .<HashCode, Weighed>weigher((key, entry) -> entry.bytes)
                .<HashCode, Weighed>removalListener(
                        removed -> memory.release(Objects.requireNonNull(removed.getValue()).bytes))
                .build();
        memory.onShortage(cache::invalidateAll);
    }

    ParsedSchema parse(SchemaDefinition definition, Map<String, String> references) {
        int bytes;
        try {
            bytes = SchemaFormats.checkSize(definition.getText(), references);
        } catch (SchemaException e) {
            throw SchemaRefusals.of(SchemaError.SCHEMA_ERROR_TOO_LARGE, "send a smaller schema: " + e.getMessage());
        }
        Hasher content = Hashing.sha256().newHasher().putInt(definition.getFormatValue());
        add(content, definition.getText());
        references.forEach((name, text) -> {
            add(content, name);
            add(content, text);
        });
        HashCode key = content.hash();
        Weighed entry = cache.getIfPresent(key);
        if (entry == null) {
            entry = new Weighed(
                    SchemaFormats.parse(definition.getFormat(), definition.getText(), references),
                    BASE_BYTES + BYTES_PER_TEXT_BYTE * bytes);
            if (memory.tryTake(entry.bytes)) {
                cache.put(key, entry);
            }
        }
        return entry.schema;
    }

    private static void add(Hasher content, String text) {
        content.putInt(text.length()).putString(text, UTF_8);
    }
}
