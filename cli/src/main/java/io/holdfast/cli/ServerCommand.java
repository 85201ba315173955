package io.holdfast.cli;

import io.holdfast.cli.local.LocalNode;
import io.holdfast.cli.log.PrintableMessage;
import io.holdfast.node.Node;
import io.holdfast.node.config.ConfigException;
import io.holdfast.node.config.ConfigSource;
import io.holdfast.node.config.NodeConfig;
import io.holdfast.node.config.Setting;
import io.holdfast.text.Printable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Runs a node in this process. */
@Command(
        name = "server",
        description = {
            "Runs one node in this process until SIGTERM or Ctrl-C.",
            "",
            "Settings come from the file, then from the environment (HOLDFAST_NODE_ID=2), then from --set. Later"
                    + " ones win. The file holdfast.yaml explains every setting."
        })
final class ServerCommand implements Callable<Integer> {
    private static final Logger LOG = LoggerFactory.getLogger(ServerCommand.class);
    private static final long HEAP_BYTES_MIN = 128 << 20;

    @Option(
            names = {"-c", "--config"},
            paramLabel = "FILE",
            description = "Configuration file (YAML).")
    @Nullable
    Path file;

    @Option(names = "--set", paramLabel = "KEY=VALUE", description = "One setting; may be repeated.")
    List<String> settings = List.of();

    @Option(
            names = "--former-data-dir",
            paramLabel = "DIR",
            description = "Refuse to start if this folder has a node's data, and node.data-dir names another folder.")
    @Nullable
    Path formerData;

    @Override
    public Integer call() throws IOException, InterruptedException {
        List<String> flags = new ArrayList<>(settings);
        if (Boolean.getBoolean(LocalNode.NEW_CLUSTER_PROPERTY)) {
            flags.add(0, ConfigSource.NEW_CLUSTER);
        }
        NodeConfig config = ConfigSource.load(file, System.getenv(), flags);
        StringBuilder effective = new StringBuilder();
        for (Setting setting : Setting.values()) {
            effective
                    .append("\n  ")
                    .append(setting.key())
                    .append(" = ")
                    .append(Printable.of(String.valueOf(config.values().get(setting))));
        }
        LOG.info(PrintableMessage.LINES, "holdfast {} starts with{}", Version.current(), effective);
        checkHeap(Runtime.getRuntime().maxMemory());
        if (formerData != null) {
            checkNothingLeftIn(formerData, config.dataDirectory().toAbsolutePath());
        }
        Node node = Node.start(config, Version.current(), ServerCommand::die);
        CountDownLatch stopped = new CountDownLatch(1);
        Runtime.getRuntime().addShutdownHook(new Thread(() -> {
            node.close();
            stopped.countDown();
        }));
        stopped.await();
        return 0;
    }

    /** Some collectors report a little less than the configured size. */
    private static void checkHeap(long bytes) {
        if (bytes < HEAP_BYTES_MIN * 7 / 8) {
            throw new ConfigException("give the node more memory, or set HOLDFAST_JAVA_OPTS=-Xmx512m: its heap has "
                    + (bytes >> 20) + " MiB, and it needs at least " + (HEAP_BYTES_MIN >> 20) + " MiB");
        }
    }

    /** The service of version 0.2.0 ignores node.data-dir. After an upgrade, its nodes must not start without their records. */
    static void checkNothingLeftIn(Path former, Path data) throws IOException {
        if (Files.isDirectory(former.resolve("state")) && !(Files.exists(data) && Files.isSameFile(former, data))) {
            throw new ConfigException("node.data-dir is " + data + ", but the node has data in " + former
                    + ": move the data, or set node.data-dir to " + former);
        }
    }

    /** Ends the process without clean-up, because it can no longer trust what it writes to disk. */
    private static void die(String reason) {
        LOG.error("stopping now: {}", reason);
        Runtime.getRuntime().halt(70);
    }
}
