package io.holdfast.cli.backup;

import io.holdfast.cli.Output;
import io.holdfast.cli.backup.Snapshot.ItemsPart;
import io.holdfast.cli.copy.OriginalUsers;
import io.holdfast.client.ErrorReason;
import io.holdfast.client.Grantee;
import io.holdfast.client.HoldfastClient;
import io.holdfast.client.HoldfastException;
import java.io.IOException;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The users, roles and permissions in a backup. */
final class SavedUsers {
    private SavedUsers() {}

    /** Null, and no file, if the caller may not read them. A request for secrets fails then. */
    static @Nullable ItemsPart write(HoldfastClient client, ItemFile file, boolean withSecrets, BackupStore.Hold hold)
            throws IOException {
        try {
            return file.write(page -> client.security().exportGrantees(withSecrets, page), hold);
        } catch (HoldfastException e) {
            if (withSecrets || e.reason() != ErrorReason.PERMISSION_DENIED) {
                throw e;
            }
            Output.error("the backup has no users and permissions: " + e.getMessage());
            return null;
        }
    }

    /** Why a restore leaves them out; empty if it does not. */
    static String obstacle(HoldfastClient client, BackupFolder folder, RestoreChoice choice) throws IOException {
        Snapshot backup = choice.sessions();
        if (backup == null || backup.users() == null) {
            return choice.isWhole() ? "the backup has none" : "they come only with the whole cluster";
        }
        if (!client.security().mayChangeUsers()) {
            return "that needs the permission to alter the cluster";
        }
        return client.cluster().describe().id().equals(folder.cluster())
                ? "the backup is from this cluster, which has newer ones"
                : "";
    }

    static OriginalUsers read(BackupFolder folder, Snapshot backup) throws IOException {
        SortedMap<String, Grantee> all = new TreeMap<>();
        try (Stream<byte[]> items = folder.users(backup.id()).read(backup.users())) {
            items.map(Grantee::decode).forEach(one -> all.put(one.name(), one));
        }
        boolean hasSecrets = all.values().stream()
                .map(Grantee::account)
                .anyMatch(one -> one != null && one.secrets().hashes() != null);
        return new OriginalUsers(folder.cluster(), all, hasSecrets ? () -> all : null);
    }
}
