package io.holdfast.node;

import com.google.common.base.Preconditions;
import io.holdfast.consensus.memory.MemoryUse;
import io.holdfast.internal.v1.GroupRow;
import io.holdfast.node.config.Setting;
import io.holdfast.node.gateway.ConsumerConnections;
import io.holdfast.node.gateway.Gateway;
import io.holdfast.node.gateway.Logins;
import io.holdfast.node.gateway.RunningGateways;
import io.holdfast.node.gateway.http.JsonPages;
import io.holdfast.node.message.BrokerSession;
import io.holdfast.node.queue.feed.LoggedQueues;
import io.holdfast.node.request.ApiService;
import io.holdfast.node.request.GrpcDialect;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Takes the parts, gateways and services of each {@link ProtocolPlugin}, and then opens them to clients. On the thread that starts the node. */
public final class ProtocolHost {
    private final CoreServices core;
    private final NodeFoundation base;
    private final Steps steps;
    private final Map<Setting, Supplier<Gateway>> gateways = new LinkedHashMap<>();
    private List<ApiService> googleServices = List.of();
    private GrpcDialect googleDialect = GrpcDialect.OWN;
    private @Nullable LoggedQueues loggedQueues;
    private BrokerSession.@Nullable Opener broker;

    ProtocolHost(CoreServices core, NodeFoundation base, Steps steps) {
        this.core = core;
        this.base = base;
        this.steps = steps;
    }

    public CoreServices core() {
        return core;
    }

    /** The node closes this part when it stops, before all parts that have started earlier. */
    public <T extends AutoCloseable> T started(String name, T part) {
        return steps.started(name, part);
    }

    /** @param start is called when all protocols have started, unless the port is 0 */
    public void addGateway(Setting port, Supplier<Gateway> start) {
        gateways.put(port, start);
    }

    /** Serves them on the gRPC port, and as REST below {@code /v1/projects}. */
    public void setGoogleServices(List<ApiService> services, GrpcDialect dialect) {
        googleServices = services;
        googleDialect = dialect;
    }

    /** For the protocol that declares queues. It must start before others that use {@link #loggedQueues}. */
    public LoggedQueues startLoggedQueues(Function<GroupRow, CompletableFuture<?>> deleteQueue) {
        Preconditions.checkState(loggedQueues == null, "the logged queues have already started");
        loggedQueues = started(
                "logged queues",
                new LoggedQueues(core.node(), core.queueGroups().local(), core.api(), deleteQueue));
        return loggedQueues;
    }

    /** For the same protocol. Those that start later can use its queues. */
    public void setBroker(BrokerSession.Opener started) {
        broker = started;
    }

    public BrokerSession.Opener broker() {
        return Objects.requireNonNull(broker, "the broker has not started");
    }

    public LoggedQueues loggedQueues() {
        return Objects.requireNonNull(loggedQueues, "the logged queues have not started");
    }

    /** Starts all protocols, and then serves their clients and those of HTTP. */
    RunningGateways start(Logins logins) throws IOException {
        core.node().api().addInternal(core.gateway().reconnectAnswers().service());
        core.node().api().addInternal(core.gateway().takeovers().service());
        base.protocols.all().forEach(protocol -> protocol.start(this));
        core.log().holders().protocolsStarted();
        core.router().protocolsStarted();
        core.policies().protocolsStarted();
        RunningGateways running = started(
                "gateways",
                new RunningGateways(
                        core.gateway(),
                        base.memory.share(MemoryUse.SOCKETS),
                        new ConsumerConnections(base.memory.share(MemoryUse.UNSETTLED)),
                        logins,
                        core.rates(),
                        base.gatewayPorts));
        for (Map.Entry<Setting, Supplier<Gateway>> gateway : gateways.entrySet()) {
            running.start(
                    gateway.getKey(), gateway.getValue(), json -> new JsonPages(core.gateway(), logins, json)::serve);
        }
        googleServices.forEach(service -> base.server.addForeign(service, googleDialect));
        if (base.http != null) {
            base.http.serve(core.gateway(), logins, running.webSockets(), googleServices, googleDialect);
        }
        return running;
    }
}
