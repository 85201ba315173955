package io.holdfast.protocols.nats.jetstream;

import com.google.protobuf.util.Durations;
import io.holdfast.node.gateway.GatewayReader;
import io.holdfast.node.request.RequestContext;
import io.holdfast.v1.Delivery;
import io.holdfast.v1.DescribeStreamConsumerResponse;
import io.holdfast.v1.FindRecordsRequest;
import io.holdfast.v1.QueueGroup;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** A consumer that is a {@link GatewayReader}. On the event loop. */
record ReaderConsumer(JetStream jetStream, GatewayReader reader) implements ConsumerSource {
    @Override
    public @Nullable ConsumerDeclaration declaration() {
        QueueGroup group = reader.group();
        return group == null ? null : jetStream.declaration(group);
    }

    @Override
    public CompletableFuture<List<Delivery>> take(RequestContext context, Demand.Limits limits) {
        return reader.take(
                context,
                FindRecordsRequest.newBuilder()
                        .setRecordsMax(limits.messages())
                        .setBytesMax(limits.bytes())
                        .setWait(Durations.fromNanos(limits.waitNanos()))
                        .build());
    }

    @Override
    public void sent(List<Delivery> taken, int count) {
        if (count < taken.size()) {
            reader.giveBack(taken, count);
        }
    }

    @Override
    public void keepAlive(ConsumerDeclaration consumer, boolean isInTake) {
        reader.used();
    }

    @Override
    public DescribeStreamConsumerResponse progress() {
        return reader.progress();
    }
}
