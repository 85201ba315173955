package io.holdfast.record;

/**
 * The name of a snapshot: {@code ID@PROJECT}, with {@code ~} for a colon of the project. In the project {@link ProjectNames#PLAIN}, it is
 * the id alone.
 */
public record SnapshotName(String project, String id) {
    /** Accepts any text. */
    public static SnapshotName parse(String name) {
        String[] parts = name.split("@", 2);
        return new SnapshotName(parts.length == 1 ? ProjectNames.PLAIN : parts[1].replace('~', ':'), parts[0]);
    }

    @Override
    public String toString() {
        return project.equals(ProjectNames.PLAIN) ? id : id + "@" + project.replace(':', '~');
    }
}
