package io.holdfast.protocols.queues.channel;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.node.message.BrokerMessage;
import io.holdfast.node.subject.router.SlowLeaseRouter;
import io.holdfast.protocols.queues.exchange.Topology;
import io.holdfast.protocols.queues.exchange.route.RoutingTable;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class ChannelPublisherTest {
    private static final BrokerMessage MESSAGE = BrokerMessage.EMPTY.withAddress("amq.direct", "a");

    private final SlowLeaseRouter slow = new SlowLeaseRouter();
    private final Topology topology = new Topology(slow.node);
    private final CopyRouter copies = new CopyRouter(
            slow.node.state(), new RoutingTable(name -> topology.view().get(name)), null);
    private final ChannelPublisher publisher = new ChannelPublisher(
            new BrokerContext(slow.node, topology, slow.router, null, null, copies, null, null),
            slow.node::ownRequest,
            "/",
            false);

    @Test
    void shouldLetMessagesShareAProofWhileTheNodeIsTooSlowForALease() {
        assertThat(publishUntilPaused()).hasSize(1);
        slow.renewTooLate();

        List<CompletableFuture<PublishOutcome>> outcomes = publishUntilPaused();
        assertThat(outcomes).hasSizeBetween(100, 1_000).noneMatch(CompletableFuture::isDone);
        slow.renewTooLate();
        slow.renewTooLate();

        assertThat(outcomes).allMatch(outcome -> outcome.getNow(null) == PublishOutcome.GONE);
        assertThat(publishUntilPaused()).hasSameSizeAs(outcomes);
    }

    private List<CompletableFuture<PublishOutcome>> publishUntilPaused() {
        List<CompletableFuture<PublishOutcome>> outcomes = new ArrayList<>();
        while (publisher.pause() == null && outcomes.size() < 10_000) {
            outcomes.add(publisher.publish(MESSAGE, null));
        }
        return outcomes;
    }
}
