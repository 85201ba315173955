package io.holdfast.cli;

import io.holdfast.node.Node;
import io.holdfast.node.config.ConfigSource;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;

/** A node in the process of the test, for tests that kill nothing. */
final class OneNode {
    private OneNode() {}

    /** A loopback address of the test's own, so that several test runs can share a machine. */
    static String newHost() {
        ThreadLocalRandom random = ThreadLocalRandom.current();
        return "127." + random.nextInt(1, 255) + "." + random.nextInt(1, 255) + "." + random.nextInt(1, 255);
    }

    /** @param host from {@link #newHost} */
    static Node start(Path data, String host, String... more) throws IOException, InterruptedException {
        List<String> settings = new ArrayList<>(List.of(
                "node.id=1",
                "node.data-dir=" + data,
                "node.host=" + host,
                "listen.host=" + host,
                "cluster.initial-nodes=1@" + host + ":7403"));
        settings.addAll(List.of(more));
        return Node.start(ConfigSource.loadForDevelopment(System.getenv(), settings), "test", reason -> {
            throw new AssertionError(reason);
        });
    }
}
