package io.holdfast.consensus.offload;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.io.ByteSource;
import io.holdfast.storage.tier.ObjectStore;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.NoSuchFileException;
import java.util.List;
import java.util.Map;

/** A store in memory. A test can act before and after each call that changes it. */
class MemoryObjects implements ObjectStore {
    final Map<String, byte[]> objects;

    MemoryObjects(Map<String, byte[]> objects) {
        this.objects = objects;
    }

    /** Runs the effect of a put or of a deletion. */
    void change(Runnable effect) throws IOException {
        effect.run();
    }

    @Override
    public void put(String name, ByteSource content) throws IOException {
        byte[] bytes = content.read();
        change(() ->
                assertThat(objects.put(name, bytes)).as("a name is used once").isNull());
    }

    @Override
    public InputStream read(String name, long position, long bytes) throws IOException {
        byte[] object = objects.get(name);
        if (object == null) {
            throw new NoSuchFileException(name);
        }
        return new ByteArrayInputStream(object, (int) position, (int) bytes);
    }

    @Override
    public void delete(String name) throws IOException {
        change(() -> objects.remove(name));
    }

    @Override
    public List<String> list(String folder, int namesMax) {
        throw new AssertionError("a partition never lists the store");
    }

    @Override
    public List<String> children(String folder) {
        throw new AssertionError("a partition never lists the store");
    }

    @Override
    public void close() {}

    @Override
    public String toString() {
        return "memory:";
    }
}
