package io.holdfast.protocols.rabbitmq.stomp;

import com.google.common.base.Splitter;
import com.google.common.primitives.Ints;
import io.holdfast.node.gateway.CommandConnection;
import java.time.Duration;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/** Shows a STOMP client that the node is alive, and notices when the client is not. On the event loop. */
final class HeartBeats {
    private static final int INTERVAL_MS_MIN = 1_000;
    /** So many whole intervals without a byte end the connection. */
    private static final int SILENT_INTERVALS_MAX = 2;

    private static final byte[] BEAT = {'\n'};

    /** 0: none. */
    private final int sendMs;

    private final int receiveMs;
    private int silentIntervals;

    private HeartBeats(int sendMs, int receiveMs) {
        this.sendMs = sendMs;
        this.receiveMs = receiveMs;
    }

    /** @param header what the client can send, and what it wants to get */
    static HeartBeats agree(@Nullable String header) {
        List<String> parts = Splitter.on(',').trimResults().splitToList(header == null ? "0,0" : header);
        if (parts.size() != 2) {
            throw invalid();
        }
        return new HeartBeats(interval(parts.get(1)), interval(parts.get(0)));
    }

    private static int interval(String text) {
        Integer millis = Ints.tryParse(text);
        if (millis == null || millis < 0) {
            throw invalid();
        }
        return millis == 0 ? 0 : Math.max(millis, INTERVAL_MS_MIN);
    }

    private static StompError invalid() {
        return StompError.fatal(
                "Bad CONNECT", "Write two numbers of milliseconds into 'heart-beat', such as 10000,10000");
    }

    /** For CONNECTED. */
    String header() {
        return sendMs + "," + receiveMs;
    }

    /**
     * @param isHeard whether bytes have arrived since the previous call, or the node keeps them from arriving
     * @param silent runs when the client has missed its heart-beats
     */
    void start(CommandConnection connection, BooleanSupplier isHeard, Runnable silent) {
        if (sendMs > 0) {
            // Twice as often as agreed, because some clients allow no delay at all.
            connection.every(Duration.ofMillis(sendMs / 2), () -> {
                if (!connection.output().hasManyAnswers()) {
                    connection.output().answer(BEAT);
                }
            });
        }
        if (receiveMs > 0) {
            connection.every(Duration.ofMillis(receiveMs), () -> {
                silentIntervals = isHeard.getAsBoolean() ? 0 : silentIntervals + 1;
                if (silentIntervals == SILENT_INTERVALS_MAX) {
                    silent.run();
                }
            });
        }
    }
}
