package io.holdfast.protocols.pulsar;

import io.holdfast.record.DeclaredNames;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.pulsar.common.api.proto.ServerError;

/**
 * The name of a topic or of one of its partitions, as clients write it.
 *
 * @param namespace with its tenant, such as public/default
 * @param local without the suffix of a partition
 * @param index the number in that suffix, or {@link #WHOLE}
 */
record PulsarName(String namespace, String local, int index) {
    static final String DEFAULT_NAMESPACE = "public/default";
    static final int WHOLE = -1;

    /** Clients name a retry topic after a topic and a subscription. */
    static final int CHARACTERS_MAX = 2_000;

    private static final String SCHEME = "persistent://";
    private static final String SUFFIX = "-partition-";
    private static final Pattern NAMESPACE = Pattern.compile("[-=:.\\w]+/[-=:.\\w]+");
    private static final Pattern NAME = Pattern.compile(
            "(?:(?:" + SCHEME + ")?(" + NAMESPACE.pattern() + ")/)?([^/]+?)(?:" + SUFFIX + "(0|[1-9][0-9]{0,8}))?");

    /** Also takes the short forms x and tenant/namespace/x. */
    static PulsarName parse(String name) {
        if (name.startsWith("non-" + SCHEME)) {
            throw PulsarError.unsupported("non-persistent topics");
        }
        PulsarName parsed = match(name)
                .orElseThrow(() -> new PulsarError(
                        ServerError.InvalidTopicName, "name a topic as TOPIC or " + SCHEME + "TENANT/NAMESPACE/TOPIC"));
        if (parsed.withIndex(WHOLE).toString().length() > CHARACTERS_MAX) {
            throw new PulsarError(
                    ServerError.InvalidTopicName, "name a topic with at most " + CHARACTERS_MAX + " characters");
        }
        return parsed;
    }

    /** Empty if {@link #parse} would refuse the form of the name. */
    static Optional<PulsarName> match(String name) {
        return Optional.of(NAME.matcher(name))
                .filter(Matcher::matches)
                .map(parts -> new PulsarName(
                        Objects.requireNonNullElse(parts.group(1), DEFAULT_NAMESPACE),
                        parts.group(2),
                        parts.group(3) == null ? WHOLE : Integer.parseInt(parts.group(3))));
    }

    /** Reverses {@link #stored}. Empty if no client of Pulsar can name the topic. */
    static Optional<PulsarName> ofStored(String stored) {
        DeclaredNames.QueueAddress address = DeclaredNames.queue(stored);
        String prefix = address.namespace().equals(DeclaredNames.ROOT) ? "" : address.namespace() + "/";
        return match(prefix + address.name()).filter(name -> name.stored().equals(stored));
    }

    /** The name of the topic in Holdfast. */
    String stored() {
        return DeclaredNames.topic(namespace.equals(DEFAULT_NAMESPACE) ? DeclaredNames.ROOT : namespace, local);
    }

    /** The partition in Holdfast. */
    int partition() {
        return Math.max(0, index);
    }

    PulsarName withIndex(int other) {
        return new PulsarName(namespace, local, other);
    }

    /** The full name. */
    @Override
    public String toString() {
        return SCHEME + namespace + "/" + local + (index == WHOLE ? "" : SUFFIX + index);
    }
}
