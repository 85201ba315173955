package io.holdfast.chaos;

import static io.holdfast.chaos.RunningCluster.PATIENCE;
import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.net.http.WebSocket;
import java.nio.ByteBuffer;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

/** The whole messages that a client of WebSocket gets. Each begins with its kind. */
public final class WebSocketMessages implements WebSocket.Listener {
    private final BlockingQueue<String> whole = new LinkedBlockingQueue<>();
    private final StringBuilder parts = new StringBuilder();

    @Override
    public CompletionStage<?> onText(WebSocket socket, CharSequence part, boolean isLast) {
        return add(socket, "text ", part, isLast);
    }

    @Override
    public CompletionStage<?> onBinary(WebSocket socket, ByteBuffer part, boolean isLast) {
        return add(socket, "binary ", ISO_8859_1.decode(part), isLast);
    }

    @Override
    public CompletionStage<?> onClose(WebSocket socket, int code, String reason) {
        return add(socket, "close " + code, "", true);
    }

    private CompletionStage<?> add(WebSocket socket, String kind, CharSequence part, boolean isLast) {
        parts.append(part);
        if (isLast) {
            whole.add(kind + parts);
            parts.setLength(0);
        }
        socket.request(1);
        return null;
    }

    public String next() throws InterruptedException {
        return whole.poll(PATIENCE.toSeconds(), TimeUnit.SECONDS);
    }
}
