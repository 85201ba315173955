package io.holdfast.chaos;

import io.holdfast.consensus.ThreadPools;
import java.io.Closeable;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.IntUnaryOperator;

/** Passes TCP connections on to a port of this machine, and holds or cuts them on request. */
final class FaultyLink implements Closeable {
    private final ServerSocket listener = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
    private final ExecutorService threads = Executors.newCachedThreadPool(ThreadPools.daemons("link-%d"));
    private final Set<Socket> sockets = ConcurrentHashMap.newKeySet();
    private final AtomicInteger cuts = new AtomicInteger();
    private volatile CompletableFuture<Void> open = CompletableFuture.completedFuture(null);
    private volatile long answerBytesMax = Long.MAX_VALUE;

    FaultyLink(int port) throws IOException {
        threads.submit(() -> {
            while (true) {
                Socket client = listener.accept();
                Socket server = new Socket(InetAddress.getLoopbackAddress(), port);
                sockets.addAll(List.of(client, server));
                AtomicLong answerBytes = new AtomicLong();
                threads.submit(() -> copy(client, server, bytes -> {
                    answerBytes.set(0);
                    return bytes;
                }));
                threads.submit(() -> copy(server, client, bytes ->
                        (int) Math.max(0, Math.min(bytes, answerBytesMax - answerBytes.getAndAdd(bytes)))));
            }
        });
    }

    private Void copy(Socket from, Socket to, IntUnaryOperator passed) throws IOException {
        try (from;
                to) {
            byte[] buffer = new byte[1 << 16];
            for (int read = from.getInputStream().read(buffer);
                    read >= 0;
                    read = from.getInputStream().read(buffer)) {
                open.join();
                int bytes = passed.applyAsInt(read);
                to.getOutputStream().write(buffer, 0, bytes);
                if (bytes < read) {
                    cuts.incrementAndGet();
                    break;
                }
            }
        }
        return null;
    }

    String url() {
        return "http://127.0.0.1:" + listener.getLocalPort();
    }

    void hang(boolean hangs) {
        if (hangs) {
            open = new CompletableFuture<>();
        } else {
            open.complete(null);
        }
    }

    /** Closes a connection when an answer has had so many bytes. */
    void cutAfter(long bytes) {
        answerBytesMax = bytes;
    }

    int cuts() {
        return cuts.get();
    }

    @Override
    public void close() throws IOException {
        hang(false);
        listener.close();
        for (Socket socket : sockets) {
            socket.close();
        }
        threads.shutdown();
    }
}
