package io.holdfast.node.gateway.http;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import com.google.common.base.Utf8;
import io.holdfast.consensus.Refusal;
import io.holdfast.node.gateway.ClientSocket;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.QueryStringDecoder;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;

/**
 * What a request says before its body.
 *
 * @param path as sent, without the query: characters may be percent-encoded
 */
record RequestHead(
        HttpMethod method, String path, Map<String, List<String>> query, HttpHeaders headers, ClientSocket socket) {

    /** @throws Refusal if the address is invalid */
    static RequestHead of(HttpMethod method, String uri, HttpHeaders headers, ClientSocket socket) {
        try {
            QueryStringDecoder decoder = new QueryStringDecoder(escaped(uri));
            // A request for the headers is answered like one for the whole page. The encoder omits the body.
            return new RequestHead(
                    method.equals(HttpMethod.HEAD) ? HttpMethod.GET : method,
                    decoder.rawPath(),
                    decoder.parameters(),
                    headers,
                    socket);
        } catch (IllegalArgumentException e) {
            throw Refusal.invalid("correct the address of the request: " + e.getMessage());
        }
    }

    /**
     * Percent-encodes the bytes beyond ASCII, which curl sends as they are. The decoder would take each for a character.
     *
     * @param uri has a character for each byte
     */
    private static String escaped(String uri) {
        StringBuilder escaped = new StringBuilder();
        for (byte one : uri.getBytes(ISO_8859_1)) {
            if (one < 0) {
                escaped.append('%').append(HexFormat.of().toHexDigits(one));
            } else {
                escaped.append((char) one);
            }
        }
        if (!Utf8.isWellFormed(
                QueryStringDecoder.decodeComponent(uri, ISO_8859_1).getBytes(ISO_8859_1))) {
            throw new IllegalArgumentException(
                    "its encoding is not UTF-8. For a key of other bytes, send keyBase64 in JSON");
        }
        return escaped.toString();
    }

    /** A header; empty if there is none. */
    String header(CharSequence name) {
        String value = headers.get(name);
        return value == null ? "" : value;
    }

    boolean isGet() {
        return method.equals(HttpMethod.GET);
    }

    /** Whether the client asks for a stream of server-sent events. */
    boolean wantsEvents() {
        return header("Accept").contains(Answer.EVENTS);
    }

    /**
     * Whether a script of a page sent the request. It would not want the browser to ask for a password.
     */
    boolean isFromScript() {
        String mode = header("Sec-Fetch-Mode");
        return !mode.isEmpty() && !mode.equals("navigate");
    }
}
