package io.holdfast.node.gateway.kafka.group;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.build.Seeds;
import io.holdfast.node.gateway.kafka.group.ClassicGroup.Joined;
import io.holdfast.node.gateway.kafka.group.ClassicGroup.Synced;
import io.holdfast.node.gateway.kafka.group.ClassicMember.Joining;
import io.holdfast.node.gateway.kafka.wire.ClientProgram;
import io.holdfast.node.gateway.kafka.wire.KafkaApi;
import io.holdfast.node.gateway.kafka.wire.KafkaErrors;
import io.holdfast.node.gateway.kafka.wire.KafkaRequest;
import io.holdfast.protocols.kafka.StoredGeneration.Protocol;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.message.JoinGroupRequestData;
import org.apache.kafka.common.message.JoinGroupResponseData;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class ClassicGroupTest {
    private static final long SESSION = TimeUnit.SECONDS.toNanos(10);
    private static final long REBALANCE = TimeUnit.SECONDS.toNanos(60);
    private static final int FIRST = 100;
    private static final ClientProgram CLIENT = new ClientProgram("test", "127.0.0.1");

    private final ClassicGroup group = new ClassicGroup(FIRST);
    private long now = 5;

    private static Joining joining(String member, @Nullable String instance, String... protocols) {
        List<Protocol> known = new ArrayList<>();
        for (String protocol : protocols) {
            known.add(new Protocol(protocol, (member + protocol).getBytes(UTF_8)));
        }
        return new Joining(member, instance, CLIENT, "consumer", known, SESSION, REBALANCE);
    }

    private CompletableFuture<Joined> join(String member, String... protocols) {
        return group.join(joining(member, null, protocols), now);
    }

    private void pass(long nanos) {
        now += nanos;
        group.tick(now);
    }

    /** Two members with an assignment each. */
    private void start() {
        CompletableFuture<Joined> a = join("a", "range", "sticky");
        CompletableFuture<Joined> b = join("b", "sticky", "range");
        assertThat(a).as("others may be about to join").isNotDone();
        pass(ClassicGroup.FIRST_ROUND_NANOS);
        assertThat(a.join().generation())
                .isEqualTo(FIRST + 1)
                .isEqualTo(b.join().generation());
        assertThat(a.join().protocol()).isEqualTo("range").isEqualTo(b.join().protocol());
        assertThat(a.join().leader()).isEqualTo("a").isEqualTo(b.join().leader());
        assertThat(a.join().members()).extracting(member -> member.id).containsExactly("a", "b");
        assertThat(b.join().members()).isEmpty();
        CompletableFuture<Synced> ofB = group.sync("b", FIRST + 1, Map.of(), now);
        assertThat(ofB).as("the leader has not assigned yet").isNotDone();
        Map<String, byte[]> assignments = Map.of("a", new byte[] {1}, "b", new byte[] {2});
        assertThat(group.sync("a", FIRST + 1, assignments, now).join().assignment())
                .containsExactly(1);
        assertThat(ofB.join().assignment()).containsExactly(2);
    }

    @Test
    void shouldContinueAStableGenerationWithFullSessions() {
        start();
        now += 10 * SESSION;
        ClassicGroup moved = ClassicGroup.of(group.stored(), now);

        moved.tick(now + SESSION);
        assertThat(moved.mayCommit("b", FIRST + 1, now + SESSION)).isZero();
        assertThat(moved.sync("b", FIRST + 1, Map.of(), now + SESSION).join().assignment())
                .containsExactly(2);

        moved.tick(now + SESSION + 1);
        assertThat(moved.heartbeat("a", FIRST + 1, now)).isEqualTo(KafkaErrors.UNKNOWN_MEMBER_ID);
        assertThat(moved.heartbeat("b", FIRST + 1, now)).isEqualTo(KafkaErrors.REBALANCE_IN_PROGRESS);
    }

    @Test
    void shouldWaitForTheOwnersInARoundThatAnotherCoordinatorHasBegun() {
        start();
        join("c", "range");
        ClassicGroup moved = ClassicGroup.of(group.stored(), now);

        CompletableFuture<Joined> c = moved.join(joining("c", null, "range"), now);
        moved.join(joining("a", null, "range"), now);
        moved.tick(now + SESSION);
        assertThat(c).as("b still works on its partitions").isNotDone();
        assertThat(moved.mayCommit("b", FIRST + 1, now)).isZero();

        moved.join(joining("b", null, "range"), now);
        assertThat(c.join().generation()).isEqualTo(FIRST + 2);
    }

    @Test
    void shouldTakeTheAssignmentsOfALeaderThatAnotherCoordinatorHasChosen() {
        join("a", "range");
        pass(ClassicGroup.FIRST_ROUND_NANOS);
        ClassicGroup moved = ClassicGroup.of(group.stored(), now);

        assertThat(moved.sync("a", FIRST + 1, Map.of("a", new byte[] {7}), now)
                        .join()
                        .assignment())
                .containsExactly(7);
    }

    @Test
    void shouldAssignInRounds() {
        start();
        assertThat(group.heartbeat("b", FIRST + 1, now)).isZero();
        assertThat(group.heartbeat("b", FIRST, now)).isEqualTo(KafkaErrors.ILLEGAL_GENERATION);
        assertThat(group.heartbeat("c", FIRST + 1, now)).isEqualTo(KafkaErrors.UNKNOWN_MEMBER_ID);

        CompletableFuture<Joined> c = join("c", "range");
        assertThat(group.heartbeat("a", FIRST + 1, now)).isEqualTo(KafkaErrors.REBALANCE_IN_PROGRESS);
        assertThat(group.mayCommit("a", FIRST + 1, now))
                .as("it still has its partitions")
                .isZero();
        join("a", "range");
        assertThat(c).isNotDone();
        join("b", "range");
        assertThat(c.join().generation()).isEqualTo(FIRST + 2);
        assertThat(group.mayCommit("a", FIRST + 1, now)).isEqualTo(KafkaErrors.ILLEGAL_GENERATION);
    }

    @Test
    void shouldGoOnWithoutMembersThatAreSilent() {
        start();
        pass(SESSION / 2);
        group.heartbeat("b", FIRST + 1, now);
        pass(SESSION / 2 + 1);
        assertThat(group.heartbeat("a", FIRST + 1, now)).isEqualTo(KafkaErrors.UNKNOWN_MEMBER_ID);
        assertThat(group.heartbeat("b", FIRST + 1, now)).isEqualTo(KafkaErrors.REBALANCE_IN_PROGRESS);
        assertThat(join("b", "range").join().leader()).isEqualTo("b");
    }

    @Test
    void shouldLetOnlyMembersCommitWhileThereAreSome() {
        assertThat(group.mayCommit("", -1, now)).isZero();
        start();
        assertThat(group.mayCommit("", -1, now)).isEqualTo(KafkaErrors.UNKNOWN_MEMBER_ID);
        assertThat(group.leave("a", null, now)).isZero();
        assertThat(group.leave("b", null, now)).isZero();
        assertThat(group.isEmpty()).isTrue();
    }

    @Test
    void shouldRefuseAMemberWithoutACommonProtocol() {
        start();
        assertThat(join("c", "other").join().error()).isEqualTo(KafkaErrors.INCONSISTENT_GROUP_PROTOCOL);
        assertThat(group.heartbeat("a", FIRST + 1, now)).isZero();
    }

    @Test
    void shouldReplaceAnInstanceThatHasRestarted() {
        group.join(joining("old", "i", "range"), now);
        pass(ClassicGroup.FIRST_ROUND_NANOS);
        CompletableFuture<Joined> again = group.join(joining("new", "i", "range"), now);
        pass(ClassicGroup.FIRST_ROUND_NANOS);
        assertThat(again.join().leader()).isEqualTo("new");
        assertThat(group.heartbeat("old", again.join().generation(), now)).isEqualTo(KafkaErrors.UNKNOWN_MEMBER_ID);
    }

    private static Joining large(String member, long bytes) {
        List<Protocol> protocols = List.of(new Protocol("range", new byte[(int) bytes]));
        return new Joining(member, null, CLIENT, "consumer", protocols, SESSION, REBALANCE);
    }

    @Test
    void shouldLimitTheMetadataOfAllMembersTogether() {
        long half = ClassicGroup.BYTES_MAX / 2;
        group.join(large("a", half), now);
        assertThat(group.isFullFor(large("b", half))).isTrue();
        assertThat(group.isFullFor(large("b", half / 2))).isFalse();
        assertThat(group.isFullFor(large("a", half + half / 2)))
                .as("it replaces what the member said before")
                .isFalse();

        pass(ClassicGroup.FIRST_ROUND_NANOS);
        Map<String, byte[]> assignments = Map.of("a", new byte[(int) ClassicGroup.BYTES_MAX + 1]);
        assertThat(group.sync("a", FIRST + 1, assignments, now).join().error())
                .isEqualTo(KafkaErrors.GROUP_MAX_SIZE_REACHED);
    }

    @Test
    void shouldLimitTheNumberOfMembers() {
        for (int member = 0; member < ClassicGroup.MEMBERS_MAX; member++) {
            assertThat(group.isFullFor(joining("m" + member, null, "range"))).isFalse();
            join("m" + member, "range");
        }
        assertThat(group.isFullFor(joining("another", null, "range"))).isTrue();
        assertThat(group.isFullFor(joining("m0", null, "range")))
                .as("it is a member")
                .isFalse();
    }

    @Test
    void shouldGiveARestartedInstanceItsAssignmentBackWithoutARound() {
        Joining a = joining("a", "i", "range");
        group.join(a, now);
        join("b", "range");
        pass(ClassicGroup.FIRST_ROUND_NANOS);
        group.sync("a", FIRST + 1, Map.of("a", new byte[] {1}, "b", new byte[] {2}), now);

        Joining again = new Joining("a2", "i", CLIENT, "consumer", a.protocols(), SESSION, REBALANCE);
        Joined resumed = group.join(again, now).join();

        assertThat(resumed.isAssigned()).isTrue();
        assertThat(resumed.leader()).as("it still leads").isEqualTo("a2");
        for (short version = KafkaApi.JOIN_GROUP.oldest; version <= KafkaApi.JOIN_GROUP.newest; version++) {
            JoinGroupResponseData response = KafkaGroups.response(resumed, version);
            new KafkaRequest(KafkaApi.JOIN_GROUP, version, 1, "", new JoinGroupRequestData(), true).response(response);
            assertThat(response.leader().equals("a2") && !response.skipAssignment())
                    .as("version %d: it assigns again", version)
                    .isFalse();
        }
        assertThat(group.sync("a2", FIRST + 1, Map.of(), now).join().assignment())
                .containsExactly(1);
        assertThat(group.heartbeat("b", FIRST + 1, now)).isZero();
        assertThat(group.heartbeat("a", FIRST + 1, now)).isEqualTo(KafkaErrors.UNKNOWN_MEMBER_ID);

        group.join(joining("a3", "i", "range"), now);
        assertThat(group.heartbeat("b", FIRST + 1, now))
                .as("a3 subscribes to something else")
                .isEqualTo(KafkaErrors.REBALANCE_IN_PROGRESS);
    }

    /** Random members: those of a generation agree on its members, and none waits without end. */
    @Test
    void shouldKeepMembersOfAGenerationTogether() {
        long seed = Seeds.first();
        Random random = new Random(seed);
        Map<Integer, String> leaders = new HashMap<>();
        Map<String, CompletableFuture<Joined>> joins = new HashMap<>();
        Map<String, CompletableFuture<Synced>> syncs = new HashMap<>();
        Map<String, Joined> last = new HashMap<>();
        for (int step = 0; step < 20_000; step++) {
            String member = "m" + random.nextInt(5);
            Joined known = last.get(member);
            switch (random.nextInt(6)) {
                case 0, 1 -> joins.put(member, join(member, "range"));
                case 2 -> {
                    if (known != null) {
                        Map<String, byte[]> all = new HashMap<>();
                        known.members().forEach(one -> all.put(one.id, new byte[] {(byte) known.generation()}));
                        syncs.put(member, group.sync(member, known.generation(), all, now));
                    }
                }
                case 3 -> {
                    if (known != null) {
                        group.heartbeat(member, known.generation(), now);
                    }
                }
                case 4 -> pass((long) (random.nextDouble() * SESSION / 3));
                default -> {
                    if (random.nextInt(10) == 0) {
                        group.leave(member, null, now);
                    }
                }
            }
            joins.forEach((id, join) -> {
                Joined joined = join.getNow(null);
                if (joined != null && joined.error() == KafkaErrors.NONE) {
                    assertThat(leaders.merge(joined.generation(), joined.leader(), (first, next) -> first))
                            .as("seed %d", seed)
                            .isEqualTo(joined.leader());
                    last.put(id, joined);
                }
            });
            syncs.forEach((id, sync) -> {
                Synced synced = sync.getNow(null);
                if (synced != null && synced.error() == KafkaErrors.NONE && synced.assignment().length > 0) {
                    assertThat(leaders.keySet().stream().map(Integer::byteValue))
                            .as("seed %d", seed)
                            .contains(synced.assignment()[0]);
                }
            });
        }
        pass(2 * REBALANCE);
        pass(2 * REBALANCE);
        pass(2 * SESSION);
        assertThat(joins.values()).as("seed %d", seed).allMatch(CompletableFuture::isDone);
    }
}
