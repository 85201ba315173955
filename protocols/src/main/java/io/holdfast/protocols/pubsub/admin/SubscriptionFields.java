package io.holdfast.protocols.pubsub.admin;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.protobuf.util.Durations;
import com.google.pubsub.v1.DeadLetterPolicy;
import com.google.pubsub.v1.ExpirationPolicy;
import com.google.pubsub.v1.RetryPolicy;
import com.google.pubsub.v1.Subscription;
import io.holdfast.consensus.Refusal;
import io.holdfast.node.request.Bounds;
import io.holdfast.protocols.pubsub.project.ProjectSubscription;
import io.holdfast.protocols.pubsub.project.ProjectTopic;
import io.holdfast.protocols.pubsub.resource.RangeChecks;
import io.holdfast.protocols.pubsub.resource.ResourceName;
import io.holdfast.v1.QueueConfig;
import io.holdfast.v1.QueueOrder;
import io.holdfast.v1.Start;
import io.holdfast.v1.SubscriptionEntry;
import java.time.Duration;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Translates the fields of a Pub/Sub subscription to the settings of a queue group, and back. Reading throws a {@link Refusal} if a value is
 * invalid, or needs a feature that Holdfast lacks.
 */
final class SubscriptionFields {
    static final String DEAD_LETTER_POLICY = "dead_letter_policy";
    static final String PUSH_CONFIG = "push_config";
    static final Set<String> MUTABLE = Set.of(
            "ack_deadline_seconds",
            "retain_acked_messages",
            "message_retention_duration",
            "labels",
            "expiration_policy",
            "retry_policy",
            "enable_exactly_once_delivery",
            DEAD_LETTER_POLICY,
            PUSH_CONFIG,
            "bigquery_config",
            "bigtable_config",
            "cloud_storage_config",
            "message_transforms");

    private static final int FILTER_BYTES_MAX = 256;
    private static final int DEADLINE_SECONDS_EXACTLY_ONCE = 60;
    private static final int ATTEMPTS_MIN = 5;
    private static final int ATTEMPTS_MAX = 100;
    private static final long BACKOFF_MS_DEFAULT = 10_000;
    private static final long BACKOFF_MS_MAX = 600_000;
    private static final long EXPIRY_MS_MIN = Duration.ofDays(1).toMillis();

    /** The most that a group permits, because Pub/Sub leaves flow control to its clients. */
    private static final int IN_FLIGHT_MAX = 100_000;

    private SubscriptionFields() {}

    /** The settings that never change. */
    static QueueConfig fixed(Subscription subscription) {
        if (subscription.getFilter().getBytes(UTF_8).length > FILTER_BYTES_MAX) {
            throw Refusal.invalid("use a filter of at most " + FILTER_BYTES_MAX + " bytes");
        }
        if (subscription.getDetached()) {
            throw Refusal.invalid("create the subscription without detached, and call DetachSubscription later");
        }
        return QueueConfig.newBuilder()
                .setStart(Start.newBuilder().setLatest(true))
                .setInFlightMax(IN_FLIGHT_MAX)
                .setFilter(subscription.getFilter())
                .setOrder(
                        subscription.getEnableMessageOrdering()
                                ? QueueOrder.QUEUE_ORDER_KEYED
                                : QueueOrder.QUEUE_ORDER_UNORDERED)
                .build();
    }

    /**
     * Sets what follows from some fields.
     *
     * @param deadLetters the topic that the dead-letter policy names; null if there is none, or the policy is not among the fields
     */
    static void read(
            Subscription subscription,
            Set<String> fields,
            @Nullable ProjectTopic deadLetters,
            QueueConfig.Builder config,
            SubscriptionEntry.Builder entry) {
        TopicFields.refuseIf(subscription.getBigqueryConfig().getSerializedSize() > 0, "the export to BigQuery");
        TopicFields.refuseIf(subscription.getBigtableConfig().getSerializedSize() > 0, "the export to Bigtable");
        TopicFields.refuseIf(
                subscription.getCloudStorageConfig().getSerializedSize() > 0, "the export to Cloud Storage");
        TopicFields.refuseIf(subscription.getMessageTransformsCount() > 0, "message transforms");
        for (String field : fields) {
            switch (field) {
                case "ack_deadline_seconds" -> config.setLease(Durations.fromSeconds(deadlineSeconds(subscription)));
                case "retain_acked_messages" -> entry.setRetainsAcked(subscription.getRetainAckedMessages());
                case "message_retention_duration" ->
                    entry.setRetention(TopicFields.retention(
                            subscription.hasMessageRetentionDuration(), subscription.getMessageRetentionDuration()));
                case "labels" -> entry.clearLabels().putAllLabels(CommonFields.labels(subscription.getLabelsMap()));
                case "expiration_policy" -> read(subscription.getExpirationPolicy(), entry);
                case "retry_policy" -> readRetries(subscription, config);
                case "enable_exactly_once_delivery" ->
                    entry.setExactlyOnce(subscription.getEnableExactlyOnceDelivery());
                case DEAD_LETTER_POLICY -> read(subscription.getDeadLetterPolicy(), deadLetters, config);
                case PUSH_CONFIG ->
                    PushFields.read(subscription.getPushConfig(), ResourceName.of(entry.build()), config);
                default -> {} // exports and transforms can only be empty
            }
        }
        if (config.hasPush() && entry.getExactlyOnce()) {
            throw Refusal.invalid("choose either push or exactly-once delivery: they exclude each other");
        }
    }

    private static int deadlineSeconds(Subscription subscription) {
        int seconds = subscription.getAckDeadlineSeconds();
        if (seconds == 0) {
            return subscription.getEnableExactlyOnceDelivery()
                    ? DEADLINE_SECONDS_EXACTLY_ONCE
                    : RangeChecks.DEADLINE_SECONDS_MIN;
        }
        return RangeChecks.deadline("ack_deadline_seconds", seconds);
    }

    private static void read(ExpirationPolicy policy, SubscriptionEntry.Builder entry) {
        entry.clearExpiresAfter();
        if (policy.hasTtl()) {
            if (!Durations.isValid(policy.getTtl()) || Durations.toMillis(policy.getTtl()) < EXPIRY_MS_MIN) {
                throw Refusal.invalid("choose an expiration_policy.ttl of at least 1 day");
            }
            entry.setExpiresAfter(policy.getTtl());
        }
    }

    private static void readRetries(Subscription subscription, QueueConfig.Builder config) {
        long firstMs = 0;
        long longestMs = 0;
        if (subscription.hasRetryPolicy()) {
            RetryPolicy policy = subscription.getRetryPolicy();
            longestMs = policy.hasMaximumBackoff()
                    ? Bounds.millis("maximum_backoff", policy.getMaximumBackoff(), 0, BACKOFF_MS_MAX)
                    : BACKOFF_MS_MAX;
            firstMs = policy.hasMinimumBackoff()
                    ? Bounds.millis("minimum_backoff", policy.getMinimumBackoff(), 0, longestMs)
                    : Math.min(BACKOFF_MS_DEFAULT, longestMs);
        }
        config.setRetryDelay(Durations.fromMillis(firstMs))
                .setRetryDelayMax(Durations.fromMillis(longestMs))
                .setDelayAfterLease(subscription.hasRetryPolicy());
    }

    private static void read(DeadLetterPolicy policy, @Nullable ProjectTopic target, QueueConfig.Builder config) {
        int attempts = policy.getMaxDeliveryAttempts();
        if (target != null) {
            config.setDeadLetterTopic(target.name())
                    .setDiscardDead(false)
                    .setUnlimitedFailures(false)
                    .setFailuresMax(
                            attempts == 0
                                    ? ATTEMPTS_MIN
                                    : RangeChecks.within(
                                            "max_delivery_attempts", attempts, ATTEMPTS_MIN, ATTEMPTS_MAX));
        } else if (attempts == 0) {
            config.clearDeadLetterTopic().setUnlimitedFailures(true);
        } else {
            throw Refusal.invalid("set the dead_letter_topic of the dead_letter_policy");
        }
    }

    /** @param deadLetters the topic that gets the group's dead letters; null if the group names none, or it was deleted */
    static Subscription write(ProjectSubscription subscription, @Nullable ProjectTopic deadLetters) {
        QueueConfig config = subscription.config();
        SubscriptionEntry entry = subscription.entry();
        ProjectTopic topic = subscription.topic();
        Subscription.Builder shown = Subscription.newBuilder()
                .setName(ResourceName.of(entry).toString())
                .setTopic(TopicFields.name(topic))
                .setState(Subscription.State.ACTIVE)
                .setAckDeadlineSeconds((int) Math.max(1, config.getLease().getSeconds()))
                .setRetainAckedMessages(entry.getRetainsAcked())
                .putAllLabels(entry.getLabelsMap())
                .setEnableMessageOrdering(subscription.keepsKeysInOrder())
                .setEnableExactlyOnceDelivery(entry.getExactlyOnce())
                .setFilter(config.getFilter())
                .setDetached(entry.getDetached())
                .setPushConfig(PushFields.write(config))
                .setExpirationPolicy(ExpirationPolicy.getDefaultInstance());
        if (entry.hasExpiresAfter()) {
            shown.getExpirationPolicyBuilder().setTtl(entry.getExpiresAfter());
        }
        if (entry.hasRetention()) {
            shown.setMessageRetentionDuration(entry.getRetention());
        }
        if (TopicFields.showsRetention(topic)) {
            shown.setTopicMessageRetentionDuration(topic.config().getRetainFor());
        }
        if (Durations.isPositive(config.getRetryDelayMax())) {
            shown.getRetryPolicyBuilder()
                    .setMinimumBackoff(config.getRetryDelay())
                    .setMaximumBackoff(config.getRetryDelayMax());
        }
        if (config.hasDeadLetterTopic()) {
            shown.getDeadLetterPolicyBuilder()
                    .setDeadLetterTopic(
                            deadLetters == null ? ResourceName.DELETED_TOPIC : TopicFields.name(deadLetters))
                    .setMaxDeliveryAttempts(config.getFailuresMax());
        }
        return shown.build();
    }
}
