package io.holdfast.chaos;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;

/** Damages single files of a node that is down, always in the same way. */
enum FileDamage {
    REMOVED,
    EMPTIED,
    ZEROED,
    HALVED;

    void apply(Path file) throws IOException {
        byte[] bytes = Files.readAllBytes(file);
        switch (this) {
            case REMOVED -> Files.delete(file);
            case EMPTIED -> Files.write(file, new byte[0]);
            case ZEROED -> Files.write(file, new byte[bytes.length]);
            case HALVED -> Files.write(file, Arrays.copyOf(bytes, bytes.length / 2));
        }
    }
}
