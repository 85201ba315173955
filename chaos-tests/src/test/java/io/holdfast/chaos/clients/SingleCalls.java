package io.holdfast.chaos.clients;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.chaos.RunningCluster;
import io.holdfast.chaos.clients.Driver.Role;
import io.holdfast.client.HoldfastClient;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.LongStream;

/** A client that prepares records or makes requests. It has a topic or a subject of its own name. */
final class SingleCalls {
    private final HoldfastClient admin;
    private final Role role;
    private final String name;
    private final Set<String> awaited = ConcurrentHashMap.newKeySet();
    private final List<String> wrongLines = new CopyOnWriteArrayList<>();
    private final Driver driver;
    private long sent;

    SingleCalls(HoldfastClient admin, Role role, String name, Driver.Launcher launcher) throws IOException {
        this.admin = admin;
        this.role = role;
        this.name = name;
        if (role == Role.PREPARE) {
            admin.topics().create(name, 1, admin.cluster().describe().nodes().size());
        }
        driver = launcher.start(name, line -> {
            if (!awaited.remove(line)) {
                wrongLines.add(line);
            }
        });
    }

    String name() {
        return name;
    }

    /** Does nothing while an earlier call has no result. */
    void call() throws IOException {
        driver.checkRuns();
        if (isIdle()) {
            awaited.add("stored " + sent);
            driver.send("key", sent++);
        }
    }

    boolean isIdle() {
        return awaited.isEmpty();
    }

    /** How many calls have a result. */
    long completed() {
        return sent - awaited.size();
    }

    /** Each request has had its own reply. Exactly the even prepared values are published, once each. */
    void finish(Duration patience) throws Exception {
        RunningCluster.await("the last result of " + name, patience, this::isIdle);
        if (role == Role.PREPARE) {
            RunningCluster.await(
                    "the decisions of " + name,
                    patience,
                    () -> admin.schedules().listPrepared(name, "", 1).records().isEmpty());
            assertThat(AllClients.stored(admin, name))
                    .as(name)
                    .containsExactlyInAnyOrderElementsOf(LongStream.range(0, sent)
                            .filter(value -> value % 2 == 0)
                            .boxed()
                            .toList());
        }
        driver.finish();
        assertThat(wrongLines).as(name).isEmpty();
    }
}
