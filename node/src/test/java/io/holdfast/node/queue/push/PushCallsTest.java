package io.holdfast.node.queue.push;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.holdfast.node.message.RecordAttributes;
import io.holdfast.v1.PushFormat;
import io.holdfast.v1.Record;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.OutputStream;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Path;
import java.security.KeyStore;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;
import org.apache.hc.core5.ssl.SSLContexts;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PushCallsTest {
    private static final String OK = "HTTP/1.1 200 OK|Content-Length: 2||ok";
    private static final Duration PATIENCE = Duration.ofMinutes(1);

    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final AtomicInteger connections = new AtomicInteger();
    private final CompletableFuture<Void> dropped = new CompletableFuture<>();
    private PushCalls calls = new PushCalls(threads, SSLContexts::createDefault);
    private ServerSocket server;

    private interface Script {
        void run(Socket socket) throws IOException;
    }

    @AfterEach
    void stop() throws IOException {
        calls.close();
        server.close();
        threads.shutdownNow();
    }

    private void serve(ServerSocket unbound, Script script) throws IOException {
        server = unbound;
        server.bind(new InetSocketAddress("127.0.0.1", 0));
        threads.submit(() -> {
            while (true) {
                Socket socket = server.accept();
                connections.incrementAndGet();
                threads.submit(() -> {
                    try (socket) {
                        script.run(socket);
                    } finally {
                        dropped.complete(null);
                    }
                    return null;
                });
            }
        });
    }

    /** Reads a request without a body first. */
    private static void answer(Socket socket, String response) throws IOException {
        BufferedReader request = new BufferedReader(new InputStreamReader(socket.getInputStream(), UTF_8));
        if (request.lines().anyMatch(String::isEmpty)) {
            write(socket, response);
        }
    }

    private static void write(Socket socket, String lines) throws IOException {
        socket.getOutputStream().write(lines.replace("|", "\r\n").getBytes(UTF_8));
    }

    private PushResult post(String base) {
        return start(base, 0, 120_000).join();
    }

    private CompletableFuture<PushResult> start(String base, int bytes, long timeoutMs) {
        Record.Builder record = Record.newBuilder().setValue(ByteString.copyFrom(new byte[bytes]));
        return calls.post(
                PushRequestTest.request(base + ":" + server.getLocalPort(), PushFormat.PUSH_FORMAT_RAW, record),
                timeoutMs);
    }

    @ParameterizedTest
    @CsvSource({
        "HTTP/1.1 102 Processing||, HTTP status 102, true",
        "HTTP/1.1 204 None|Content-Length: 2||ok, HTTP status 204, true",
        "HTTP/1.1 401 Who|Content-Length: 0||, HTTP status 401, false",
        "HTTP/1.1 103 Hints||HTTP/1.1 204 None||, HTTP status 204, true",
        "HTTP/1.0 201 Created||until the end, HTTP status 201, true",
        "HTTP/1.1 202 Cut|Content-Length: 9||a, HTTP status 202, true",
        "HTTP/1.1 203 Other||, HTTP status 203, false",
        "HTTP/1.1 307 Moved|Location: /other||, HTTP status 307, false",
        "a secret||, the response is not valid HTTP, false",
        "'', the connection closed without a response, false"
    })
    void shouldJudgeAResponseByItsStatus(String response, String text, boolean isSuccess) throws IOException {
        serve(new ServerSocket(), socket -> answer(socket, response));

        assertThat(post("http://127.0.0.1")).returns(text, PushResult::text).returns(isSuccess, PushResult::isSuccess);
        assertThat(connections).hasValue(1);
    }

    @ParameterizedTest
    @CsvSource({
        "HTTP/1.1 200 OK||, HTTP status 200",
        "HTTP/1.1 100 Continue||, the headers of the response are too large"
    })
    void shouldStopReadingAnEndlessResponse(String repeated, String text) throws IOException {
        serve(new ServerSocket(), socket -> {
            answer(socket, repeated);
            while (true) {
                write(socket, repeated.repeat(100));
            }
        });

        assertThat(post("http://127.0.0.1").text()).isEqualTo(text);
    }

    @Test
    void shouldReuseAConnectionAndReplaceItIfTheServerClosesIt() throws IOException {
        serve(new ServerSocket(), socket -> {
            answer(socket, OK);
            answer(socket, OK);
            answer(socket, "");
        });

        for (int i = 0; i < 4; i++) {
            assertThat(post("http://127.0.0.1").status()).isEqualTo(200);
        }
        assertThat(connections).hasValue(2);
    }

    @Test
    void shouldFrameTheRequestAndSendHeadersInUtf8() throws IOException {
        CompletableFuture<List<String>> head = new CompletableFuture<>();
        serve(new ServerSocket(), socket -> {
            head.complete(new BufferedReader(new InputStreamReader(socket.getInputStream(), UTF_8))
                    .lines()
                    .takeWhile(line -> !line.isEmpty())
                    .map(line -> line.toLowerCase(Locale.ROOT))
                    .toList());
            write(socket, OK);
        });

        Record.Builder record = Record.newBuilder().addHeaders(RecordAttributes.header("city", "łódź"));
        String url = "http://127.0.0.1:" + server.getLocalPort() + "//a%2f?b=%20+";

        calls.post(PushRequestTest.request(url, PushFormat.PUSH_FORMAT_RAW_WITH_HEADERS, record), 120_000);

        assertThat(head.join())
                .filteredOn(line -> !line.startsWith("x-goog-pubsub-"))
                .containsOnly(
                        "post //a%2f?b=%20+ http/1.1",
                        "city: łódź",
                        "connection: keep-alive",
                        "host: 127.0.0.1:" + server.getLocalPort(),
                        "user-agent: holdfast",
                        "content-type: application/octet-stream",
                        "content-length: 0");
    }

    @Test
    void shouldSayThatItCannotConnect() throws IOException {
        serve(new ServerSocket(), _ -> {});
        server.close();

        assertThat(post("http://127.0.0.1").text()).isEqualTo("cannot connect");
    }

    @Test
    void shouldCloseTheConnectionOfARequestThatIsEndedEarly() throws IOException {
        CompletableFuture<Void> arrived = new CompletableFuture<>();
        serve(new ServerSocket(), socket -> {
            answer(socket, "");
            arrived.complete(null);
            socket.getInputStream().transferTo(OutputStream.nullOutputStream());
        });
        CompletableFuture<PushResult> open = start("http://127.0.0.1", 0, 120_000);
        arrived.join();

        open.complete(PushResult.ABORTED);

        assertThat(dropped).succeedsWithin(PATIENCE);
    }

    @Test
    void shouldTakeTheStatusOfAResponseWhoseBodyTrickles(@TempDir Path folder) throws Exception {
        SSLContext tls = serveWithTls(folder, socket -> {
            answer(socket, "HTTP/1.1 200 OK|Content-Length: 60000||");
            while (true) {
                write(socket, "a");
                LockSupport.parkNanos(Duration.ofMillis(100).toNanos());
            }
        });
        calls = new PushCalls(threads, () -> tls);

        assertThat(start("https://localhost", 0, 600_000))
                .succeedsWithin(PATIENCE)
                .isEqualTo(PushResult.of(200));
        assertThat(dropped).succeedsWithin(PATIENCE);
    }

    @Test
    void shouldGiveUpIfTheServerStopsReadingTheBody(@TempDir Path folder) throws Exception {
        CompletableFuture<Void> givenUp = new CompletableFuture<>();
        SSLContext tls = serveWithTls(folder, socket -> {
            socket.getInputStream().read();
            givenUp.join();
            socket.getInputStream().transferTo(OutputStream.nullOutputStream());
        });
        calls = new PushCalls(threads, () -> tls);

        assertThat(start("https://localhost", 32 << 20, 3_000))
                .succeedsWithin(PATIENCE)
                .isEqualTo(PushResult.none("no response within 3000 ms"));
        givenUp.complete(null);
        assertThat(dropped).succeedsWithin(PATIENCE);
    }

    @Test
    void shouldVerifyTheIssuerAndTheHostOfACertificate(@TempDir Path folder) throws Exception {
        SSLContext tls = serveWithTls(folder, socket -> answer(socket, OK));

        assertThat(post("https://localhost").text()).contains("certificate");

        calls.close();
        calls = new PushCalls(threads, () -> tls);
        assertThat(post("https://localhost").status()).isEqualTo(200);
        assertThat(post("https://127.0.0.1").text()).contains("certificate");
    }

    /** The result trusts the server. */
    private SSLContext serveWithTls(Path folder, Script script) throws Exception {
        KeyStore keys = keysOfLocalhost(folder.resolve("keys.p12"));
        KeyManagerFactory managers = KeyManagerFactory.getInstance("PKIX");
        managers.init(keys, "password".toCharArray());
        TrustManagerFactory trust = TrustManagerFactory.getInstance("PKIX");
        trust.init(keys);
        SSLContext tls = SSLContext.getInstance("TLS");
        tls.init(managers.getKeyManagers(), trust.getTrustManagers(), null);
        serve(tls.getServerSocketFactory().createServerSocket(), script);
        return tls;
    }

    private static KeyStore keysOfLocalhost(Path file) throws Exception {
        List<String> command = new ArrayList<>(
                List.of(System.getProperty("java.home") + "/bin/keytool", "-keystore", file.toString()));
        command.addAll(List.of(
                "-genkeypair -keyalg EC -storepass password -dname CN=localhost -ext san=dns:localhost".split(" ")));
        assertThat(new ProcessBuilder(command).start().waitFor()).isZero();
        return KeyStore.getInstance(file.toFile(), "password".toCharArray());
    }
}
