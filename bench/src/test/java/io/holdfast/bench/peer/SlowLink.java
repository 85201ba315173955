package io.holdfast.bench.peer;

import com.google.common.util.concurrent.ThreadFactoryBuilder;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.LongSupplier;

/** Passes TCP connections on to a port of this machine. It delays each answer, or holds all bytes. */
final class SlowLink {
    private final ServerSocket listener = new ServerSocket(0, 100, InetAddress.getLoopbackAddress());
    private final ExecutorService threads = Executors.newCachedThreadPool(
            new ThreadFactoryBuilder().setDaemon(true).build());
    private volatile CompletableFuture<Void> open = CompletableFuture.completedFuture(null);
    private volatile long delayMs;

    SlowLink(int port) throws IOException {
        threads.submit(() -> {
            while (true) {
                Socket client = listener.accept();
                Socket server = new Socket(InetAddress.getLoopbackAddress(), port);
                AtomicBoolean isAsked = new AtomicBoolean();
                threads.submit(() -> copy(client, server, () -> {
                    isAsked.set(true);
                    return 0;
                }));
                threads.submit(() -> copy(server, client, () -> isAsked.getAndSet(false) ? delayMs : 0));
            }
        });
    }

    private Void copy(Socket from, Socket to, LongSupplier pauseMs) throws IOException, InterruptedException {
        try (from;
                to) {
            to.setTcpNoDelay(true);
            byte[] buffer = new byte[128 << 10];
            for (int read = from.getInputStream().read(buffer);
                    read >= 0;
                    read = from.getInputStream().read(buffer)) {
                open.join();
                TimeUnit.MILLISECONDS.sleep(pauseMs.getAsLong());
                to.getOutputStream().write(buffer, 0, read);
            }
        }
        return null;
    }

    String url() {
        return "http://127.0.0.1:" + listener.getLocalPort();
    }

    void delay(long millis) {
        delayMs = millis;
    }

    void hang() {
        open = new CompletableFuture<>();
    }

    void resume() {
        open.complete(null);
    }
}
