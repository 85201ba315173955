package io.holdfast.node.schema;

import io.holdfast.consensus.FutureFailures;
import io.holdfast.consensus.Refusal;
import io.holdfast.consensus.metadata.SchemaTopic;
import io.holdfast.node.request.ApiCalls;
import io.holdfast.node.request.NodeContext;
import io.holdfast.record.SchemaSubjectNames;
import io.holdfast.v1.DeleteSchemasRequest;
import io.holdfast.v1.ErrorReason;
import io.holdfast.v1.SchemaServiceGrpc;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Deletes the {@link SchemaSubjectNames#owned} subject of a deleted topic, softly, so that no number of a version gets a second meaning. */
public record OwnedSchemas(NodeContext node, ApiCalls api) {
    private static final Logger LOG = LoggerFactory.getLogger(OwnedSchemas.class);
    private static final Duration PATIENCE = Duration.ofSeconds(10);

    /** Does not fail, because the topic is deleted in any case. */
    public CompletableFuture<?> delete(String topic) {
        if (!SchemaTopic.isRegistry(node.state().image().topic(SchemaTopic.NAME))) {
            return CompletableFuture.completedFuture(null);
        }
        String subject = SchemaSubjectNames.owned(topic);
        return CompletableFuture.allOf(api.call(
                        node.ownRequest().withDeadline(PATIENCE),
                        SchemaServiceGrpc.getDeleteSchemasMethod(),
                        DeleteSchemasRequest.newBuilder().setSubject(subject).build()))
                .orTimeout(PATIENCE.toSeconds(), TimeUnit.SECONDS)
                .exceptionally(failure -> {
                    Throwable cause = FutureFailures.of(failure);
                    if (!(cause instanceof Refusal refusal
                            && refusal.reason() == ErrorReason.ERROR_REASON_SCHEMA_NOT_FOUND)) {
                        LOG.warn(
                                "the subject {} may remain after the deletion of its topic: {}",
                                subject,
                                cause.toString());
                    }
                    return null;
                });
    }
}
