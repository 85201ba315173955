package io.holdfast.chaos;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;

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
}
