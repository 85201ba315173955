package io.holdfast.cli.copy;

import io.holdfast.client.HoldfastClient;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * The one rule by which a mirror follows the changes of declarations. It deletes a declaration that its source lacks, or has with other
 * settings, if that declaration belongs to the copy. The caller then creates what is missing, as in a restore.
 *
 * <p>A declaration belongs to the copy if all topics that it serves are read-only copies. One that serves no topic belongs to it if the
 * source has its name, or if the whole cluster is a standby. For one pass.
 */
final class Outdated {
    /** Stands for a topic or queue that only the target has. */
    static final String OWN = "";

    private final HoldfastClient client;
    private final Set<String> copies;
    private final boolean isStandby;
    private final CopyFailures failures;
    private final Consumer<String> notes;

    /** One kind of declaration. */
    interface Kind<T> {
        String text(T declaration);

        /** The names of the topics whose records or readers the target's declaration affects. */
        Collection<String> serves(T present);

        void delete(T present);

        default boolean isSame(T wanted, T present) {
            return wanted.equals(present);
        }
    }

    Outdated(
            HoldfastClient client,
            List<CopiedTopic> topics,
            StateCopy.Scope scope,
            CopyFailures failures,
            Consumer<String> notes) {
        this.client = client;
        this.failures = failures;
        this.notes = notes;
        copies = topics.stream().map(CopiedTopic::name).collect(Collectors.toSet());
        isStandby = scope == StateCopy.Scope.STANDBY;
    }

    /** Returns whether it has tried to delete one. */
    <K, T> boolean delete(Kind<T> kind, Map<K, T> wanted, Map<K, T> present) {
        boolean hasTried = false;
        for (Map.Entry<K, T> one : present.entrySet()) {
            T original = wanted.get(one.getKey());
            if (original == null || !kind.isSame(original, one.getValue())) {
                hasTried |= delete(kind, one.getValue(), original != null);
            }
        }
        return hasTried;
    }

    private <T> boolean delete(Kind<T> kind, T present, boolean isAtSource) {
        Collection<String> served = kind.serves(present);
        if (!copies.containsAll(served)) {
            if (served.stream().anyMatch(copies::contains)) {
                notes.accept("the source " + (isAtSource ? "has changed " : "lacks ") + kind.text(present)
                        + ". It stays, because it also serves topics or queues that are not copied");
            }
            return false;
        }
        boolean belongs = served.isEmpty()
                ? (isAtSource || isStandby) && copies.stream().limit(1).anyMatch(this::isStillReadOnly)
                : served.stream().distinct().allMatch(this::isStillReadOnly);
        if (belongs) {
            failures.attempt(
                    served.stream().findFirst().orElse(CopyFailures.NO_TOPIC),
                    "the removal of " + kind.text(present),
                    () -> kind.delete(present));
        }
        return belongs;
    }

    /** After a promotion during this pass, the declaration could be that of a client. */
    private boolean isStillReadOnly(String topic) {
        return client.mirrors().describe(topic).status().isReadOnly();
    }
}
