package io.holdfast.node.admin;

import io.holdfast.internal.v1.EndedClaim;
import io.holdfast.internal.v1.MetadataCommand;
import io.holdfast.internal.v1.MetadataResult;
import io.holdfast.internal.v1.TopicRow;
import io.holdfast.internal.v1.UpdateTopicCommand;
import io.holdfast.node.request.NodeContext;
import io.holdfast.node.request.RequestContext;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;

/** Takes the filters that a topic no longer lists to another cluster. Waiting records need them to reach their receivers. Any thread. */
public final class FormerSubjects {
    private FormerSubjects() {}

    /** When the topic has last listed each filter, in milliseconds since 1970. */
    public static Map<String, Long> of(TopicRow topic) {
        return topic.getEndedClaimsList().stream()
                .collect(Collectors.toMap(EndedClaim::getFilter, EndedClaim::getEndedMs, Math::max));
    }

    /** Adds the claims that the topic lacks. Their filters must be valid. */
    public static CompletableFuture<Void> restore(
            NodeContext node, RequestContext context, TopicRow topic, List<EndedClaim> claims) {
        List<EndedClaim> missing = claims.stream()
                .filter(claim -> !topic.getEndedClaimsList().contains(claim))
                .toList();
        if (missing.isEmpty()) {
            return CompletableFuture.completedFuture(null);
        }
        UpdateTopicCommand.Builder update = UpdateTopicCommand.newBuilder()
                .setName(topic.getName())
                .setConfig(topic.getConfig())
                .setExpectedVersion(topic.getVersion())
                .setRecordsClaims(true)
                .addAllRestoredClaims(missing);
        return node.metadata()
                .submit(MetadataCommand.newBuilder().setUpdateTopic(update).build(), context.left())
                .thenCompose(reply -> reply.getResult() == MetadataResult.METADATA_RESULT_VERSION_MISMATCH
                        ? restore(node, context, reply.getTopic(), claims)
                        : CompletableFuture.completedFuture(null));
    }
}
