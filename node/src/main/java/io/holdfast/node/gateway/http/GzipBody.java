package io.holdfast.node.gateway.http;

import io.holdfast.consensus.Refusal;
import io.holdfast.node.gateway.RequestBody;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.IntConsumer;
import java.util.zip.GZIPInputStream;
import java.util.zip.ZipException;

/** Decompresses the body of a request, apart from the event loop. The limits of the body and of the node's memory apply to the result too. */
final class GzipBody extends GZIPInputStream {
    private static final int STEP_BYTES = 16 << 10;
    private static final int EMPTY_MEMBERS_MAX = 100;

    private int depth;

    private GzipBody(byte[] body) throws IOException {
        super(new ByteArrayInputStream(body), STEP_BYTES);
    }

    /**
     * The same request, which gets its body without the encoding that the headers name.
     *
     * @throws Refusal if that is not gzip
     */
    static Pages.Opened decoding(RequestHead head, Pages.Opened request, RequestBody counted, Executor executor) {
        String encoding = String.join(",", head.headers().getAll("Content-Encoding"));
        return switch (encoding.toLowerCase(Locale.ROOT)) {
            case "", "identity" -> request;
            case "gzip", "x-gzip" ->
                new Pages.Opened(request.bodyBytesMax(), body -> {
                    IntConsumer memory = counted.growth();
                    return CompletableFuture.supplyAsync(() -> inflate(body, request.bodyBytesMax(), memory), executor)
                            .thenComposeAsync(
                                    request.answer(), head.socket().channel().eventLoop());
                });
            default -> throw Problems.wrongType("send the body as it is, or with Content-Encoding: gzip");
        };
    }

    private static byte[] inflate(byte[] body, int bytesMax, IntConsumer memory) {
        if (body.length == 0) {
            return body;
        }
        ByteArrayOutputStream plain = new ByteArrayOutputStream();
        byte[] step = new byte[STEP_BYTES];
        try (InputStream in = new GzipBody(body)) {
            for (int bytes = in.read(step); bytes >= 0; bytes = in.read(step)) {
                if (plain.size() + bytes > bytesMax) {
                    throw Problems.tooLarge(bytesMax);
                }
                memory.accept(bytes);
                plain.write(step, 0, bytes);
            }
        } catch (IOException e) {
            throw Refusal.invalid("send a complete body in gzip, or leave out Content-Encoding");
        }
        return plain.toByteArray();
    }

    /** The JDK calls this method recursively for each empty member of the body, which could overflow the stack. */
    @Override
    public int read(byte[] buffer, int offset, int length) throws IOException {
        if (++depth > EMPTY_MEMBERS_MAX) {
            throw new ZipException("too many empty members");
        }
        int bytes = super.read(buffer, offset, length);
        depth--;
        return bytes;
    }
}
