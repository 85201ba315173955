package io.holdfast.cli.backup;

import com.google.common.reflect.Reflection;
import io.holdfast.client.HoldfastClient;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicBoolean;

/** A restore during which something else happens. */
public final class DisturbedRestore {
    private DisturbedRestore() {}

    /** @param disturbance runs between the records and the groups. One topic of the backup must have scheduled records */
    public static void run(HoldfastClient client, Path folder, Runnable disturbance) throws IOException {
        BackupStore files = PlainStore.inFolder(folder);
        AtomicBoolean isPlanned = new AtomicBoolean();
        BackupFolder backups = BackupFolder.open(Reflection.newProxy(BackupStore.class, (proxy, method, arguments) -> {
            if (isPlanned.get()
                    && method.getName().equals("open")
                    && arguments[0].toString().endsWith(".scheduled")) {
                disturbance.run();
            }
            return method.invoke(files, arguments);
        }));
        RestorePlan plan =
                RestorePlan.of(client, backups, RestoreChoice.of(backups.list().get(0)), RestoredLimits.Decision.NONE);
        isPlanned.set(true);
        new RestoreRun(client, plan, RestoredLimits.Decision.NONE).run();
    }
}
