package io.holdfast.node.queue.push;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.v1.PushFormat;
import io.holdfast.v1.Record;
import io.netty.channel.EventLoop;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.handler.ssl.SslContextBuilder;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Path;
import java.security.KeyStore;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PushClientTest {
    private static final String OK = "HTTP/1.1 200 OK|Content-Length: 2||ok";

    private final EventLoop loop = new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory()).next();
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final AtomicInteger connections = new AtomicInteger();
    private PushClient client = new PushClient(loop, SslContextBuilder.forClient(), threads);
    private ServerSocket server;

    private interface Script {
        void run(Socket socket) throws IOException;
    }

    @AfterEach
    void stop() throws IOException {
        loop.parent().shutdownGracefully(0, 0, TimeUnit.SECONDS);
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
        PushRequest request = PushRequestTest.request(
                base + ":" + server.getLocalPort(), PushFormat.PUSH_FORMAT_RAW, Record.newBuilder());
        return CompletableFuture.completedFuture(request)
                .thenComposeAsync(one -> client.post(one, 120_000), loop)
                .join();
    }

    @ParameterizedTest
    @CsvSource({
        "HTTP/1.1 102 Processing||, HTTP status 102, true",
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
    void shouldVerifyTheIssuerAndTheHostOfACertificate(@TempDir Path folder) throws Exception {
        KeyStore keys = keysOfLocalhost(folder.resolve("keys.p12"));
        KeyManagerFactory managers = KeyManagerFactory.getInstance("PKIX");
        managers.init(keys, "password".toCharArray());
        SSLContext tls = SSLContext.getInstance("TLS");
        tls.init(managers.getKeyManagers(), null, null);
        serve(tls.getServerSocketFactory().createServerSocket(), socket -> answer(socket, OK));

        assertThat(post("https://localhost").text()).contains("certificate");

        client = new PushClient(
                loop,
                SslContextBuilder.forClient().trustManager((X509Certificate) keys.getCertificate("mykey")),
                threads);
        assertThat(post("https://localhost").status()).isEqualTo(200);
        assertThat(post("https://127.0.0.1").text()).contains("certificate");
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
