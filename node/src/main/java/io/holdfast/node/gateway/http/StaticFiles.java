package io.holdfast.node.gateway.http;

import com.google.common.hash.Hashing;
import com.google.common.io.ByteStreams;
import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The files of the console, from the class path: those of the folder {@code console}, and those of libraries below {@code /webjars}. A path
 * without an extension is a page of the console, which {@code index.html} shows.
 */
final class StaticFiles implements Pages {
    private static final String INDEX = "/index.html";
    private static final String LIBRARIES = "/webjars/";

    /** No names that begin with a dot, and no escapes. */
    private static final Pattern PATH = Pattern.compile("(/[A-Za-z0-9_@-][A-Za-z0-9._@-]*)+");

    private static final Map<String, String> TYPES = Map.ofEntries(
            Map.entry("html", "text/html; charset=utf-8"),
            Map.entry("css", "text/css; charset=utf-8"),
            Map.entry("js", "text/javascript; charset=utf-8"),
            Map.entry("mjs", "text/javascript; charset=utf-8"),
            Map.entry("json", "application/json"),
            Map.entry("map", "application/json"),
            Map.entry("webmanifest", "application/manifest+json"),
            Map.entry("txt", "text/plain; charset=utf-8"),
            Map.entry("svg", "image/svg+xml"),
            Map.entry("png", "image/png"),
            Map.entry("ico", "image/x-icon"),
            Map.entry("woff2", "font/woff2"));

    /** Scripts and styles come from this node only, and no other site can show its pages in a frame. */
    private static final Map<String, String> HEADERS = Map.of(
            "Content-Security-Policy",
            "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self' data:; font-src 'self';"
                    + " connect-src 'self'; manifest-src 'self'; form-action 'self'; base-uri 'none';"
                    + " frame-ancestors 'none'",
            "Referrer-Policy",
            "no-referrer",
            "Cross-Origin-Opener-Policy",
            "same-origin",
            "Cross-Origin-Resource-Policy",
            "same-origin");

    /** Only files that exist, so clients cannot make it grow. */
    private final Map<String, File> files = new ConcurrentHashMap<>();

    private record File(ByteString bytes, String type, String tag) {}

    @Override
    public Opened open(RequestHead head) {
        if (!head.isGet()) {
            throw Problems.wrongMethod("GET");
        }
        File file = find(head.path());
        if (file == null) {
            throw Problems.notFound(
                    "use /v1/openapi.json, /metrics, /health/live or /health/ready: there is no " + head.path());
        }
        boolean isKnown = head.header("If-None-Match").contains(file.tag);
        return Opened.withoutBody(
                new Answer(isKnown ? 304 : 200, file.type, isKnown ? ByteString.EMPTY : file.bytes, HEADERS, null, null)
                        .with("ETag", file.tag)
                        .with("Cache-Control", caching(head.path())));
    }

    /** Browsers ask each time whether a file has changed, except for libraries, which have their version in the path. */
    private static String caching(String path) {
        return path.startsWith(LIBRARIES) ? "max-age=31536000, immutable" : "no-cache";
    }

    private @Nullable File find(String path) {
        if (path.equals("/")) {
            return load(INDEX);
        }
        if (!PATH.matcher(path).matches()) {
            return null;
        }
        boolean isPage = path.indexOf('.', path.lastIndexOf('/')) < 0;
        return load(isPage ? INDEX : path);
    }

    private @Nullable File load(String path) {
        File known = files.get(path);
        if (known != null) {
            return known;
        }
        String type = TYPES.get(path.substring(path.lastIndexOf('.') + 1));
        String resource = path.startsWith(LIBRARIES) ? "/META-INF/resources" + path : "/console" + path;
        try (InputStream in = type == null ? null : StaticFiles.class.getResourceAsStream(resource)) {
            if (type == null || in == null) {
                return null;
            }
            byte[] bytes = ByteStreams.toByteArray(in);
            File file = new File(
                    UnsafeByteOperations.unsafeWrap(bytes),
                    type,
                    "\"" + Hashing.sha256().hashBytes(bytes).toString().substring(0, 32) + "\"");
            files.put(path, file);
            return file;
        } catch (IOException e) {
            throw new UncheckedIOException("cannot read " + resource + " from the class path", e);
        }
    }
}
