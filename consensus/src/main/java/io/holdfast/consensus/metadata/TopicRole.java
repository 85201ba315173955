package io.holdfast.consensus.metadata;

import io.holdfast.consensus.Refusal;
import io.holdfast.internal.v1.TopicRow;
import io.holdfast.v1.ErrorReason;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * What each kind of topic permits. No switch has a default, so each new pair must be decided. A topic has the role that follows from its
 * name, and can be a {@link #COPY} as well. Then both roles must permit a use.
 *
 * <p>The commands of the metadata ask for GROUP, DELETE, LIST, ROUTE and OFFLOAD, so a change of these answers needs a feature level.
 */
public enum TopicRole {
    ORDINARY,
    /** A system topic, whose partitions store groups, transactions, sessions or retained messages. */
    SHARD,
    /** See {@link SchemaTopic}. */
    REGISTRY,
    /** See {@link SubjectHomes#FALLBACK}. */
    FALLBACK,
    /** A mirror, a demoted topic, or one whose restore has not ended. */
    COPY,
    /** See {@link Topics#isDraining}. */
    DELETED;

    private enum Answer {
        YES,
        /** {@link #checkClient} keeps clients out. */
        ONLY_NODES,
        NO
    }

    private Answer answer(TopicUse use, boolean isCopy) {
        return switch (this) {
            case ORDINARY ->
                switch (use) {
                    case CREATE, DESCRIBE, READ, APPEND, APPEND_OWN, TRIM, GROUP, UPDATE, DELETE -> Answer.YES;
                    case LIST, MATCH, ROUTE, OFFLOAD, EXPIRE -> Answer.YES;
                    case STORE_ANY_SUBJECT -> Answer.NO;
                };
            case SHARD ->
                switch (use) {
                    case DESCRIBE, EXPIRE -> Answer.YES;
                    case CREATE, READ, APPEND, APPEND_OWN, TRIM, GROUP, UPDATE, DELETE -> Answer.ONLY_NODES;
                    case LIST, MATCH, ROUTE, STORE_ANY_SUBJECT, OFFLOAD -> Answer.NO;
                };
            case REGISTRY ->
                switch (use) {
                    case DESCRIBE, READ, APPEND_OWN, LIST, EXPIRE -> Answer.YES;
                    case DELETE -> isCopy ? Answer.YES : Answer.NO; // an operator demotes a registry to discard it
                    case GROUP -> Answer.NO; // a queue can delete its topic
                    case CREATE, APPEND, TRIM, UPDATE, MATCH, ROUTE, STORE_ANY_SUBJECT, OFFLOAD -> Answer.NO;
                };
            case FALLBACK ->
                switch (use) {
                    case CREATE, DESCRIBE, READ, APPEND, APPEND_OWN, TRIM, GROUP, UPDATE, DELETE -> Answer.YES;
                    case LIST, ROUTE, STORE_ANY_SUBJECT, EXPIRE -> Answer.YES;
                    case MATCH, OFFLOAD -> Answer.NO;
                };
            case COPY ->
                switch (use) {
                    case CREATE, DESCRIBE, READ, GROUP, DELETE, LIST, MATCH, ROUTE, STORE_ANY_SUBJECT, OFFLOAD ->
                        Answer.YES;
                    case APPEND, APPEND_OWN, TRIM, UPDATE, EXPIRE -> Answer.NO; // its source decides
                };
            case DELETED ->
                switch (use) {
                    case DESCRIBE, DELETE, EXPIRE -> Answer.YES;
                    case CREATE, READ, APPEND, APPEND_OWN, TRIM, GROUP, UPDATE -> Answer.ONLY_NODES;
                    case LIST, MATCH, ROUTE, STORE_ANY_SUBJECT, OFFLOAD -> Answer.NO;
                };
        };
    }

    private Refusal refusal(String topic, TopicUse use) {
        return switch (this) {
            case ORDINARY, FALLBACK -> Refusal.invalid("choose another topic: '" + topic + "' does not permit " + use);
            case SHARD, DELETED -> Refusal.invalid("choose another topic: '" + topic + "' is a system topic");
            case REGISTRY ->
                use == TopicUse.CREATE
                        ? Refusal.invalid(SchemaTopic.RESERVED)
                        : Refusal.of(ErrorReason.ERROR_REASON_TOPIC_READ_ONLY, SchemaTopic.RESERVED);
            case COPY -> Refusal.readOnly("topic '" + topic + "'");
        };
    }

    /** The role of a new topic with this name. Never {@link #COPY}. */
    public static TopicRole ofName(String name) {
        if (Topics.isSystem(name)) {
            return Topics.isDraining(name) ? DELETED : SHARD;
        }
        return name.equals(SchemaTopic.NAME) ? REGISTRY : name.equals(SubjectHomes.FALLBACK) ? FALLBACK : ORDINARY;
    }

    private static TopicRole named(TopicRow topic) {
        TopicRole role = ofName(topic.getName());
        return role == REGISTRY && !SchemaTopic.isRegistry(topic) ? ORDINARY : role;
    }

    public boolean isOf(@Nullable TopicRow topic) {
        return topic != null && (this == COPY ? Mirrors.isReadOnly(topic) : this == named(topic));
    }

    /** Whether a node may do this, for itself or for a client that has passed {@link #checkClient}. True if there is no topic. */
    public static boolean permits(@Nullable TopicRow topic, TopicUse use) {
        return topic == null || refusing(topic, use) == null;
    }

    /** @throws Refusal unless the topic {@link #permits} the use */
    public static void check(@Nullable TopicRow topic, TopicUse use) {
        if (topic != null && !permits(topic, use)) {
            throw Objects.requireNonNull(refusing(topic, use)).refusal(topic.getName(), use);
        }
    }

    private static @Nullable TopicRole refusing(TopicRow topic, TopicUse use) {
        TopicRole role = named(topic);
        boolean isCopy = COPY.isOf(topic);
        if (role.answer(use, isCopy) == Answer.NO) {
            return role;
        }
        return isCopy && COPY.answer(use, true) == Answer.NO ? COPY : null;
    }

    /** Refuses a command of the metadata. Below feature level 4, no topic is the registry's, and no other role refuses commands. */
    static boolean refuses(MetadataImage image, @Nullable TopicRow topic, TopicUse use, CommandContext context) {
        TopicRole role = topic == null || !image.supports(FeatureLevel.FOURTH) ? null : refusing(topic, use);
        if (topic != null && role != null) {
            context.refuse(String.valueOf(role.refusal(topic.getName(), use).getMessage()));
        }
        return role != null;
    }

    /** @throws Refusal if only nodes may do this with a topic of this name, whether or not it exists */
    public static void checkClient(String name, TopicUse use) {
        check(name, use, Answer.ONLY_NODES);
    }

    /** @throws Refusal if no request may create a topic with this name */
    public static void checkNewName(String name) {
        check(name, TopicUse.CREATE, Answer.NO);
    }

    private static void check(String name, TopicUse use, Answer refused) {
        TopicRole role = ofName(name);
        if (role.answer(use, false) == refused) {
            throw role.refusal(name, use);
        }
    }
}
