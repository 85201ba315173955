package io.holdfast.chaos.environment;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.base.Splitter;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.URLDecoder;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/**
 * A stand-in for S3 with one bucket in memory, and a fault that can change at any time. It checks no signatures, and lists all keys in
 * one page. A transfer that has stalled stays so when the fault ends: only the client can end it. Thread-safe.
 */
public final class FaultyBucket implements AutoCloseable {
    public static final String PLACE = "s3://bucket/tier";

    private static final String ROOT = "/bucket";
    private static final String PASSWORD = "made-up";
    private static final Pattern RANGE = Pattern.compile("bytes=(\\d+)-(\\d+)");

    public enum Fault {
        NONE,
        /** Each request gets 503. */
        UNAVAILABLE,
        /** Reads the first byte of an upload, and no more. */
        STALLED_UPLOAD,
        /** Sends half of a download, and no more. */
        STALLED_DOWNLOAD,
        /** Sends one byte of a download in each second. */
        TRICKLING_DOWNLOAD,
        /** Closes the connection after half of a download. */
        CUT_DOWNLOAD,
        /** Answers a read of a range with 200 and the whole object. */
        IGNORED_RANGE,
        /** Answers a read of a range with as many bytes from the start of the object, and says so in Content-Range. */
        WRONG_RANGE,
        /** Each request gets 200 and a page of HTML, and has no effect. */
        MAINTENANCE_PAGE,
        /** Each request gets 404 and a page of HTML, as from a proxy that has lost its route. */
        NO_ROUTE,
        /** A read of a missing key gets 403, as from S3 if the caller may not list the bucket. */
        HIDDEN_ABSENCE,
        /** A deletion succeeds, and has no effect. */
        IGNORED_DELETION,
        /** A deletion says that it has left old versions, and a listing of versions gets 403. */
        KEPT_VERSIONS
    }

    private final NavigableMap<String, byte[]> objects = new ConcurrentSkipListMap<>();
    private final CountDownLatch closed = new CountDownLatch(1);
    private final AtomicInteger stalls = new AtomicInteger();
    private final HttpServer server;
    private final @Nullable Path keyStore;

    private volatile Fault fault = Fault.NONE;
    private volatile @Nullable String refusedKey;

    private FaultyBucket(HttpServer server, @Nullable Path keyStore) {
        this.server = server;
        this.keyStore = keyStore;
        server.setExecutor(Executors.newThreadPerTaskExecutor(
                Thread.ofPlatform().daemon().name("faulty-bucket").factory()));
        server.createContext(ROOT, this::serve);
        server.start();
    }

    public static FaultyBucket start(InetAddress address) throws IOException {
        return new FaultyBucket(HttpServer.create(new InetSocketAddress(address, 0), 0), null);
    }

    /** @param keyStore a new file for the certificate */
    public static FaultyBucket startWithTls(InetAddress address, Path keyStore) throws IOException {
        List<String> keytool = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "keytool").toString(),
                "-keystore",
                keyStore.toString()));
        keytool.addAll(Splitter.on(' ')
                .splitToList("-genkeypair -keyalg EC -dname CN=bucket -storepass " + PASSWORD + " -ext san=ip:"
                        + address.getHostAddress()));
        Process process = new ProcessBuilder(keytool).redirectErrorStream(true).start();
        String said = new String(process.getInputStream().readAllBytes(), UTF_8);
        if (process.onExit().join().exitValue() != 0) {
            throw new IOException("keytool has failed: " + said);
        }
        try {
            KeyManagerFactory keys = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
            keys.init(KeyStore.getInstance(keyStore.toFile(), PASSWORD.toCharArray()), PASSWORD.toCharArray());
            SSLContext tls = SSLContext.getInstance("TLS");
            tls.init(keys.getKeyManagers(), null, null);
            HttpsServer server = HttpsServer.create(new InetSocketAddress(address, 0), 0);
            server.setHttpsConfigurator(new HttpsConfigurator(tls));
            return new FaultyBucket(server, keyStore);
        } catch (GeneralSecurityException e) {
            throw new IOException("cannot use " + keyStore, e);
        }
    }

    public URI endpoint() {
        InetSocketAddress address = server.getAddress();
        return URI.create((keyStore == null ? "http://" : "https://")
                + address.getAddress().getHostAddress() + ":" + address.getPort());
    }

    /** The system properties that give a client made-up credentials and the trust in the certificate. */
    public Map<String, String> properties(String accessKey) {
        Map<String, String> properties = new HashMap<>(
                Map.of("aws.accessKeyId", accessKey, "aws.secretAccessKey", PASSWORD, "aws.region", "us-east-1"));
        if (keyStore != null) {
            properties.put("javax.net.ssl.trustStore", keyStore.toAbsolutePath().toString());
            properties.put("javax.net.ssl.trustStorePassword", PASSWORD);
        }
        return properties;
    }

    /** The {@link #properties} for the command line of a node. */
    public List<String> jvmOptions(String accessKey) {
        return properties(accessKey).entrySet().stream()
                .map(property -> "-D" + property.getKey() + "=" + property.getValue())
                .toList();
    }

    public void set(Fault fault) {
        this.fault = fault;
    }

    /** Each request with this access key gets 403. Null ends that. */
    public void refuse(@Nullable String accessKey) {
        refusedKey = accessKey;
    }

    /** By key. Changes take effect. */
    public Map<String, byte[]> objects() {
        return objects;
    }

    /** How many transfers have stalled or trickled so far. */
    public int stalls() {
        return stalls.get();
    }

    private void serve(HttpExchange call) throws IOException {
        Fault now = fault;
        String key = call.getRequestURI().getPath().substring(ROOT.length()).replaceFirst("^/", "");
        String method = call.getRequestMethod();
        if (now == Fault.STALLED_UPLOAD && method.equals("PUT")) {
            call.getRequestBody().read();
            stall();
        }
        byte[] body = call.getRequestBody().readAllBytes();
        if (header(call, "Authorization").contains("Credential=" + refusedKey + "/")) {
            error(call, 403, "AccessDenied");
        } else if (now == Fault.UNAVAILABLE) {
            error(call, 503, "ServiceUnavailable");
        } else if (now == Fault.MAINTENANCE_PAGE || now == Fault.NO_ROUTE) {
            call.getResponseHeaders().add("Content-Type", "text/html");
            answer(call, now == Fault.NO_ROUTE ? 404 : 200, "<html><body>We will be back soon.</body></html>");
        } else if (String.valueOf(call.getRequestURI().getQuery()).startsWith("versions")) {
            error(call, 403, "AccessDenied");
        } else if (key.isEmpty()) {
            list(call);
        } else if (method.equals("PUT")) {
            objects.put(key, header(call, "x-amz-decoded-content-length").isEmpty() ? body : withoutChunks(body));
            answer(call, 200, "");
        } else if (method.equals("DELETE")) {
            if (now != Fault.IGNORED_DELETION) {
                objects.remove(key);
            }
            call.getResponseHeaders().add("x-amz-delete-marker", Boolean.toString(now == Fault.KEPT_VERSIONS));
            answer(call, 204, "");
        } else {
            read(call, objects.get(key), now);
        }
        call.close();
    }

    private static String header(HttpExchange call, String name) {
        return Objects.requireNonNullElse(call.getRequestHeaders().getFirst(name), "");
    }

    /** Each chunk has a line with its size and signature. */
    private static byte[] withoutChunks(byte[] body) {
        ByteArrayOutputStream content = new ByteArrayOutputStream(body.length);
        String text = new String(body, ISO_8859_1);
        int size = -1;
        for (int at = 0; size != 0; at += size + 2) {
            int end = text.indexOf("\r\n", at);
            size = Integer.parseInt(text.substring(at, end).replaceFirst(";.*", ""), 16);
            at = end + 2;
            content.write(body, at, size);
        }
        return content.toByteArray();
    }

    private void list(HttpExchange call) throws IOException {
        Map<String, String> query = new HashMap<>();
        for (String pair : Splitter.on('&')
                .split(Objects.requireNonNullElse(call.getRequestURI().getRawQuery(), ""))) {
            query.put(pair.replaceFirst("=.*", ""), URLDecoder.decode(pair.replaceFirst("[^=]*=?", ""), UTF_8));
        }
        String prefix = query.getOrDefault("prefix", "");
        StringBuilder page = new StringBuilder("<ListBucketResult><Name>bucket</Name><IsTruncated>false</IsTruncated>");
        objects.tailMap(prefix).keySet().stream()
                .takeWhile(key -> key.startsWith(prefix))
                .map(key -> {
                    int slash = query.containsKey("delimiter") ? key.indexOf('/', prefix.length()) : -1;
                    return slash < 0
                            ? "<Contents><Key>" + key + "</Key></Contents>"
                            : "<CommonPrefixes><Prefix>" + key.substring(0, slash + 1) + "</Prefix></CommonPrefixes>";
                })
                .distinct()
                .forEach(page::append);
        answer(call, 200, page + "</ListBucketResult>");
    }

    private void read(HttpExchange call, byte @Nullable [] object, Fault now) throws IOException {
        if (object == null) {
            boolean isHidden = now == Fault.HIDDEN_ABSENCE;
            error(call, isHidden ? 403 : 404, isHidden ? "AccessDenied" : "NoSuchKey");
            return;
        }
        Matcher range = RANGE.matcher(header(call, "Range"));
        if (!range.matches() || now == Fault.IGNORED_RANGE) {
            send(call, 200, object, 0, object.length, now);
        } else if (Long.parseLong(range.group(1)) >= object.length) {
            error(call, 416, "InvalidRange");
        } else {
            int asked = Integer.parseInt(range.group(1));
            int bytes = (int) Math.min(Long.parseLong(range.group(2)) + 1, object.length) - asked;
            int from = now == Fault.WRONG_RANGE ? 0 : asked;
            call.getResponseHeaders()
                    .add("Content-Range", "bytes " + from + "-" + (from + bytes - 1) + "/" + object.length);
            send(call, 206, object, from, bytes, now);
        }
    }

    private void send(HttpExchange call, int status, byte[] content, int from, int bytes, Fault now)
            throws IOException {
        if (bytes == 0 || call.getRequestMethod().equals("HEAD")) {
            call.sendResponseHeaders(status, -1);
            return;
        }
        call.sendResponseHeaders(status, bytes);
        OutputStream out = call.getResponseBody();
        if (now == Fault.STALLED_DOWNLOAD || now == Fault.CUT_DOWNLOAD) {
            out.write(content, from, bytes / 2);
            out.flush();
            if (now == Fault.STALLED_DOWNLOAD) {
                stall();
            }
            throw new IOException("the download is cut"); // the server closes the connection
        } else if (now == Fault.TRICKLING_DOWNLOAD) {
            stalls.incrementAndGet();
            for (int i = 0; i < bytes; i++) {
                out.write(content[from + i]);
                out.flush();
                pause(1);
            }
        } else {
            out.write(content, from, bytes);
        }
    }

    private void stall() throws IOException {
        stalls.incrementAndGet();
        pause(Long.MAX_VALUE);
    }

    private void pause(long seconds) throws IOException {
        try {
            if (closed.await(seconds, TimeUnit.SECONDS)) {
                throw new IOException("the bucket is closed");
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted", e);
        }
    }

    private void error(HttpExchange call, int status, String code) throws IOException {
        answer(call, status, "<Error><Code>" + code + "</Code><Message>" + code + "</Message></Error>");
    }

    private void answer(HttpExchange call, int status, String text) throws IOException {
        byte[] body = text.getBytes(UTF_8);
        send(call, status, body, 0, body.length, Fault.NONE);
    }

    @Override
    public void close() {
        closed.countDown();
        server.stop(0);
    }
}
