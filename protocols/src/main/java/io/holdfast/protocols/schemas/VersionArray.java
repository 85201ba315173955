package io.holdfast.protocols.schemas;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.protobuf.ByteString;
import io.holdfast.consensus.Refusal;
import io.holdfast.node.gateway.JsonGateway.Response;
import io.holdfast.v1.ListSchemasRequest;
import io.holdfast.v1.SchemaServiceGrpc;
import io.holdfast.v1.SchemaVersion;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import tools.jackson.databind.JsonNode;

/**
 * Joins the pages of {@code ListSchemas} to one array, with the parameters that all lists have: {@code deleted}, {@code deletedOnly},
 * {@code offset} and {@code limit}. One thread at a time.
 */
final class VersionArray {
    private static final int BYTES_MAX = 8 << 20;

    private final RegistryCall call;
    private final Function<SchemaVersion, JsonNode> element;
    private final boolean isDeletedOnly;
    private final long first;
    private final long endExclusive;
    private final ByteString.Output json = ByteString.newOutput();
    /** Several versions can have one id or subject, which the array has once. */
    private final Set<JsonNode> values = new HashSet<>();

    private long count;

    private VersionArray(RegistryCall call, Function<SchemaVersion, JsonNode> element) {
        this.call = call;
        this.element = element;
        isDeletedOnly = call.flag("deletedOnly");
        first = call.count("offset");
        endExclusive = call.count("limit") == 0 ? Long.MAX_VALUE : first + call.count("limit");
        json.write('[');
    }

    static CompletableFuture<Response> read(
            RegistryCall call, ListSchemasRequest.Builder request, Function<SchemaVersion, JsonNode> element) {
        VersionArray array = new VersionArray(call, element);
        return array.readFrom(request.setIncludeDeleted(array.isDeletedOnly || call.flag("deleted")));
    }

    private CompletableFuture<Response> readFrom(ListSchemasRequest.Builder request) {
        return call.api(SchemaServiceGrpc.getListSchemasMethod(), request.build())
                .thenCompose(page -> {
                    page.getSchemasList().stream()
                            .filter(version -> version.getDeleted() || !isDeletedOnly)
                            .map(element)
                            .forEach(this::add);
                    if (count < endExclusive && !page.getNextPageToken().isEmpty()) {
                        return readFrom(request.setPageToken(page.getNextPageToken()));
                    }
                    json.write(']');
                    return CompletableFuture.completedFuture(new Response(200, json.toByteString(), Map.of()));
                });
    }

    private void add(JsonNode item) {
        if (count == endExclusive || (item.isValueNode() && !values.add(item))) {
            return;
        }
        if (count >= first) {
            byte[] bytes = ((count == first ? "" : ",") + item).getBytes(UTF_8);
            if (json.size() + bytes.length >= BYTES_MAX) {
                throw Refusal.invalid(
                        "read the list in parts, with offset and limit: it has more than " + BYTES_MAX + " bytes");
            }
            json.write(bytes, 0, bytes.length);
        }
        count++;
    }
}
