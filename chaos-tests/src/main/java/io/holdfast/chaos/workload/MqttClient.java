package io.holdfast.chaos.workload;

import io.netty.handler.codec.mqtt.MqttMessage;
import io.netty.handler.codec.mqtt.MqttMessageBuilders;
import io.netty.handler.codec.mqtt.MqttMessageBuilders.ConnectBuilder;
import io.netty.handler.codec.mqtt.MqttMessageIdVariableHeader;
import io.netty.handler.codec.mqtt.MqttProperties;
import io.netty.handler.codec.mqtt.MqttProperties.IntegerProperty;
import io.netty.handler.codec.mqtt.MqttVersion;
import java.io.IOException;
import java.util.List;
import java.util.Random;
import org.jspecify.annotations.Nullable;

/** A client of {@link MqttWorkload} with a stored session. After a failure, it resumes the session on any node. */
abstract class MqttClient implements Workload.Step {
    static final long BROKEN_MS = 200;

    private static final int SESSION_SECONDS = 86_400;

    final MqttWorkload workload;
    final String id;
    private final MqttVersion version;
    private @Nullable MqttSocket socket;
    private boolean hasSession;

    MqttClient(MqttWorkload workload, String id, MqttVersion version) {
        this.workload = workload;
        this.id = id;
        this.version = version;
    }

    /** Called first on each connection. */
    abstract void resume(MqttSocket opened) throws IOException;

    abstract void work(MqttSocket open, Random random) throws IOException;

    /** Called when a connection has failed. */
    void broke(IOException cause) {}

    @Override
    public final void take(Random random) {
        try {
            if (socket == null) {
                socket = connectToAnyNode(workload, request(), random);
                noteSession(socket.isSessionPresent());
                resume(socket);
            }
            work(socket, random);
        } catch (IOException e) {
            close();
            broke(e);
            Workload.pause(BROKEN_MS);
        }
    }

    static MqttSocket connectToAnyNode(Workload workload, ConnectBuilder request, Random random) throws IOException {
        return MqttSocket.connect(workload.environment(), workload.environment().anyNode(random), request);
    }

    private ConnectBuilder request() {
        MqttProperties properties = new MqttProperties();
        properties.add(new IntegerProperty(MqttProperties.SESSION_EXPIRY_INTERVAL, SESSION_SECONDS));
        return MqttMessageBuilders.connect()
                .protocolVersion(version)
                .clientId(id)
                .cleanSession(false)
                .properties(properties);
    }

    private void noteSession(boolean isPresent) {
        if (hasSession) {
            workload.history().observe("mqtt-resume", List.of(id, isPresent));
        }
        hasSession = true;
    }

    static int packetId(MqttMessage acknowledgement) {
        return ((MqttMessageIdVariableHeader) acknowledgement.variableHeader()).messageId();
    }

    @Override
    public final void close() {
        if (socket != null) {
            socket.close();
        }
        socket = null;
    }
}
