package io.holdfast.node.schema;

import static io.holdfast.node.schema.RegistryNode.assertRefused;
import static io.holdfast.node.schema.RegistryNode.avro;
import static io.holdfast.node.schema.RegistryNode.numbered;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.holdfast.build.Seeds;
import io.holdfast.internal.v1.SchemaRow;
import io.holdfast.node.request.Principal;
import io.holdfast.v1.ListSchemasRequest;
import io.holdfast.v1.Record;
import io.holdfast.v1.SchemaDefinition;
import io.holdfast.v1.SchemaError;
import io.holdfast.v1.SchemaSettings;
import io.holdfast.v1.SchemaVersion;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class SchemaStoreTest {
    private final FakeSchemaLog log = new FakeSchemaLog();
    private final RegistryNode node = new RegistryNode(log);
    private final RegistryNode other = new RegistryNode(log);

    @Test
    void shouldDecideAgainIfAnotherNodeWasFaster() {
        node.register("a", avro("'int'"));
        other.register("a", avro("'double'"));
        assertRefused(SchemaError.SCHEMA_ERROR_INCOMPATIBLE, () -> node.register("a", avro("'long'")));

        other.register("b", numbered(1));
        assertThat(node.register("c", numbered(2)).getId()).isEqualTo(4);
    }

    @Test
    void shouldKeepTheHighestIdThroughDeletionAndCompaction() {
        IntStream.rangeClosed(1, 150).forEach(number -> node.register("a", numbered(number)));
        node.purge("a");
        log.compact();

        SchemaVersion next = other.register("a", numbered(0));

        assertThat(next.getId()).isEqualTo(151);
        assertThat(next.getVersion()).isEqualTo(1);
    }

    @Test
    void shouldJumpOnceOverTheIdsThatARecoveryHasLost() {
        node.register("a", numbered(1));
        long survived = log.end();
        int lost = node.register("a", numbered(2)).getId();
        log.recoverAt(survived);
        node.register("without a new id", numbered(1));

        int next = node.register("b", numbered(2)).getId();

        assertThat(next).isGreaterThan(SchemaIds.JUMP_MIN);
        assertThat(other.register("b", numbered(3)).getId()).isEqualTo(next + 1);
        assertRefused(SchemaError.SCHEMA_ERROR_SCHEMA_NOT_FOUND, () -> node.get(lost));
    }

    @Test
    void shouldKeepTheNumbersThatRecordsNameThroughDeletionAndCompaction() {
        node.register("pulsar:a", numbered(1));
        node.register("pulsar:a", numbered(2));
        node.delete("pulsar:a", 2, false);
        node.delete("pulsar:a", 2, true);
        assertThat(node.register("pulsar:a", numbered(3)).getVersion()).isEqualTo(3);

        node.purge("pulsar:a");
        log.compact();

        assertThat(other.register("pulsar:a", numbered(4)).getVersion()).isEqualTo(4);
        assertThat(node.current().table().heapBytes())
                .isEqualTo(other.current().table().heapBytes());
    }

    @Test
    void shouldJumpOnceOverTheNumbersThatARecoveryOrADiscardHasLost() {
        node.register("pulsar:a", numbered(1));
        long survived = log.end();
        node.register("pulsar:a", numbered(2));
        log.recoverAt(survived);

        int next = node.register("pulsar:a", numbered(3)).getVersion();
        assertThat(next).isGreaterThan(10_000);
        assertThat(node.register("pulsar:a", numbered(4)).getVersion()).isEqualTo(next + 1);

        log.replace();
        node.wasDiscarded = true;
        SchemaVersion first = node.register("pulsar:a", numbered(5));
        assertThat(first.getId()).isGreaterThan(SchemaIds.JUMP_MIN);
        assertThat(first.getVersion()).isGreaterThan(10_000);
        assertThat(node.register("a", numbered(5)).getVersion()).isOne();
    }

    @Test
    void shouldJumpIfAWholeRegistryMayBeLost() {
        assertThat(new SchemaIds(() -> "", () -> true, () -> false, new Random(1))
                        .assign(new SchemaTable(), SchemaRow.getDefaultInstance())
                        .getId())
                .isGreaterThan(SchemaIds.JUMP_MIN);
    }

    @Test
    void shouldForgetATopicThatWasReplacedOrTruncated() {
        node.register("old", numbered(1));
        log.replace();
        SchemaVersion replacement = other.register("new", numbered(2));

        assertThat(node.store.known()).isNull();
        assertThat(node.get(1)).isEqualTo(replacement);

        log.truncate(0);
        assertRefused(SchemaError.SCHEMA_ERROR_SCHEMA_NOT_FOUND, () -> node.get(1));
        assertThat(node.memory.used()).isZero();
    }

    /** With another one, clients would not find the schemas that an earlier version has stored. */
    @Test
    void shouldKeepTheFingerprintOfASchema() {
        node.register("a", avro("{'type':'int'}"));

        assertThat(other.current().table().schema(1).getFingerprint())
                .isEqualTo(ByteString.fromHex("2d1defd7cba26919a3c34259acdcae83aacfb1578f77084b4588fb54bd44c1bb"));
    }

    @Test
    void shouldRefuseToSkipAnUnreadableRecord() {
        log.add(Record.newBuilder().setValue(ByteString.copyFromUtf8("{}")).build());

        assertThatThrownBy(() -> node.register("a", numbered(1))).hasMessageContaining("cannot read offset 0");
    }

    @Test
    void shouldPermitDeletionsWhenItIsFull() {
        node.register("a", avro("{'type':'int','note':'" + "x".repeat(5_000) + "'}"));
        RegistryNode small = new RegistryNode(log, 4_000);
        assertThatThrownBy(() -> small.register("b", numbered(1))).hasMessageContaining("larger heap");

        small.purge("a");

        assertThat(small.register("b", numbered(1)).getId()).isEqualTo(2);
    }

    @Test
    void shouldKeepRoomForOtherUsers() {
        for (boolean deletes : List.of(false, true)) { // a deleted schema still takes memory
            RegistryNode small = new RegistryNode(new FakeSchemaLog(), 200_000);
            small.user = Principal.ofUser("greedy");

            assertThatThrownBy(() -> IntStream.range(1, 1_000).forEach(number -> {
                        small.register("a", numbered(number));
                        if (deletes) {
                            small.purge("a");
                        }
                    }))
                    .hasMessageContaining("for other users");

            small.user = Principal.ofUser("modest");
            assertThat(small.register("b", numbered(0)).getVersion()).isOne();
        }
    }

    @Test
    void shouldKeepTheShareOfAUserWhenTheLeaderChanges() {
        for (int leaders = 0; leaders < 5; leaders++) {
            RegistryNode leader = leaderFor("greedy");
            int from = 1_000 * leaders;
            assertThatThrownBy(() -> IntStream.range(from, from + 1_000)
                            .forEach(number -> leader.register("a", numbered(number))))
                    .hasMessageContaining("for other users");
            log.compact();
        }
        assertThat(node.current().table().heapBytes()).isBetween(95_000L, 100_000L);
        SchemaDefinition large = avro("{'type':'int','note':'" + "x".repeat(40_000) + "'}");
        assertThat(leaderFor("modest").register("b", large).getVersion()).isOne();

        node.purge("a");
        assertThat(leaderFor("greedy").register("a", numbered(0)).getVersion()).isOne();
    }

    private RegistryNode leaderFor(String user) {
        RegistryNode leader = new RegistryNode(log, 200_000);
        leader.user = Principal.ofUser(user);
        leader.current();
        return leader;
    }

    @Test
    void shouldBuildANewTableInsteadOfCollectingManyChanges() {
        node.register("a", numbered(1));
        SchemaTable old = node.current().table();
        other.purge("a");
        IntStream.range(0, 11_000)
                .forEach(number -> log.add(
                        RegistryRecords.encode(RegistryRecords.of("s" + number, SchemaSettings.getDefaultInstance()))));

        assertThat(node.current().table()).isNotSameAs(old);
        assertThat(node.current().table().versions("a")).isEmpty();
        assertThat(node.register("b", numbered(2)).getId()).isEqualTo(2);
    }

    @Test
    void shouldKeepOneMeaningOfEachIdInARandomHistory() {
        long seed = Seeds.first();
        Random random = new Random(seed);
        Map<Integer, SchemaDefinition> meanings = new HashMap<>();
        for (int step = 0; step < 300; step++) {
            RegistryNode writer = random.nextInt(8) == 0 ? other : node;
            String subject = "s" + random.nextInt(3);
            SchemaVersion added = writer.register(subject, numbered(random.nextInt(20)));
            assertThat(meanings.computeIfAbsent(added.getId(), id -> added.getDefinition()))
                    .as("seed %d", seed)
                    .isEqualTo(added.getDefinition());
            if (random.nextInt(5) == 0 && writer.current().table().highestVersion(subject) > 0) {
                writer.purge(subject);
                log.compact();
            }
        }

        RegistryNode restarted = new RegistryNode(log);
        for (RegistryNode running : List.of(node, other)) {
            assertThat(running.list(ListSchemasRequest.newBuilder()))
                    .as("seed %d", seed)
                    .isEqualTo(restarted.list(ListSchemasRequest.newBuilder()));
            assertThat(running.memory.used()).as("seed %d", seed).isEqualTo(restarted.memory.used());
        }
    }
}
