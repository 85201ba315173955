package io.holdfast.node.request;

import io.grpc.StatusRuntimeException;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * How the clients of a gRPC service send credentials, and which errors they expect. Immutable.
 *
 * @param protocol names the connections of these clients for operators
 * @param apiKeyHeader has an API key in a request without the header {@code authorization}; null if there is no such header
 * @param errors turns any failure into a status
 */
public record GrpcDialect(
        String protocol, @Nullable String apiKeyHeader, Function<Throwable, StatusRuntimeException> errors) {
    /** Of Holdfast's own API. */
    public static final GrpcDialect OWN = new GrpcDialect("grpc", null, Errors::status);

    /**
     * The credentials of a request, as an {@link Authenticator} takes them; null if it has none.
     *
     * @param headers finds a header of the request by its name
     */
    public @Nullable String authorization(Function<String, @Nullable String> headers) {
        String authorization = headers.apply("authorization");
        String key = authorization == null && apiKeyHeader != null ? headers.apply(apiKeyHeader) : null;
        return key == null ? authorization : "Bearer " + key;
    }
}
