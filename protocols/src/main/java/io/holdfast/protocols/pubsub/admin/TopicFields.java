package io.holdfast.protocols.pubsub.admin;

import com.google.protobuf.Duration;
import com.google.protobuf.util.Durations;
import com.google.pubsub.v1.Topic;
import io.holdfast.node.request.Bounds;
import io.holdfast.node.request.ProjectEntries;
import io.holdfast.protocols.pubsub.project.ProjectTopic;
import io.holdfast.protocols.pubsub.resource.PubSubErrors;
import io.holdfast.protocols.pubsub.resource.ResourceName;
import io.holdfast.v1.TopicConfig;
import io.holdfast.v1.TopicEntry;
import java.util.Set;

/** Translates the fields of Pub/Sub's topics to the settings of Holdfast's, and back. */
final class TopicFields {
    /** Of a topic or a subscription that names none. */
    static final Duration RETENTION_DEFAULT = Durations.fromDays(7);

    static final Set<String> MUTABLE = Set.of(
            "labels",
            "message_retention_duration",
            "message_storage_policy",
            "kms_key_name",
            "schema_settings",
            "ingestion_data_source_settings",
            "message_transforms");

    private TopicFields() {}

    /**
     * Sets what follows from some fields.
     *
     * @throws io.holdfast.consensus.Refusal if a value is invalid, or needs a feature that Holdfast lacks
     */
    static void read(Topic topic, Set<String> fields, TopicConfig.Builder config, TopicEntry.Builder entry) {
        refuseIf(topic.hasSchemaSettings(), "schemas");
        refuseIf(topic.hasIngestionDataSourceSettings(), "ingestion from other services");
        refuseIf(topic.getMessageTransformsCount() > 0, "message transforms");
        refuseIf(!topic.getKmsKeyName().isEmpty(), "keys of Cloud KMS");
        if (fields.contains("labels")) {
            entry.clearLabels().putAllLabels(CommonFields.labels(topic.getLabelsMap()));
        }
        if (fields.contains("message_retention_duration")) {
            entry.setShowsRetention(topic.hasMessageRetentionDuration());
            config.setRetainFor(retention(topic.hasMessageRetentionDuration(), topic.getMessageRetentionDuration()));
        }
    }

    static void refuseIf(boolean isUsed, String feature) {
        if (isUsed) {
            throw PubSubErrors.unimplemented(feature);
        }
    }

    static Duration retention(boolean isGiven, Duration given) {
        return isGiven
                ? Durations.fromMillis(Bounds.millis(
                        "message_retention_duration",
                        given,
                        ProjectEntries.RETENTION_MS_MIN,
                        ProjectEntries.RETENTION_MS_MAX))
                : RETENTION_DEFAULT;
    }

    static Topic write(ProjectTopic topic) {
        Topic.Builder shown = Topic.newBuilder()
                .setName(name(topic))
                .putAllLabels(topic.entry().getLabelsMap())
                .setState(Topic.State.ACTIVE);
        if (showsRetention(topic)) {
            shown.setMessageRetentionDuration(topic.config().getRetainFor());
        }
        return shown.build();
    }

    static boolean showsRetention(ProjectTopic topic) {
        return topic.entry().getShowsRetention() && topic.config().hasRetainFor();
    }

    /** As subscriptions and snapshots show it. */
    static String name(ProjectTopic topic) {
        return topic.entry().getDeleted()
                ? ResourceName.DELETED_TOPIC
                : ResourceName.of(topic.entry()).toString();
    }
}
