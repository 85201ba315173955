package io.holdfast.cli.local;

import java.util.regex.Pattern;

/** Files that file systems, file managers and object stores create by themselves. A folder that has only these counts as empty. */
public final class IncidentalFiles {
    private static final Pattern NAMES = Pattern.compile(String.join(
            "|",
            "lost\\+found|\\.snapshots?|\\.zfs|\\.Trash-\\d+|@eaDir|#recycle", // Linux and file servers
            "\\.DS_Store|\\._.*|\\.Trashes|\\.fseventsd|\\.Spotlight-V100|\\.TemporaryItems", // macOS
            "System Volume Information|\\$RECYCLE\\.BIN|Thumbs\\.db|desktop\\.ini", // Windows
            "\\.keep|\\.gitkeep|\\.bzEmpty|\\.emptyFolderPlaceholder|.*_\\$folder\\$")); // keep an empty folder
    // in existence

    private IncidentalFiles() {}

    /** @param name of a file or folder, without its parent */
    public static boolean contains(String name) {
        return NAMES.matcher(name).matches();
    }
}
