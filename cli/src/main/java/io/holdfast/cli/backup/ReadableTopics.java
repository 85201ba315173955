package io.holdfast.cli.backup;

import io.holdfast.cli.copy.SchemaCopy;
import io.holdfast.client.ErrorReason;
import io.holdfast.client.HoldfastClient;
import io.holdfast.client.HoldfastException;
import io.holdfast.client.Topic;
import java.util.List;
import java.util.Optional;

/** The topics that a backup copies. The registry's is no user's, so a backup does without it if its user may not read it. */
record ReadableTopics(HoldfastClient client) {

    /** Without the registry's. */
    List<Topic> ofUsers() {
        return client.backups().topics().stream()
                .filter(topic -> !SchemaCopy.isRegistry(topic))
                .toList();
    }

    Optional<Topic> registry() {
        return client.backups().topics().stream()
                .filter(SchemaCopy::isRegistry)
                .filter(this::mayRead)
                .findAny();
    }

    private boolean mayRead(Topic topic) {
        try {
            client.backups().read(BatchCopier.partition(topic, 0), 0, 1, 1);
            return true;
        } catch (HoldfastException e) {
            return e.reason() != ErrorReason.PERMISSION_DENIED; // the copy reports any other failure
        }
    }
}
