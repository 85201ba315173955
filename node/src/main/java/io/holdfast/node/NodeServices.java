package io.holdfast.node;

import io.holdfast.consensus.Timer;
import io.holdfast.consensus.memory.MemoryUse;
import io.holdfast.node.admin.AdminServices;
import io.holdfast.node.admin.RecoveryServices;
import io.holdfast.node.backup.BackupServices;
import io.holdfast.node.compaction.Compactor;
import io.holdfast.node.config.NodeConfig;
import io.holdfast.node.config.Setting;
import io.holdfast.node.consumer.ConsumerGroupProgress;
import io.holdfast.node.consumer.ConsumerGroupServices;
import io.holdfast.node.gateway.ConsumerConnections;
import io.holdfast.node.gateway.Gateway;
import io.holdfast.node.gateway.GatewayContext;
import io.holdfast.node.gateway.GatewayOperations;
import io.holdfast.node.gateway.Logins;
import io.holdfast.node.gateway.RunningGateways;
import io.holdfast.node.gateway.kafka.KafkaGateway;
import io.holdfast.node.log.LogServices;
import io.holdfast.node.log.SubjectIndexer;
import io.holdfast.node.metadata.ClusterState;
import io.holdfast.node.monitor.GroupFigures;
import io.holdfast.node.monitor.MonitorServices;
import io.holdfast.node.placement.RecoverySteps;
import io.holdfast.node.queue.QueueServices;
import io.holdfast.node.queue.feed.LoggedQueues;
import io.holdfast.node.request.ApiService;
import io.holdfast.node.request.Forwarder;
import io.holdfast.node.request.Headers;
import io.holdfast.node.request.MetadataRefresh;
import io.holdfast.node.request.NodeContext;
import io.holdfast.node.request.NodeMetrics;
import io.holdfast.node.request.RepeatedTask;
import io.holdfast.node.retention.Retention;
import io.holdfast.node.schedule.ScheduleServices;
import io.holdfast.node.scrub.ScrubServices;
import io.holdfast.node.security.UserOperations;
import io.holdfast.node.subject.live.LiveBus;
import io.holdfast.node.subject.live.LiveLinks;
import io.holdfast.node.subject.router.Router;
import io.holdfast.node.subject.service.SubjectServices;
import io.holdfast.node.transaction.TransactionGate;
import io.holdfast.node.transaction.TransactionServices;
import io.holdfast.protocols.mqtt.retained.RetainedMessages;
import io.holdfast.protocols.mqtt.session.ClientSessions;
import io.holdfast.protocols.mqtt.session.delivery.SessionDeliveries;
import io.holdfast.protocols.mqtt.session.publish.OutboxHomes;
import io.holdfast.protocols.mqtt.session.publish.PublishContext;
import io.holdfast.protocols.mqtt.session.retention.FallbackMigration;
import io.holdfast.protocols.mqtt.session.retention.SessionRetention;
import io.holdfast.protocols.mqtt.session.store.SessionStore;
import io.holdfast.protocols.mqtt.wire.MqttGateway;
import io.holdfast.protocols.nats.NatsGateway;
import io.holdfast.protocols.pubsub.PubSubGateway;
import io.holdfast.protocols.rabbitmq.amqp.AmqpGateway;
import io.holdfast.protocols.rabbitmq.channel.Broker;
import io.holdfast.protocols.rabbitmq.channel.DeadLetterPublisher;
import io.holdfast.protocols.rabbitmq.channel.NodeConsumers;
import io.holdfast.protocols.rabbitmq.exchange.ExchangeServices;
import io.holdfast.protocols.rabbitmq.exchange.Topology;
import io.holdfast.protocols.rabbitmq.stomp.StompGateway;
import io.holdfast.protocols.rabbitmq.temporary.TemporaryQueues;
import java.io.IOException;
import java.util.List;

/** What a node offers to clients. Each feature and each gateway has a line here, and adds its own operations. */
final class NodeServices {
    /** The protocols with ports of their own. HTTP is not among them: it answers health checks before the node has a cluster. */
    static final List<Gateway.Registration> GATEWAYS = List.of(
            new Gateway.Registration(Setting.LISTEN_KAFKA_PORT, KafkaGateway::new),
            new Gateway.Registration(Setting.LISTEN_NATS_PORT, NatsGateway::new),
            new Gateway.Registration(Setting.LISTEN_AMQP_PORT, AmqpGateway::new),
            new Gateway.Registration(Setting.LISTEN_STOMP_PORT, StompGateway::new),
            new Gateway.Registration(Setting.LISTEN_MQTT_PORT, MqttGateway::new));

    private final LogServices log;
    private final QueueServices queueGroups;
    private final Router router;
    private final SubjectServices subjects;
    private final Broker broker;
    private final ClientSessions sessions;
    private final RunningGateways gateways;

    NodeServices(NodeFoundation base, NodeGroups groups, ClusterState state, Steps steps) throws IOException {
        NodeConfig config = base.config;
        NodeThreads threads = base.threads;
        NodeSecurity security =
                steps.started("security", new NodeSecurity(config, state, base.tls, groups.metadataClient, threads));
        security.protect(base.server);
        GatewayOperations operations = new GatewayOperations(security.guard());
        NodeMetrics metrics = new NodeMetrics(base.registry);
        NodeGauges.register(base.registry, state, groups.partitions, base.disk, base.server);
        NodeContext node = new NodeContext(
                config,
                state,
                groups.metadataClient,
                security.access(),
                new Headers(state),
                new Forwarder(state, base.channels, Timer.of(threads.timer, threads.requests), metrics),
                metrics,
                security.guard()
                        .around(new MetadataRefresh(state, groups.metadataClient, threads.requests)
                                .around(operations.remembering(base.server))),
                threads.requests,
                threads.timer,
                base.memory,
                base.responses);
        TransactionServices coordination = steps.started("transactions", new TransactionServices(node));
        TransactionGate transactions = coordination.gate();
        log = new LogServices(node, transactions, base.disk::isNearlyFull);
        steps.started("admin", new AdminServices(node, log.appends(), groups.metadata, base.channels, base.disk));
        RecoveryServices.add(
                node,
                base.identity.self(),
                groups.recoveries,
                groups.opened,
                coordination.forgotten(),
                base.channels,
                threads.movers);
        RecoverySteps recovery =
                new RecoverySteps(groups.recoveries, base.identity, state, groups.metadataClient, threads.deleters);
        steps.started(
                "recovery",
                new RepeatedTask(
                        recovery::tick, recovery::isNeeded, RecoverySteps.TICK_MS, threads.movers, threads.timer));
        UserOperations.add(node);
        ConsumerGroupServices consumerGroups =
                steps.started("consumer groups", new ConsumerGroupServices(node, transactions));
        ConsumerGroupProgress consumers = consumerGroups.progress();
        DeadLetterPublisher deadLetters = new DeadLetterPublisher(node);
        queueGroups =
                steps.started("queue groups", new QueueServices(node, log, transactions, groups.gates, deadLetters));
        GroupFigures backlogs = steps.started("metrics of groups", new GroupFigures(node, consumers));
        base.figures.register(backlogs);
        steps.started("schedules", new ScheduleServices(node, log.appends(), System::currentTimeMillis));
        steps.started("backups", new BackupServices(node, log, coordination.pauses()));
        steps.started("scrub", new ScrubServices(node, base.identity, base.tables, groups.sharedEngine::journal));
        steps.started("compaction", new Compactor(state, node.metadata(), config, base.registry));
        steps.started(
                "index of subjects",
                new SubjectIndexer(
                        state, base.data.resolve(DataFolders.SUBJECTS), base.disk::isNearlyFull, base.registry));
        steps.started("metric history", new MonitorServices(node, backlogs));
        LiveBus bus = new LiveBus(config.live(), base.memory, base.registry);
        steps.started("live links", new LiveLinks(bus, node, base.channels, base.server));
        router = steps.started("router", new Router(node, bus, security.guard().rates(), log));
        subjects = steps.started("subjects", new SubjectServices(node, router, operations::call));
        RetainedMessages retained = new RetainedMessages(node, log, router, bus);
        Topology topology = steps.started("topology", new Topology(node));
        LoggedQueues logged =
                steps.started("logged queues", new LoggedQueues(node, queueGroups.local(), topology::deleteQueueOf));
        Broker.Queues queues = startDeclaredQueues(node, base, security, topology, logged, deadLetters, steps);
        broker = steps.started("broker", new Broker(node, queues, router, bus, operations::call, log.appends()));
        PublishContext publishing = new PublishContext(node, router, retained);
        SessionStore store =
                steps.started("sessions", new SessionStore(node, log, new OutboxHomes(node, publishing, bus)));
        SessionDeliveries deliveries = steps.started(
                "deliveries",
                new SessionDeliveries(
                        node,
                        operations::call,
                        security.guard().rates(),
                        router.fallback(),
                        logged,
                        retained,
                        store::sharedSubscriptions));
        SessionRetention awaited =
                steps.started("retention for sessions", new SessionRetention(node, store, deliveries));
        steps.started(
                "retention",
                new Retention(state, consumers, awaited, base.disk::isNearlyFull, node.executor(), node.timer()));
        steps.started("fallback topic", new FallbackMigration(node, store, router.fallback()));
        sessions = new ClientSessions(router, store, publishing, deliveries);
        GatewayContext gateway =
                new GatewayContext(node, operations, consumerGroups, router, broker, sessions, log.writer());
        Logins logins = security.logins();
        gateways = steps.started(
                "gateways",
                new RunningGateways(
                        gateway,
                        base.memory.share(MemoryUse.SOCKETS),
                        new ConsumerConnections(base.memory.share(MemoryUse.UNSETTLED)),
                        logins,
                        security.guard().rates(),
                        base.gatewayPorts));
        for (Gateway.Registration registration : GATEWAYS) {
            gateways.start(registration);
        }
        List<ApiService> pubSub = PubSubGateway.services(gateway);
        pubSub.forEach(service -> base.server.addForeign(service, PubSubGateway.DIALECT));
        if (base.http != null) {
            base.http.serve(gateway, logins, gateways.webSockets(), pubSub, PubSubGateway.DIALECT);
        }
    }

    private Broker.Queues startDeclaredQueues(
            NodeContext node,
            NodeFoundation base,
            NodeSecurity security,
            Topology topology,
            LoggedQueues logged,
            DeadLetterPublisher deadLetters,
            Steps steps) {
        TemporaryQueues temporary = steps.started(
                "temporary queues",
                new TemporaryQueues(node, base.channels, base.server, topology, queueGroups.temporaryLetters()));
        return new Broker.Queues(
                topology,
                steps.started("exchanges", new ExchangeServices(node, topology, logged, temporary, logged::expire)),
                temporary,
                steps.started(
                        "consumers", new NodeConsumers(node, security.guard().rates(), logged, temporary)),
                deadLetters);
    }

    /** Refuses new writes from now on, so that clients send them to other nodes. Stores the accepted messages of subjects first. */
    void drain() {
        gateways.drain();
        broker.drain();
        sessions.drain();
        router.drain();
        subjects.drain();
        queueGroups.drain();
        log.drain();
    }
}
