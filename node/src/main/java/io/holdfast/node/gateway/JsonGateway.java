package io.holdfast.node.gateway;

import com.google.protobuf.ByteString;
import io.holdfast.node.request.RequestContext;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;

/** A gateway whose clients send requests of HTTP, and get JSON. The node checks their credentials, and refuses the pages of other sites. */
public non-sealed interface JsonGateway extends Gateway {
    /**
     * @param path its segments, decoded
     * @param query the last value of each parameter
     * @param header returns an empty text for a header that is missing
     */
    record Request(
            RequestContext context,
            String method,
            List<String> path,
            Map<String, String> query,
            UnaryOperator<String> header,
            byte[] body) {}

    record Response(int status, ByteString json, Map<String, String> headers) {
        public Response with(String header, String value) {
            Map<String, String> all = new HashMap<>(headers);
            all.put(header, value);
            return new Response(status, json, all);
        }
    }

    int bodyBytesMax();

    /** On the executor of requests. Must not block. */
    CompletableFuture<Response> answer(Request request);

    /** @param status that the node's own API would give */
    Response refusal(int status, String message);
}
