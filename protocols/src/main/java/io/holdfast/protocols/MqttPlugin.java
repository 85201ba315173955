package io.holdfast.protocols;

import io.holdfast.node.CoreServices;
import io.holdfast.node.ProtocolHost;
import io.holdfast.node.ProtocolPlugin;
import io.holdfast.node.config.Setting;
import io.holdfast.node.request.NodeContext;
import io.holdfast.node.subject.router.Router;
import io.holdfast.protocols.mqtt.retained.RetainedMessages;
import io.holdfast.protocols.mqtt.session.ClientSessions;
import io.holdfast.protocols.mqtt.session.delivery.SessionDeliveries;
import io.holdfast.protocols.mqtt.session.publish.OutboxHomes;
import io.holdfast.protocols.mqtt.session.publish.PublishContext;
import io.holdfast.protocols.mqtt.session.retention.FallbackMigration;
import io.holdfast.protocols.mqtt.session.retention.SessionRetention;
import io.holdfast.protocols.mqtt.session.store.SessionStore;
import io.holdfast.protocols.mqtt.wire.MqttGateway;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Adds MQTT to a node, with its sessions and retained messages. */
public final class MqttPlugin implements ProtocolPlugin {
    private @Nullable ClientSessions sessions;

    @Override
    public List<Setting> ports() {
        return List.of(Setting.LISTEN_MQTT_PORT);
    }

    @Override
    public void start(ProtocolHost host) {
        CoreServices core = host.core();
        NodeContext node = core.node();
        Router router = core.router();
        RetainedMessages retained = new RetainedMessages(node, core.log(), router, core.bus());
        PublishContext publishing = new PublishContext(node, router, retained);
        SessionStore store = host.started(
                "sessions", new SessionStore(node, core.log(), new OutboxHomes(node, publishing, core.bus())));
        SessionDeliveries deliveries = host.started(
                "deliveries",
                new SessionDeliveries(
                        node,
                        core.api(),
                        core.rates(),
                        router.fallback(),
                        host.loggedQueues(),
                        retained,
                        store::sharedSubscriptions));
        core.log()
                .holders()
                .setSessions(host.started("retention for sessions", new SessionRetention(node, store, deliveries)));
        host.started("fallback topic", new FallbackMigration(node, store, router.fallback()));
        ClientSessions started = new ClientSessions(router, store, publishing, deliveries);
        sessions = started;
        host.addGateway(Setting.LISTEN_MQTT_PORT, () -> new MqttGateway(core.gateway(), started));
    }

    @Override
    public void drain() {
        Objects.requireNonNull(sessions).drain();
    }
}
