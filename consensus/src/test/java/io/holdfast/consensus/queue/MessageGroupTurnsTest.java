package io.holdfast.consensus.queue;

import static io.holdfast.consensus.queue.TestQueues.offsets;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.consensus.queue.MessageGroupOwners.Group;
import io.holdfast.record.HeaderNames;
import io.holdfast.record.RecordHeader;
import io.holdfast.v1.Outcome;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class MessageGroupTurnsTest {
    private static final MemberSelection WITH_GROUPS = new MemberSelection("", MemberSelection.ALL.condition(), true);

    private final TestQueues queues = new TestQueues();

    private static AcquireTerms terms(int records) {
        return new AcquireTerms(records, 1 << 20, 0).withSelection(WITH_GROUPS);
    }

    private CompletableFuture<List<LeasedRecord>> acquire(String member, int records) {
        return queues.coordinator.acquire(TestQueues.GROUP, member, terms(records), false);
    }

    @BeforeEach
    void letTwoMembersWait() {
        queues.partition.headers = offset -> List.of(new RecordHeader(
                HeaderNames.MESSAGE_GROUP,
                queues.partition.keys.get((int) offset).getBytes(UTF_8)));
        for (String member : List.of("a", "b")) {
            acquire(member, 1).join();
            assertThat(queues.coordinator.whenReady(TestQueues.GROUP, member, terms(50)))
                    .isNotDone();
        }
    }

    private void append(String... groups) {
        queues.partition.append(groups);
        queues.coordinator.wake();
    }

    @Test
    void shouldDealTheGroupsOfABurstInTurn() {
        append("w", "x", "y", "z", "w", "x");

        assertThat(offsets(acquire("a", 50))).containsExactly(0L, 2L, 4L);
        assertThat(offsets(acquire("b", 50))).containsExactly(1L, 3L, 5L);
    }

    @Test
    void shouldPassOnTheOffersOfAMemberThatIsFull() {
        append("w", "x", "y", "z", "w");

        assertThat(offsets(acquire("a", 1))).containsExactly(0L);
        assertThat(offsets(acquire("b", 50))).containsExactly(1L, 2L, 3L);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void shouldKeepAGroupWithItsMemberUnlessThatNeverSawIt(boolean isUnseen) {
        append("w");
        var release = TestQueues.settlement(
                Outcome.OUTCOME_RELEASE, acquire("a", 1).join().get(0))
                .toBuilder();

        queues.coordinator
                .settle(TestQueues.GROUP, List.of(release.setUnseen(isUnseen).build()))
                .join();

        assertThat(acquire("b", 1).join()).hasSize(isUnseen ? 1 : 0);
    }

    @Test
    void shouldForgetTheGroupThatWasIdleForLongest() {
        List<Group> freed = new ArrayList<>();
        MessageGroupOwners<String> owners = new MessageGroupOwners<>(freed::add);

        for (int key = 1; key <= MessageGroupOwners.GROUPS_MAX; key++) {
            owners.given(new Group("", -1), "a", -key, null);
            owners.given(new Group("", key), "a", key, null);
        }

        assertThat(freed).containsExactly(new Group("", 1));
    }
}
