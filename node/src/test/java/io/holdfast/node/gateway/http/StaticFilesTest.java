package io.holdfast.node.gateway.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.node.gateway.EmbeddedGateways;
import io.netty.handler.codec.http.DefaultHttpHeaders;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpMethod;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The files are in the folder {@code console} of the test's resources. */
class StaticFilesTest {
    private final StaticFiles files = new StaticFiles();

    private Answer get(String path, String knownTag) {
        HttpHeaders headers = new DefaultHttpHeaders().set("If-None-Match", knownTag);
        RequestHead head = RequestHead.of(HttpMethod.GET, path, headers, EmbeddedGateways.socket());
        return files.open(head).answer().apply(new byte[0]).join();
    }

    @Test
    void shouldSendAFileOnlyIfItHasChanged() {
        Answer first = get("/test/file.js", "");
        assertThat(first.status()).isEqualTo(200);
        assertThat(first.type()).isEqualTo("text/javascript; charset=utf-8");
        assertThat(first.body().toStringUtf8()).isEqualTo("export const answer = 42;\n");
        assertThat(first.headers().get("Content-Security-Policy")).startsWith("default-src 'none'");

        Answer second = get("/test/file.js", first.headers().get("ETag"));
        assertThat(second.status()).isEqualTo(304);
        assertThat(second.body().isEmpty()).isTrue();
    }

    @Test
    void shouldLetBrowsersKeepOnlyFilesWithAVersionInThePath() {
        Answer index = get("/", "");
        assertThat(index.headers()).containsEntry("Cache-Control", "no-cache");

        Matcher library =
                Pattern.compile("\"(/webjars/[^\"]+)").matcher(index.body().toStringUtf8());
        assertThat(library.find()).isTrue();
        assertThat(get(library.group(1), "").headers().get("Cache-Control")).contains("immutable");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "/test/missing.js",
                "/../console/test/file.js",
                "/test/../test/file.js",
                "/%2e%2e/console/test/file.js",
                "/test/%66ile.js",
                "/test//file.js",
                "/test\\file.js",
                "/.test.js",
                "/test/file.class",
                "/test/",
                "/webjars/../../../io/holdfast/node/Node.js",
                "//"
            })
    void shouldSendNothingElse(String path) {
        assertThatThrownBy(() -> get(path, "")).isInstanceOf(Problems.HttpRefusal.class);
    }
}
