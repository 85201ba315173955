package io.holdfast.cli.backup;

import io.holdfast.cli.local.IncidentalFiles;
import io.holdfast.node.config.ConfigException;
import io.holdfast.node.tier.Bucket;
import io.holdfast.node.tier.BucketObjects;
import io.holdfast.storage.tier.FolderObjects;
import io.holdfast.storage.tier.WholeObjects;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** The files of backups as objects in a folder or a bucket. */
record PlainStore(WholeObjects objects, String place, Lock lock) implements BackupStore {
    interface Lock {
        Hold take() throws IOException;
    }

    static BackupStore inFolder(Path root) {
        return new PlainStore(new FolderObjects(root), root.toString(), () -> FolderHold.take(root));
    }

    /** @param forgottenAfter time after which an interrupted backup no longer blocks others */
    static BackupStore inBucket(Bucket bucket, Duration forgottenAfter) {
        String place = bucket.toString();
        return new PlainStore(
                new BucketObjects(bucket),
                place,
                () -> bucket.call(
                        LOCK, s3 -> BucketHold.take(s3, bucket.name(), bucket.key(LOCK), place, forgottenAfter)));
    }

    @Override
    public Hold hold() throws IOException {
        return lock.take();
    }

    @Override
    public Optional<String> anyFile() throws IOException {
        return anyFileIn("");
    }

    private Optional<String> anyFileIn(String folder) throws IOException {
        for (String child : objects.children(folder)) {
            String name = folder + child;
            if (!IncidentalFiles.contains(child.replace("/", ""))
                    && !name.equals(LOCK)
                    && !name.equals(FolderObjects.SCRATCH)) {
                Optional<String> file = child.endsWith("/") ? anyFileIn(name) : Optional.of(name);
                if (file.isPresent()) {
                    return file;
                }
            }
        }
        return Optional.empty();
    }

    /** Each command asks this first, so it also reports a missing bucket and missing credentials. */
    @Override
    public boolean has(String name) throws IOException {
        try {
            open(name).close();
            return true;
        } catch (NoSuchFileException e) {
            return false;
        } catch (IOException e) {
            if (e.getCause() instanceof ConfigException mistake) {
                throw mistake;
            }
            throw e;
        }
    }

    @Override
    public List<String> list(String folder) throws IOException {
        return objects.children(folder).stream()
                .filter(name -> !name.endsWith("/"))
                .toList();
    }

    @Override
    public InputStream open(String name) throws IOException {
        return objects.open(name);
    }

    @Override
    public Path scratch(String folder) throws IOException {
        return objects.scratch(folder);
    }

    @Override
    public void put(Path written, String name) throws IOException {
        objects.move(written, name);
    }

    @Override
    public void close() throws IOException {
        objects.close();
    }

    @Override
    public String toString() {
        return place;
    }
}
