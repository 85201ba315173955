package io.holdfast.cli.backup;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;

/** The bucket {@code b} and Amazon's token service on loopback, with faults that real stores have. */
public final class FakeBucket implements AutoCloseable {
    static final String ROLE_KEY = "made-up-key-of-role";

    final Map<String, String> objects = new ConcurrentSkipListMap<>();
    final Map<String, String> encryptions = new ConcurrentSkipListMap<>();
    final Map<String, String> checksums = new ConcurrentSkipListMap<>();
    final List<String> authorizations = new CopyOnWriteArrayList<>();
    final AtomicInteger writes = new AtomicInteger();
    volatile boolean losesAnswers;
    volatile boolean refusesConditions;
    volatile boolean wantsBareTags;

    private final HttpServer server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);

    public FakeBucket() throws IOException {
        server.createContext("/b", this::bucket);
        server.createContext("/", FakeBucket::assumeRole);
        server.start();
    }

    public URI endpoint() {
        return URI.create("http://127.0.0.1:" + server.getAddress().getPort());
    }

    private static void assumeRole(HttpExchange call) throws IOException {
        call.getRequestBody().readAllBytes();
        answer(call, 200, """
                <AssumeRoleWithWebIdentityResponse><AssumeRoleWithWebIdentityResult><Credentials>
                <AccessKeyId>%s</AccessKeyId><SecretAccessKey>made-up</SecretAccessKey><SessionToken>made-up</SessionToken>
                <Expiration>2999-01-01T00:00:00Z</Expiration>
                </Credentials></AssumeRoleWithWebIdentityResult></AssumeRoleWithWebIdentityResponse>""".formatted(ROLE_KEY));
    }

    private void bucket(HttpExchange call) throws IOException {
        authorizations.add(call.getRequestHeaders().getFirst("Authorization"));
        String key = call.getRequestURI().getPath().replaceFirst("/b/?", "");
        String body = new String(call.getRequestBody().readAllBytes(), UTF_8)
                .replaceAll("[0-9a-f]+;chunk-signature=\\w+\r\n|\r\n", "");
        String match = call.getRequestHeaders().getFirst("If-Match");
        boolean mustBeNew = call.getRequestHeaders().containsKey("If-None-Match");
        if (key.isEmpty()) {
            StringBuilder list = new StringBuilder("<ListBucketResult>");
            String query = call.getRequestURI().getQuery();
            String prefix = query.replaceFirst(".*prefix=([^&]*).*", "$1");
            for (String name : objects.keySet()) {
                int slash = query.contains("delimiter=") ? name.indexOf('/', prefix.length()) : -1;
                if (name.startsWith(prefix)) {
                    list.append(
                            slash < 0
                                    ? "<Contents><Key>" + name + "</Key></Contents>"
                                    : "<CommonPrefixes><Prefix>" + name.substring(0, slash + 1)
                                            + "</Prefix></CommonPrefixes>");
                }
            }
            answer(call, 200, list + "</ListBucketResult>");
        } else if (refusesConditions && (mustBeNew || match != null)) {
            answer(call, 501, "");
        } else if ((mustBeNew && objects.containsKey(key))
                || (match != null && !match.equals(wantsBareTags ? tag(key).replace("\"", "") : tag(key)))) {
            answer(call, 412, "");
        } else if (call.getRequestMethod().equals("PUT")) {
            objects.put(key, body);
            checksums.put(key, String.valueOf(call.getRequestHeaders().getFirst("Content-MD5")));
            encryptions.put(
                    key,
                    call.getRequestHeaders().getFirst("x-amz-server-side-encryption") + " "
                            + call.getRequestHeaders().getFirst("x-amz-server-side-encryption-aws-kms-key-id"));
            writes.incrementAndGet();
            answer(call, losesAnswers ? 500 : 200, "");
        } else if (call.getRequestMethod().equals("DELETE")) {
            objects.remove(key);
            answer(call, 204, "");
        } else if (!objects.containsKey(key)) {
            answer(call, 404, "<Error><Code>NoSuchKey</Code></Error>");
        } else if (call.getRequestHeaders().containsKey("Range")) {
            String object = objects.get(key);
            String[] range = call.getRequestHeaders().getFirst("Range").split("[=-]", -1);
            int last = Math.min(Integer.parseInt(range[2]), object.length() - 1);
            call.getResponseHeaders().add("Content-Range", "bytes " + range[1] + "-" + last + "/" + object.length());
            answer(call, 206, object.substring(Integer.parseInt(range[1]), last + 1));
        } else {
            call.getResponseHeaders().add("ETag", tag(key));
            call.getResponseHeaders().add("Last-Modified", "Tue, 01 Jan 2999 00:00:00 GMT");
            answer(call, 200, objects.getOrDefault(key, ""));
        }
    }

    private String tag(String key) {
        return "\"" + objects.getOrDefault(key, "").hashCode() + "\"";
    }

    private static void answer(HttpExchange call, int status, String text) throws IOException {
        byte[] body = text.getBytes(UTF_8);
        call.sendResponseHeaders(status, body.length == 0 ? -1 : body.length);
        call.getResponseBody().write(body);
        call.close();
    }

    @Override
    public void close() {
        server.stop(0);
    }
}
