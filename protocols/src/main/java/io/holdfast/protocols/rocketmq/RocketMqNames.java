package io.holdfast.protocols.rocketmq;

import com.google.common.base.CharMatcher;
import io.holdfast.consensus.Refusal;
import io.holdfast.node.gateway.PullGroups;
import io.holdfast.record.DeclaredNames;
import java.util.Optional;

/** Translates the names of topics and groups. They have no dots, so the % after a namespace stands for one: shop%jobs is shop.jobs. A name that RocketMQ forbids causes a {@link Refusal}. */
final class RocketMqNames {
    static final String CLUSTER = "DefaultCluster";
    static final String RETRY = "%RETRY%";
    static final String DLQ = "%DLQ%";
    static final int TOPIC_CHARACTERS_MAX = 127;
    static final int GROUP_CHARACTERS_MAX = 255;

    private static final CharMatcher VALID = CharMatcher.inRange('a', 'z')
            .or(CharMatcher.inRange('A', 'Z'))
            .or(CharMatcher.anyOf("0123456789_-%|"))
            .precomputed();

    private RocketMqNames() {}

    /** The name that a client's topic has in Holdfast. */
    static String topic(String name) {
        return stored("topic", name, isOfGroup(name) ? GROUP_CHARACTERS_MAX : TOPIC_CHARACTERS_MAX);
    }

    /** The same for a group of consumers or producers. */
    static String group(String name) {
        return stored("group", name, GROUP_CHARACTERS_MAX);
    }

    private static String stored(String kind, String name, int charactersMax) {
        if (name.isEmpty() || name.length() > charactersMax || !VALID.matchesAllOf(name)) {
            throw Refusal.invalid(
                    "name a " + kind + " with 1 to " + charactersMax + " of the characters a-z A-Z 0-9 _ - % |");
        }
        return escaped(name);
    }

    private static String escaped(String name) {
        int prefix = isOfGroup(name) ? name.indexOf('%', 1) + 1 : 0;
        return DeclaredNames.topic(
                DeclaredNames.ROOT,
                name.substring(0, prefix) + name.substring(prefix).replace('%', '.'));
    }

    /** Reverses {@link #topic}. Empty if no client of RocketMQ can name the topic. */
    static Optional<String> shown(String stored) {
        return Optional.of(DeclaredNames.queue(stored).name().replace('.', '%'))
                .filter(name -> VALID.matchesAllOf(name) && escaped(name).equals(stored));
    }

    /** A client's topic, with the group that it belongs to. */
    static PullGroups.Source source(String topic) {
        int prefix = isOfGroup(topic) ? topic.indexOf('%', 1) + 1 : 0;
        return prefix == 0
                ? new PullGroups.Source(topic(topic), "", "")
                : new PullGroups.Source(
                        topic(topic), group(topic.substring(prefix)), escaped(topic.substring(0, prefix)));
    }

    /** Whether a client's topic has the retries or the dead letters of a group. */
    static boolean isOfGroup(String topic) {
        return topic.startsWith(RETRY) || topic.startsWith(DLQ);
    }
}
