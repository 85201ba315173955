package io.holdfast.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.holdfast.cli.copy.SchemaCopy;
import io.holdfast.client.ClientSettings;
import io.holdfast.client.ConsumerGroupConfig;
import io.holdfast.client.HoldfastClient;
import io.holdfast.client.MirroredTopic;
import io.holdfast.client.Position;
import io.holdfast.client.Producer;
import io.holdfast.client.ProducerRecord;
import io.holdfast.client.QueueGroupConfig;
import io.holdfast.client.SeekTarget;
import io.holdfast.client.TopicConfig;
import io.holdfast.node.Node;
import io.holdfast.record.BackupSources;
import io.holdfast.v1.RetainedMessage;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What a user sees of a cluster does not pass for the whole cluster. */
class PartialViewTest {
    private static final String ROBOT = "system:serviceaccount:ops:backup";

    private final String host = OneNode.newHost();

    @TempDir
    Path folder;

    private CommandRun run(String user, int code, String... command) {
        List<String> all = new ArrayList<>(List.of(command));
        all.addAll(List.of(
                "--address",
                host + ":7400",
                "--certificates",
                folder.resolve(user).toString()));
        CommandRun run = CommandRun.of(all.toArray(String[]::new));
        assertThat(run.code()).as(run.err()).isEqualTo(code);
        return run;
    }

    @Test
    void shouldFailUnlessAPartWasAskedFor(@TempDir Path data, @TempDir Path backups) throws Exception {
        CommandRun.output(
                "certificate", "create", "--out", folder.toString(), host, "--user", "admin", "--user", ROBOT);
        String place = backups.toString();
        try (Node node = OneNode.start(data, host, "security.certificates=" + folder)) {
            run("admin", 0, "topic", "create", "orders");
            run("admin", 0, "user", "create", ROBOT);
            run("admin", 0, "permission", "grant", ROBOT, "describe", "--cluster");
            run("admin", 0, "permission", "grant", ROBOT, "consume", "public.*");
            try (HoldfastClient admin = connect(node.address(), "admin")) {
                admin.schemas().register("orders-value", StoredSchemas.avro("a"));
            }
            run("admin", 0, "permission", "grant", ROBOT, "describe", "holdfast-*");

            assertThat(run(ROBOT, 1, "backup", "create", place).err()).contains("all topics and groups", "--partial");
            assertThat(run(ROBOT, 1, "export").out()).isEmpty();
            run(ROBOT, 0, "export", "--partial");
            assertThat(new String(run(ROBOT, 0, "doctor").out(), UTF_8)).contains("only a part of the cluster");
            assertThat(run(ROBOT, 0, "backup", "create", place, "--partial").err())
                    .contains("is partial", "has no schemas");
            assertThat(CommandRun.of("backup", "verify", place).err()).contains("is partial");
            assertThat(run("admin", 3, "backup", "restore", place).err()).contains("add --partial");
            run("admin", 0, "backup", "restore", place, "--partial");

            run("admin", 0, "permission", "grant", ROBOT, "consume", "*");
            assertThat(run(ROBOT, 0, "backup", "create", place, "--partial").err())
                    .doesNotContain("schemas");
            assertThat(run(ROBOT, 1, "backup", "create", place).err()).contains("all groups");
            run("admin", 0, "permission", "grant", ROBOT, "describe", "--group", "*");
            assertThat(run(ROBOT, 0, "backup", "create", place).err()).doesNotContain("partial");
            try (HoldfastClient robot = connect(node.address(), ROBOT)) { // the permissions of a mirror's source
                assertThat(robot.mirrors().describe("orders").partitions()).hasSize(1);
                assertThat(SchemaCopy.of(robot).check(robot)).isZero();
            }

            run("admin", 0, "declared-queue", "create", "billing");
            assertThat(run(ROBOT, 1, "backup", "create", place).err()).contains("all exchanges");
            run("admin", 0, "permission", "grant", ROBOT, "describe", "--exchange", "*", "--namespace", "*");
            run(ROBOT, 0, "backup", "create", place);

            retainAMessage();
            assertThat(run(ROBOT, 1, "backup", "create", place).err()).contains("all retained messages");
            assertThat(run(ROBOT, 0, "backup", "create", place, "--partial").err())
                    .contains("is partial");
            run("admin", 0, "permission", "grant", ROBOT, "consume", "--subject", ">");
            assertThat(new String(run(ROBOT, 0, "backup", "create", place).out(), UTF_8))
                    .contains("1 retained messages");
        }
    }

    @Test
    void shouldRestoreATopicWithoutAPermissionOnTheCluster(@TempDir Path data, @TempDir Path backups) throws Exception {
        CommandRun.output(
                "certificate", "create", "--out", folder.toString(), host, "--user", "admin", "--user", ROBOT);
        String place = backups.toString();
        try (Node node = OneNode.start(data, host, "security.certificates=" + folder);
                HoldfastClient admin = connect(node.address(), "admin");
                HoldfastClient robot = connect(node.address(), ROBOT)) {
            admin.topics().create("own", TopicConfig.builder().subjects("own.>").build());
            admin.queueGroups()
                    .create("own", "workers", QueueGroupConfig.builder().build());
            admin.consumerGroups()
                    .create("foreign", ConsumerGroupConfig.builder().build());
            admin.consumerGroups().seek("foreign", List.of(new SeekTarget("own", 0, Position.earliest(), "")));
            try (Producer producer = admin.newProducer()) {
                producer.send(ProducerRecord.of("own", null, new byte[1])).join();
                producer.send(ProducerRecord.of("own", null, new byte[1])
                                .withDeliverAt(Instant.now().plusSeconds(3600)))
                        .join();
            }
            StoredRelay relay = new StoredRelay(admin);
            relay.writeFirst();
            relay.writeSecond();
            admin.topics().update("ticks", config -> config.subjects("tick.a"));
            admin.schemas().register("own-value", StoredSchemas.avro("a"));
            run("admin", 0, "backup", "create", place);
            MirroredTopic source = admin.mirrors().describe("own");
            MirroredTopic forged = new MirroredTopic(
                    source.status(),
                    BackupSources.of("any", 1),
                    source.definition(),
                    null,
                    source.formerSubjects(),
                    source.partitions(),
                    List.of(),
                    source.projects());
            admin.topics().delete("own");
            run("admin", 0, "user", "create", ROBOT);
            for (String action : List.of("create", "alter", "publish", "consume")) {
                run("admin", 0, "permission", "grant", ROBOT, action, "own");
                run("admin", 0, "permission", "grant", ROBOT, action, "ticks");
            }
            run("admin", 0, "permission", "grant", ROBOT, "create", "--group", "workers");
            run("admin", 0, "permission", "grant", ROBOT, "alter", "--group", "workers");
            assertThatThrownBy(() -> robot.mirrors().follow(forged, 0, 1))
                    .hasMessageContaining("may not create subject");
            run("admin", 0, "permission", "grant", ROBOT, "create", "--subject", "own.>");
            assertThatThrownBy(() -> robot.mirrors().follow(source, 0, 1))
                    .hasMessageContaining("may not alter the cluster");

            assertThat(run(ROBOT, 0, "backup", "restore", place, "--topic=own").err())
                    .contains(
                            "left out the offsets of consumer group foreign in own (partition 0 at 0)",
                            "left out the schemas");
            run(ROBOT, 0, "backup", "restore", place, "--topic=own", "--resume");

            MirroredTopic restored = admin.mirrors().describe("own");
            assertThat(restored.partitions().get(0))
                    .extracting("end", "scheduled")
                    .containsExactly(1L, 1L);
            assertThat(restored.queueGroups()).hasSize(1);
            assertThatThrownBy(() -> robot.mirrors().demote(restored.status()))
                    .hasMessageContaining("may not alter the cluster");

            relay.assertAllArrive();
            admin.exchanges().deleteQueue("/", "narrow", false, false);
            admin.topics().delete("ticks");
            run("admin", 0, "backup", "restore", place, "--topic=narrow");
            run("admin", 0, "permission", "grant", ROBOT, "create", "--subject", "tick.a");
            assertThat(run(ROBOT, 0, "backup", "restore", place, "--topic=ticks")
                            .err())
                    .contains("get the waiting records of ticks/0", "former subjects of ticks");
            relay.assertAllArrive();
        }
    }

    private HoldfastClient connect(String address, String user) {
        return HoldfastClient.connect(ClientSettings.builder(address)
                .certificates(folder.resolve(user))
                .build());
    }

    private void retainAMessage() {
        RetainedMessage message = RetainedMessage.newBuilder()
                .setRecord(io.holdfast.v1.Record.newBuilder()
                        .setSubject("$private.door")
                        .setValue(ByteString.copyFromUtf8("open")))
                .build();
        try (HoldfastClient client = HoldfastClient.connect(ClientSettings.builder(host + ":7400")
                .certificates(folder.resolve("admin"))
                .build())) {
            client.backups().restoreRetained(List.of(message.toByteArray()));
        }
    }
}
