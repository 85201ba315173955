package io.holdfast.chaos;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** NATS's own server with its default settings, on free ports. A test is skipped if it is not installed. */
record NatsServer(StartedProgram program) implements AutoCloseable {
    /** Not on the PATH of most users. */
    private static final String OF_DEBIAN = "/usr/sbin/nats-server";

    private static final List<String> IN_CLUSTER = List.of("--cluster_name=test", "--cluster=nats://127.0.0.1:-1");

    /** @param folder for its log */
    static NatsServer startJetStream(Path folder) throws IOException {
        return start(folder, List.of("--jetstream", "--store_dir=" + folder));
    }

    static NatsServer startCluster(Path folder) throws IOException {
        return start(folder, IN_CLUSTER);
    }

    /** Starts another server of this cluster. */
    NatsServer startPeer(Path folder) throws IOException {
        List<String> flags = new ArrayList<>(IN_CLUSTER);
        flags.add("--routes=nats://" + addressFor("route"));
        return start(folder, flags);
    }

    private static NatsServer start(Path folder, List<String> flags) throws IOException {
        String file = System.getProperty(
                "holdfast.nats-server", Files.exists(Path.of(OF_DEBIAN)) ? OF_DEBIAN : "nats-server");
        List<String> command = new ArrayList<>(List.of(file, "--addr=127.0.0.1", "--port=-1"));
        command.addAll(flags);
        return new NatsServer(StartedProgram.start(new ProcessBuilder(command), folder, "nats-server"));
    }

    /** host:port for clients. Waits until the server listens. */
    String address() {
        return addressFor("client");
    }

    private String addressFor(String kind) {
        return program.await("Listening for " + kind + " connections on (\\S+)\n")
                .group(1);
    }

    @Override
    public void close() {
        program.close();
    }
}
