package io.holdfast.chaos.clients;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.chaos.RunningCluster;
import io.holdfast.chaos.clients.Driver.Role;
import io.holdfast.client.HoldfastClient;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.LongStream;

/**
 * A client that needs several round trips for each value, and so could not keep up with the producers: it prepares records, makes requests,
 * or settles jobs in transactions. It gets the next value when the last one has its result, in a topic or a subject of its own name.
 */
final class SingleCalls {
    private final HoldfastClient admin;
    private final Role role;
    private final String name;
    private final Set<String> awaited = ConcurrentHashMap.newKeySet();
    private final List<String> wrongLines = new CopyOnWriteArrayList<>();
    /** The first one takes the values. */
    private final List<Driver> drivers = new ArrayList<>();

    private long sent;

    SingleCalls(HoldfastClient admin, Role role, String name, String addresses, Driver.Launcher launcher)
            throws IOException {
        this.admin = admin;
        this.role = role;
        this.name = name;
        if (role != Role.REQUEST) {
            AllClients.createTopic(admin, name);
        }
        if (role == Role.SETTLE) {
            String jobs = name + "-jobs";
            AllClients.createTopic(admin, jobs);
            AllClients.createQueueGroup(admin, jobs, name);
            drivers.add(new JavaDriver(new Driver.Task(Role.PRODUCE, addresses, jobs, "", stored -> {})));
            drivers.add(new JavaDriver(new Driver.Task(Role.READ, addresses, name, "", this::printed)));
            drivers.add(launcher.start(jobs, this::printed));
        } else {
            drivers.add(launcher.start(name, this::printed));
        }
    }

    private void printed(String line) {
        if (!awaited.remove(line)) {
            wrongLines.add(line);
        }
    }

    String name() {
        return name;
    }

    /** Does nothing while an earlier call has no result. */
    void call() throws IOException {
        drivers.forEach(Driver::checkRuns);
        if (isIdle()) {
            awaited.add((role == Role.SETTLE ? "key " : "stored ") + sent);
            drivers.get(0).send("key", sent++);
        }
    }

    boolean isIdle() {
        return awaited.isEmpty();
    }

    /** How many calls have a result. */
    long completed() {
        return sent - awaited.size();
    }

    /** Each request has had its own reply. Each job, and each even prepared value, is published once. */
    void finish(Duration patience) throws Exception {
        RunningCluster.await("the last result of " + name, patience, this::isIdle);
        if (role == Role.PREPARE) {
            RunningCluster.await(
                    "the decisions of " + name,
                    patience,
                    () -> admin.schedules().listPrepared(name, "", 1).records().isEmpty());
        }
        for (Driver driver : drivers) {
            driver.finish();
        }
        if (role != Role.REQUEST) {
            assertThat(AllClients.stored(admin, name))
                    .as(name)
                    .containsExactlyInAnyOrderElementsOf(LongStream.range(0, sent)
                            .filter(value -> role == Role.SETTLE || value % 2 == 0)
                            .boxed()
                            .toList());
        }
        assertThat(wrongLines).as(name).isEmpty();
    }
}
