package io.holdfast.protocols.mqtt.session.store;

import io.holdfast.consensus.metadata.MetadataImage;
import io.holdfast.consensus.session.SessionParts;
import io.holdfast.internal.v1.EndedClaim;
import io.holdfast.internal.v1.ExportedClaim;
import io.holdfast.internal.v1.SessionBackup;
import io.holdfast.internal.v1.SessionRow;
import io.holdfast.internal.v1.TopicRow;
import io.holdfast.node.admin.FormerSubjects;
import io.holdfast.node.peer.GrpcFutures;
import io.holdfast.node.request.NodeContext;
import io.holdfast.node.request.RequestContext;
import io.holdfast.node.subject.service.HomeSubjects;
import io.holdfast.subject.SubjectFilter;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;

/** Takes the ended claims of topics through a backup, with the MQTT sessions that need them to find their messages. Any thread. */
final class ExportedClaims {
    private ExportedClaims() {}

    static List<ExportedClaim> of(SessionRow row, MetadataImage image) {
        return SessionParts.subscriptions(row).getSubscriptionsList().stream()
                .flatMap(subscription -> subscription.getFiltersList().stream()
                        .flatMap(filter -> image.homes().former().overlapping(SubjectFilter.parse(filter)).stream())
                        .filter(former -> former.endedMs() + HomeSubjects.CLOCK_MARGIN_MS > subscription.getSinceMs()))
                .distinct()
                .map(former -> ExportedClaim.newBuilder()
                        .setTopic(Objects.requireNonNull(image.topic(former.topicId()))
                                .getName())
                        .setClaim(EndedClaim.newBuilder()
                                .setFilter(former.filter().toString())
                                .setEndedMs(former.endedMs()))
                        .build())
                .toList();
    }

    /** Adds the claims to those of their topics that exist. */
    static CompletableFuture<?> restore(NodeContext node, RequestContext context, List<SessionBackup> backups) {
        Map<String, List<EndedClaim>> byTopic = backups.stream()
                .flatMap(backup -> backup.getEndedClaimsList().stream())
                .distinct()
                .collect(Collectors.groupingBy(
                        ExportedClaim::getTopic, Collectors.mapping(ExportedClaim::getClaim, Collectors.toList())));
        List<CompletableFuture<Void>> updates = new ArrayList<>();
        byTopic.forEach((name, claims) -> {
            TopicRow topic = node.state().image().topic(name);
            if (topic != null) {
                updates.add(FormerSubjects.restore(node, context, topic, claims));
            }
        });
        return GrpcFutures.all(updates);
    }
}
