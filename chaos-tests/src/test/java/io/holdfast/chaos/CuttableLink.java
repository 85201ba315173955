package io.holdfast.chaos;

import com.google.common.net.HostAndPort;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/** Passes connections on to a node. While it is cut, their bytes vanish; when it is mended, they are closed. */
final class CuttableLink implements AutoCloseable {
    private final ServerSocket listener = new ServerSocket(0, 0, InetAddress.getLoopbackAddress());
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final Set<Socket> open = ConcurrentHashMap.newKeySet();
    private volatile boolean isCut;
    private volatile boolean losesAnswers;

    CuttableLink(String address) throws IOException {
        HostAndPort node = HostAndPort.fromString(address);
        threads.submit(() -> {
            while (true) {
                Socket client = listener.accept();
                threads.submit(() -> {
                    try (client;
                            Socket server = new Socket(node.getHost(), node.getPort())) {
                        threads.submit(() -> pass(server, client, true));
                        return pass(client, server, false);
                    }
                });
            }
        });
    }

    private Void pass(Socket from, Socket to, boolean isAnswer) throws IOException {
        open.add(from);
        try (from;
                to) {
            byte[] bytes = new byte[1 << 16];
            boolean hasLost = false;
            for (int count; (count = from.getInputStream().read(bytes)) > 0; ) {
                hasLost |= isCut || (isAnswer && losesAnswers);
                to.getOutputStream().write(bytes, 0, hasLost ? 0 : count);
            }
            return null;
        } finally {
            open.remove(from);
        }
    }

    String address() {
        return "127.0.0.1:" + listener.getLocalPort();
    }

    void cut() {
        isCut = true;
    }

    /** Only the bytes from the node vanish. */
    void cutAnswers() {
        losesAnswers = true;
    }

    void mend() throws IOException {
        isCut = false;
        losesAnswers = false;
        for (Socket socket : open) {
            socket.close();
        }
    }

    @Override
    public void close() throws IOException {
        listener.close();
        mend();
        threads.shutdown();
    }
}
