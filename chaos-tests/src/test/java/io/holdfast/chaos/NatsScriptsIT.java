package io.holdfast.chaos;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * NATS's clients for Node.js and Go. The programs in {@code compat/nats/clients} check headers, queue groups, drain, requests,
 * JetStream, and the move to another node. Each runs on nats-server first, which shows that it expects the right things.
 */
class NatsScriptsIT {
    private static final Path PROGRAMS = Path.of("compat/nats/clients").toAbsolutePath();

    @TempDir
    Path folder;

    @Test
    void shouldServeNodeJs() throws Exception {
        assumeTrue(Files.exists(PROGRAMS.resolve("node_modules")), "needs npm ci in chaos-tests/compat/nats/clients");

        runOnBoth(List.of("node", PROGRAMS.resolve("transport-node.mjs").toString()));
    }

    @Test
    void shouldServeGo() throws Exception {
        runOnBoth(List.of(Installed.goProgram(PROGRAMS.resolve("go"), folder)));
    }

    private void runOnBoth(List<String> program) throws Exception {

        try (NatsServer single = NatsServer.startJetStream(folder);
                NatsServer staying = NatsServer.startCluster(folder);
                NatsServer stopping = staying.startPeer(folder)) {
            run(program, stopping.address(), single.address(), stopping::close);
        }
        try (EmbeddedCluster cluster = EmbeddedCluster.startWith(3, List.of(RunningCluster.NATS))) {
            run(program, cluster.natsAddress(3), cluster.natsAddress(1), () -> cluster.stop(3));
            cluster.passed();
        }
    }

    private void run(List<String> program, String address, String forJetStream, Runnable stopServer)
            throws IOException {
        List<String> command = new ArrayList<>(program);
        command.addAll(List.of(address, forJetStream));
        try (StartedProgram client = StartedProgram.start(new ProcessBuilder(command), folder, program.get(0))) {
            client.await("(?m)^stop the server$");
            stopServer.run();
            client.await("(?m)^passed$");
        }
    }
}
