package io.holdfast.protocols.mqtt.session.store;

import io.holdfast.internal.v1.AwaitOutboxResponse;
import io.holdfast.internal.v1.AwaitedMessage;
import io.holdfast.internal.v1.ConfirmSessionsResponse;
import io.holdfast.internal.v1.SessionStep;
import io.holdfast.internal.v1.WriteSessionsResponse;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** The calls of a node to the leader of one shard of MQTT sessions. Each call tries for a few seconds. Any thread. No method throws. */
interface ShardCalls {
    CompletableFuture<WriteSessionsResponse> write(SessionStep step);

    CompletableFuture<ConfirmSessionsResponse> confirm(long owner, int sessionCount);

    CompletableFuture<AwaitOutboxResponse> await(List<AwaitedMessage> messages);
}
