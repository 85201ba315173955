package io.holdfast.protocols;

import io.holdfast.consensus.memory.MemoryUse;
import io.holdfast.node.CoreServices;
import io.holdfast.node.ProtocolHost;
import io.holdfast.node.ProtocolPlugin;
import io.holdfast.node.config.Setting;
import io.holdfast.node.message.ContentMemory;
import io.holdfast.node.message.DeadLetterRoute;
import io.holdfast.node.queue.feed.LoggedQueues;
import io.holdfast.node.request.NodeContext;
import io.holdfast.protocols.jms.JmsContext;
import io.holdfast.protocols.jms.amqp10.Amqp10Gateway;
import io.holdfast.protocols.jms.openwire.OpenWireGateway;
import io.holdfast.protocols.queues.channel.Broker;
import io.holdfast.protocols.queues.channel.DeadLetterPublisher;
import io.holdfast.protocols.queues.channel.NodeConsumers;
import io.holdfast.protocols.queues.exchange.ExchangeServices;
import io.holdfast.protocols.queues.exchange.Topology;
import io.holdfast.protocols.queues.relay.SubjectQueues;
import io.holdfast.protocols.queues.temporary.TemporaryQueues;
import io.holdfast.protocols.rabbitmq.amqp.AmqpGateway;
import io.holdfast.protocols.rabbitmq.management.ManagementGateway;
import io.holdfast.protocols.rabbitmq.stomp.StompGateway;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Adds AMQP, STOMP, OpenWire and the management API to a node, with the exchanges and declared queues of RabbitMQ. */
public final class RabbitMqPlugin implements ProtocolPlugin {
    private @Nullable DeadLetterPublisher deadLetters;
    private @Nullable Broker broker;

    @Override
    public List<Setting> ports() {
        return List.of(
                Setting.LISTEN_AMQP_PORT,
                Setting.LISTEN_STOMP_PORT,
                Setting.LISTEN_RABBITMQ_HTTP_PORT,
                Setting.LISTEN_OPENWIRE_PORT);
    }

    @Override
    public DeadLetterRoute deadLetterRoute(NodeContext node) {
        deadLetters = new DeadLetterPublisher(node);
        return deadLetters;
    }

    @Override
    public void start(ProtocolHost host) {
        CoreServices core = host.core();
        Broker started = host.started(
                "broker", new Broker(core.node(), startQueues(host), core.router(), core.bus(), core.api()));
        host.started(
                "relay",
                SubjectQueues.serve(
                        started.parts(),
                        core.log().appends(),
                        core.queueGroups().directLetters()));
        broker = started;
        host.setBroker(started);
        ContentMemory memory = new ContentMemory(core.node().memory().share(MemoryUse.UNCOMMITTED));
        Function<String, JmsContext> jms = name ->
                new JmsContext(core.gateway(), started, memory, core.gateway().newMetrics(name));
        host.addGateway(
                Setting.LISTEN_OPENWIRE_PORT,
                () -> new OpenWireGateway(
                        jms.apply(Setting.LISTEN_OPENWIRE_PORT.gateway()),
                        core.gateway().takeovers()));
        host.addGateway(
                Setting.LISTEN_AMQP_PORT,
                () -> new Amqp10Gateway(
                        jms.apply(Amqp10Gateway.NAME), new AmqpGateway(core.gateway(), started, memory)));
        host.addGateway(
                Setting.LISTEN_STOMP_PORT,
                () -> new StompGateway(
                        core.gateway(),
                        started,
                        () -> started.parts().topology().view().all().size() == 1,
                        memory));
        host.addGateway(Setting.LISTEN_RABBITMQ_HTTP_PORT, () -> new ManagementGateway(core.gateway()));
    }

    private Broker.Queues startQueues(ProtocolHost host) {
        CoreServices core = host.core();
        NodeContext node = core.node();
        Topology topology = host.started("topology", new Topology(node));
        LoggedQueues logged = host.startLoggedQueues(topology::deleteQueueOf);
        TemporaryQueues temporary = host.started(
                "temporary queues",
                new TemporaryQueues(
                        node,
                        core.channels(),
                        core.server(),
                        topology,
                        core.queueGroups().temporaryLetters()));
        return new Broker.Queues(
                topology,
                host.started("exchanges", new ExchangeServices(node, topology, logged, temporary, logged::expire)),
                temporary,
                host.started("consumers", new NodeConsumers(node, core.api(), core.rates(), logged, temporary)),
                Objects.requireNonNull(deadLetters));
    }

    @Override
    public void drain() {
        Objects.requireNonNull(broker).drain();
    }
}
