package io.holdfast.node.log;

import static org.assertj.core.api.Assertions.assertThat;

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
        return producers.check(
                new RequestContext(Caller.proven(principal), "", 0, false, false, new CompletableFuture<>()),
                Sequence.newBuilder().setProducerId(7).build());
    }

    @Test
    void shouldLetNoUserContinueTheProducerOfANode() {
        assertThat(owner(Principal.ofNode(1)))
                .isNotZero()
                .isEqualTo(owner(Principal.ofNode(2)))
                .isNotEqualTo(owner(Principal.ofUser("1")));
    }
}
