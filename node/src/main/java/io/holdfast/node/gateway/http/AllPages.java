package io.holdfast.node.gateway.http;

import io.holdfast.consensus.Refusal;
import java.time.Duration;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/** Finds the part of the node that answers a path. */
final class AllPages implements Pages {
    private final HealthPages health;
    private final StaticFiles files;
    private final Executor executor;
    private volatile @Nullable ApiPages api;
    private volatile @Nullable ProjectPages projects;
    private volatile @Nullable WebSocketPages webSockets;

    AllPages(HealthPages health, StaticFiles files, Executor executor) {
        this.executor = executor;
        this.health = health;
        this.files = files;
    }

    void serve(ApiPages newApi, ProjectPages newProjects, WebSocketPages newWebSockets) {
        projects = newProjects;
        webSockets = newWebSockets;
        api = newApi;
        health.checkBy(newApi.callers());
    }

    boolean isServing() {
        return api != null;
    }

    @Override
    public Opened open(RequestHead head) {
        if (HealthPages.has(head.path())) {
            return health.open(head);
        }
        boolean isWebSocket = WebSocketPages.has(head.path());
        if (!isWebSocket && !head.path().equals("/v1") && !head.path().startsWith("/v1/")) {
            WouldBlock.leaveEventLoop(head, executor);
            return files.open(head);
        }
        Pages started = isWebSocket ? webSockets : ProjectPages.has(head.path()) ? projects : api;
        if (started == null) {
            throw Refusal.starting(Duration.ofSeconds(1));
        }
        return started.open(head);
    }

    @Override
    public Answer refusal(Throwable failure, RequestHead head) {
        ProjectPages started = projects;
        return started != null && ProjectPages.has(head.path())
                ? started.refusal(failure, head)
                : Problems.answer(failure, head);
    }
}
