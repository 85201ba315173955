package io.holdfast.consensus.ratis;

import io.holdfast.consensus.ratis.files.RaftFolder;
import java.io.File;
import java.lang.reflect.Field;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Java's list of files to delete at the exit, which never shrinks. Ratis adds the lock file of each replica, so it would grow with each
 * topic that ever existed. A lock file that stays does no harm. Any thread.
 */
final class DeleteOnExitList {
    /** Null unless the JVM opens {@code java.io}, as the launcher makes it do. */
    private static final @Nullable Field PATHS = paths();

    private DeleteOnExitList() {}

    private static @Nullable Field paths() {
        try {
            Field field = Class.forName("java.io.DeleteOnExitHook").getDeclaredField("files");
            return field.trySetAccessible() ? field : null;
        } catch (ReflectiveOperationException otherJava) {
            return null;
        }
    }

    /** Call it when Ratis has locked the folder of a replica. */
    static void removeLockOf(File folder) {
        if (PATHS != null) {
            synchronized (PATHS.getDeclaringClass()) {
                try {
                    if (PATHS.get(null) instanceof Set<?> paths) { // null during the exit
                        paths.remove(RaftFolder.lockIn(folder.toPath()).toString());
                    }
                } catch (IllegalAccessException e) {
                    throw new IllegalStateException(e);
                }
            }
        }
    }
}
