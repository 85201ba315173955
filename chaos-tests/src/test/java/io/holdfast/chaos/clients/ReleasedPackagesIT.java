package io.holdfast.chaos.clients;

import io.holdfast.chaos.upgrade.Release;
import io.holdfast.client.HoldfastClient;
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
    @RegisterExtension
    static final HoldfastExtension NODE = new HoldfastExtension();

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    Path folder;

    @Test
    void shouldServeTheReleasedPackages() throws Exception {
        Packages.assumePrograms();
        // Go's cache knows a package by its path, so this folder is the same in each run.
        Path root = Path.of("target", "packages-" + Release.latestCommit());
        Packages.run(folder, "../deploy/unpack-packages.sh", Release.latestCommit(), root.toString());
        Packages packages = new Packages(root, folder);
        packages.buildGoDriver();

        try (HoldfastClient admin = HoldfastClient.connect(NODE.address())) {
            admin.topics().create(AllClients.TOPIC, 2, 1);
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
