package io.holdfast.node.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.consensus.ProducerIdSpace;
import io.holdfast.node.metadata.ClusterState;
import io.holdfast.node.request.AccessControl;
import io.holdfast.node.request.Caller;
import io.holdfast.node.request.Principal;
import io.holdfast.node.request.RequestContext;
import io.holdfast.v1.Sequence;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class ProducerAccessTest {
    private final ProducerAccess producers = new ProducerAccess(
            new AccessControl(new ClusterState("cluster", 1), true, (context, call, needs, refusal) -> {}));

    private long owner(Principal principal) {
        return owner(principal, 7);
    }

    private long owner(Principal principal, long id) {
        return producers.check(
                new RequestContext(Caller.proven(principal), "", 0, false, false, new CompletableFuture<>()),
                Sequence.newBuilder().setProducerId(id).build());
    }

    @Test
    void shouldRefuseReservedIdsExceptForTheOutboxesOfNodes() {
        long letters = ProducerIdSpace.DEAD_LETTERS_FROM;
        long outbox = ProducerIdSpace.OUTBOXES_FROM;

        assertThatThrownBy(() -> owner(Principal.ofUser("ann"), letters)).hasMessageContaining("are reserved");
        assertThatThrownBy(() -> owner(Principal.ofUser("ann"), outbox)).hasMessageContaining("are reserved");
        assertThatThrownBy(() -> owner(Principal.ofNode(1), letters)).hasMessageContaining("are reserved");
        assertThat(owner(Principal.ofNode(1), outbox)).isZero();
    }

    @Test
    void shouldLetNoUserContinueTheProducerOfANode() {
        assertThat(owner(Principal.ofNode(1)))
                .isNotZero()
                .isEqualTo(owner(Principal.ofNode(2)))
                .isNotEqualTo(owner(Principal.ofUser("1")));
    }
}
