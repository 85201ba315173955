package io.holdfast.node.queue;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.v1.PollRequest;
import org.junit.jupiter.api.Test;

class QueueOperationsTest {
    private static void checkPollOf(String member) {
        QueueOperations.check(PollRequest.newBuilder()
                .setTopic("jobs")
                .setGroup("workers")
                .setMember(member)
                .build());
    }

    @Test
    void shouldKeepTheMemberNamesOfNodesFromClients() {
        assertThatThrownBy(() -> checkPollOf("connections@node-2/1000/1")).hasMessageContaining("another member name");
        assertThatCode(() -> checkPollOf("connections@node-2")).doesNotThrowAnyException();
    }
}
