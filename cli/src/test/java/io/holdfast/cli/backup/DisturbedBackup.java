package io.holdfast.cli.backup;

import com.google.common.reflect.Reflection;
import io.holdfast.client.HoldfastClient;
import java.io.IOException;
import java.nio.file.Path;

/** A backup during which something else happens. */
public final class DisturbedBackup {
    private DisturbedBackup() {}

    /** @param disturbance runs just after the cut. One topic must have scheduled records */
    public static void run(HoldfastClient client, Path folder, Runnable disturbance) throws IOException {
        try (BackupStore files = PlainStore.inFolder(folder);
                BackupStore.Hold hold = files.hold()) {
            BackupStore store = Reflection.newProxy(BackupStore.class, (proxy, method, arguments) -> {
                if (method.getName().equals("put") && arguments[1].toString().endsWith(".scheduled")) {
                    disturbance.run();
                }
                return method.invoke(files, arguments);
            });
            String cluster = client.cluster().describe().id();
            new BackupRun(client, BackupFolder.openFor(store, cluster), hold, 1 << 20).run(false);
        }
    }
}
