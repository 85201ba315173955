package io.holdfast.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.v1.HeartbeatRequest;
import io.holdfast.v1.LeaveConsumerGroupRequest;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A member of a consumer group whose application hangs. */
class PollTimeoutTest {
    private final BlockingQueue<HeartbeatRequest> joined = new LinkedBlockingQueue<>();
    private ScriptedNode node;
    private HoldfastClient client;

    @BeforeEach
    void start() throws Exception {
        node = new ScriptedNode();
        client = HoldfastClient.connect(node.address());
        node.heartbeat = (request, to) -> {
            if (request.getJoin()) {
                joined.add(request);
            }
            to.onNext(node.assignment());
            to.onCompleted();
        };
    }

    @AfterEach
    void stop() {
        client.close();
        node.close();
    }

    private static <T> T await(BlockingQueue<T> queue) throws InterruptedException {
        T next = queue.poll(30, TimeUnit.SECONDS);
        assertThat(next).isNotNull();
        return next;
    }

    /** Polls more than once, because the timeout can pass before the member has joined if the machine is slow. */
    private String pollUntilJoined(GroupConsumer consumer) throws InterruptedException {
        while (joined.isEmpty()) {
            consumer.poll(Duration.ofMillis(10));
        }
        return joined.take().getMemberId();
    }

    @Test
    void shouldLeaveWhileTheApplicationHangsAndJoinAgainWithItsNextPoll() throws Exception {
        GroupConsumerSettings settings = GroupConsumerSettings.builder("g", "t")
                .pollTimeout(Duration.ofMillis(300))
                .build();
        try (GroupConsumer consumer = client.newGroupConsumer(settings)) {
            String first = pollUntilJoined(consumer);

            LeaveConsumerGroupRequest left = await(node.left);
            while (!left.getMemberId().equals(first)) { // an earlier id, if the timeout passed before it could join
                left = await(node.left);
            }

            assertThat(left.getKeepPlace()).as("others get its partitions").isFalse();
            assertThat(joined).isEmpty();
            assertThat(pollUntilJoined(consumer)).isNotEqualTo(first);
        }
    }

    /** It waits for records for longer than it may take over them. */
    @Test
    void shouldStayWhileTheApplicationWaitsForRecords() throws Exception {
        GroupConsumerSettings settings = GroupConsumerSettings.builder("g", "t")
                .pollTimeout(Duration.ofSeconds(1))
                .build();
        try (GroupConsumer consumer = client.newGroupConsumer(settings)) {
            assertThat(consumer.poll(Duration.ofSeconds(3))).isEqualTo(List.of());

            assertThat(joined).isNotEmpty();
            assertThat(node.left).isEmpty();
        }
    }
}
