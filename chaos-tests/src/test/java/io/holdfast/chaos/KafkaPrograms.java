package io.holdfast.chaos;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.apache.kafka.common.Uuid;

/** The scripts of a Kafka distribution, made from the jars that the module compat/kafka/suite has collected. */
final class KafkaPrograms {
    private static final Path JARS =
            Path.of("compat/kafka/suite", "target", "lib").toAbsolutePath();
    private static final String TOOLS = "org.apache.kafka.tools.";
    private static final Map<String, String> MAIN_CLASSES = Map.ofEntries(
            Map.entry("kafka-acls.sh", TOOLS + "AclCommand"),
            Map.entry("kafka-configs.sh", "kafka.admin.ConfigCommand"),
            Map.entry("kafka-console-consumer.sh", TOOLS + "consumer.ConsoleConsumer"),
            Map.entry("kafka-console-producer.sh", TOOLS + "ConsoleProducer"),
            Map.entry("kafka-consumer-groups.sh", TOOLS + "consumer.group.ConsumerGroupCommand"),
            Map.entry("kafka-get-offsets.sh", TOOLS + "GetOffsetShell"),
            Map.entry("kafka-log-dirs.sh", TOOLS + "LogDirsCommand"),
            Map.entry("kafka-topics.sh", TOOLS + "TopicCommand"),
            Map.entry("kafka-transactions.sh", TOOLS + "TransactionsCommand"),
            Map.entry("kafka-storage.sh", "kafka.tools.StorageTool"),
            Map.entry("kafka-server-start.sh", "kafka.Kafka"),
            Map.entry("connect-distributed.sh", "org.apache.kafka.connect.cli.ConnectDistributed"),
            Map.entry("connect-mirror-maker.sh", "org.apache.kafka.connect.mirror.MirrorMaker"));

    private KafkaPrograms() {}

    /** A shell that has these scripts. */
    static DocumentedShell shell(Path folder) throws IOException {
        DocumentedShell shell = new DocumentedShell(folder);
        for (Map.Entry<String, String> script : MAIN_CLASSES.entrySet()) {
            shell.install(script.getKey(), "-Xmx512m -cp '" + JARS + "/*' " + script.getValue());
        }
        return shell;
    }

    /** @return the address of the broker */
    static String startBroker(DocumentedShell shell, Path folder) throws IOException, InterruptedException {
        String broker = "127.0.0.1:" + FreePort.find();
        Files.writeString(folder.resolve("server.properties"), """
            process.roles = broker,controller
            node.id = 1
            controller.quorum.voters = 1@%2$s
            controller.listener.names = CONTROLLER
            listeners = PLAINTEXT://%1$s,CONTROLLER://%2$s
            log.dirs = data
            offsets.topic.replication.factor = 1
            offsets.topic.num.partitions = 1
                transaction.state.log.replication.factor = 1
                transaction.state.log.min.isr = 1
                transaction.state.log.num.partitions = 1
                group.initial.rebalance.delay.ms = 0
                log.cleaner.backoff.ms = 200
            """.formatted(broker, "127.0.0.1:" + FreePort.find()));
        shell.run("kafka-storage.sh format -c server.properties --cluster-id=" + Uuid.randomUuid());
        shell.start("kafka-server-start.sh server.properties");
        return broker;
    }
}
