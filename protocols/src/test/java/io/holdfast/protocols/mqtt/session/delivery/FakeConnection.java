package io.holdfast.protocols.mqtt.session.delivery;

import com.codahale.metrics.MetricRegistry;
import io.holdfast.node.TestMemory;
import io.holdfast.node.config.LiveLimits;
import io.holdfast.node.message.ConsumerConnection;
import io.holdfast.node.message.TestSocket;
import io.holdfast.node.subject.live.LiveBus;
import io.holdfast.node.subject.live.LiveMessage;
import io.holdfast.node.subject.live.SubscriberBacklog;
import io.holdfast.protocols.mqtt.session.client.ClientDelivery;
import io.holdfast.protocols.mqtt.session.client.DisconnectReason;
import io.holdfast.protocols.mqtt.session.client.Publication;
import io.holdfast.protocols.mqtt.session.client.PublishHeaders;
import io.holdfast.protocols.mqtt.session.client.Qos;
import io.holdfast.protocols.mqtt.session.client.SessionListener;
import io.holdfast.record.LogRecord;
import io.holdfast.subject.Subject;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

/** Writes down what a client would get. Its thread runs only in {@link #runTasks}. */
final class FakeConnection implements SessionListener {
    /** Such as {@code a 1 #7 again} for a delivery with its value, QoS and packet id, or {@code release #7}. */
    final List<String> sent = new ArrayList<>();

    final Deque<Runnable> tasks = new ArrayDeque<>();
    private final SubscriberBacklog backlog = new LiveBus(
                    new LiveLimits(1, 1 << 20, 8 << 20), TestMemory.ofDefaultNode(), new MetricRegistry())
            .openBacklog(() -> {});
    CompletableFuture<Void> room = CompletableFuture.completedFuture(null);
    final TestSocket socket = new TestSocket();
    int valueBytesMax = Integer.MAX_VALUE;

    static String value(LiveMessage message) {
        return new String(Objects.requireNonNull(message.record().value()), StandardCharsets.UTF_8);
    }

    static LiveMessage message(String subject, String value, Qos qos, boolean retain) {
        LogRecord record = new LogRecord(0, null, value.getBytes(StandardCharsets.UTF_8), List.of());
        return PublishHeaders.mark(
                new Publication(new LiveMessage(Subject.parse(subject), null, record), qos, retain), "publisher");
    }

    void runTasks() {
        for (Runnable task = tasks.poll(); task != null; task = tasks.poll()) {
            task.run();
        }
    }

    /** What was sent since the last call. */
    List<String> take() {
        runTasks();
        List<String> taken = List.copyOf(sent);
        sent.clear();
        return taken;
    }

    @Override
    public Executor thread() {
        return tasks::add;
    }

    @Override
    public boolean deliverLive(ClientDelivery delivery) {
        return deliver(delivery);
    }

    @Override
    public boolean deliver(ClientDelivery delivery) {
        String value = value(delivery.message());
        return value.length() <= valueBytesMax
                && sent.add(value + " " + delivery.qos().level() + " #" + delivery.packetId()
                        + (delivery.isRepeated() ? " again" : ""));
    }

    @Override
    public void release(int packetId) {
        sent.add("release #" + packetId);
    }

    @Override
    public CompletableFuture<Void> whenRoom() {
        return room;
    }

    @Override
    public SubscriberBacklog backlog() {
        return backlog;
    }

    @Override
    public ConsumerConnection connection() {
        return socket.connection;
    }

    @Override
    public List<LiveMessage> status() {
        return List.of();
    }

    @Override
    public void end(DisconnectReason why, String message) {
        sent.add("end " + why);
    }
}
