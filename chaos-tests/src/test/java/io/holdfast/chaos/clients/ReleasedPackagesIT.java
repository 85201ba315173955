package io.holdfast.chaos.clients;

import io.holdfast.chaos.upgrade.Release;
import io.holdfast.chaos.upgrade.ReleasedFiles;
import io.holdfast.client.HoldfastClient;
import io.holdfast.client.Partitioner;
import io.holdfast.client.TopicConfig;
import io.holdfast.testing.HoldfastExtension;
import java.nio.file.Path;
import java.util.EnumSet;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** The packages for Python, Node.js and Go of the latest release produce, read, consume and work on a node of this version. */
class ReleasedPackagesIT {
    /** The packages take the libraries and tools of this checkout. Version 0.4 has no generated code in git. */
    private static final String BUILD = """
            today=$PWD/../client
            cd "$1/client"
            cp -r "$today/go/go.mod" "$today/go/go.sum" "$today/go/holdfastv1" go
            ln -sfn "$today/node/node_modules" node/node_modules
            cd node && node build.mjs
            """;

    @RegisterExtension
    static final HoldfastExtension NODE = new HoldfastExtension();

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    Path folder;

    @Test
    void shouldServeTheReleasedPackages() throws Exception {
        Packages.assumePrograms();
        // Go's cache knows a package by its path, so this folder is the same in each run.
        Path root = Path.of("target", "packages-" + Release.latestCommit());
        ReleasedFiles.unpack(root, "client/python", "client/node", "client/go", "proto/src/main/protobuf");
        Packages.run(folder, "sh", "-ec", BUILD, "sh", root.toString());
        Packages packages = new Packages(root, folder);
        packages.buildGoDriver();

        try (HoldfastClient admin = HoldfastClient.connect(NODE.address())) {
            admin.topics()
                    .create(
                            AllClients.TOPIC,
                            TopicConfig.builder()
                                    .partitions(2)
                                    .replicas(1)
                                    .partitioner(Partitioner.RANGES)
                                    .build());
            AllClients clients = new AllClients(
                    admin, NODE.address(), folder, 1, EnumSet.range(Driver.Role.PRODUCE, Driver.Role.WORK));
            packages.start(clients);
            clients.sendThrough("start", CompletableFuture.completedFuture(null));

            admin.topics().update(AllClients.TOPIC, config -> config.partitions(3));
            clients.sendBurst();

            clients.finish();
        }
    }
}
