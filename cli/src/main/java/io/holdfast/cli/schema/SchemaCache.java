package io.holdfast.cli.schema;

import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import io.holdfast.client.ErrorReason;
import io.holdfast.client.HoldfastException;
import io.holdfast.client.ResolvedSchema;
import io.holdfast.node.schema.format.SchemaException;
import io.holdfast.node.schema.format.SchemaLimits;
import java.time.Duration;
import java.util.function.IntFunction;

/** Parsed schemas by id. It also remembers for a while which ids the registry lacks, because binary data can look typed. */
final class SchemaCache {
    private static final int CHARACTERS_MAX = 2 * SchemaLimits.RESOLVED_BYTES_MAX;
    /** What a schema counts for besides its text. */
    private static final int ENTRY_CHARACTERS = 1000;

    private static final int MISSING_MAX = 10_000;
    private static final Duration MISSING_FOR = Duration.ofSeconds(10);

    private final IntFunction<ResolvedSchema> registry;
    private final Cache<Integer, LocalSchema> found = CacheBuilder.newBuilder()
            .concurrencyLevel(1)
            .maximumWeight(CHARACTERS_MAX)
            .weigher((Integer id, LocalSchema schema) -> ENTRY_CHARACTERS + schema.characters())
            .build();
    private final Cache<Integer, String> missing = CacheBuilder.newBuilder()
            .maximumSize(MISSING_MAX)
            .expireAfterWrite(MISSING_FOR)
            .build();

    SchemaCache(IntFunction<ResolvedSchema> registry) {
        this.registry = registry;
    }

    /**
     * @throws SchemaException if the user cannot have this schema
     * @throws HoldfastException if the registry does not answer
     */
    LocalSchema get(int id) {
        String why = missing.getIfPresent(id);
        if (why != null) {
            throw new SchemaException(why);
        }
        LocalSchema schema = found.getIfPresent(id);
        if (schema == null) {
            schema = load(id);
            found.put(id, schema);
        }
        return schema;
    }

    private LocalSchema load(int id) {
        try {
            return LocalSchema.of(registry.apply(id));
        } catch (HoldfastException | SchemaException e) {
            if (e instanceof HoldfastException refusal
                    && refusal.reason() != ErrorReason.SCHEMA_NOT_FOUND
                    && refusal.reason() != ErrorReason.PERMISSION_DENIED) {
                throw e;
            }
            String why = String.valueOf(e.getMessage());
            missing.put(id, why);
            throw new SchemaException(why, e);
        }
    }
}
