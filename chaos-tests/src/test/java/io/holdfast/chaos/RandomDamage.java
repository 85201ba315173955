package io.holdfast.chaos;

import io.holdfast.chaos.environment.Environment;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Random;

/** What can happen at any place of any file of a node that is down. */
enum RandomDamage {
    FLIPPED,
    ZEROED,
    SHORTENED,
    REMOVED,
    UNREADABLE;

    /** Returns the position of the damage. An empty file is removed. */
    int apply(Environment environment, int node, Path file, Random random) throws IOException {
        byte[] bytes = Files.readAllBytes(file);
        int used = bytes.length;
        while (used > 0 && bytes[used - 1] == 0) {
            used--;
        }
        int at = (int) (random.nextDouble() * used);
        switch (used == 0 ? REMOVED : this) {
            case FLIPPED -> {
                bytes[at] ^= (byte) (1 << random.nextInt(8));
                Files.write(file, bytes);
            }
            case ZEROED -> {
                int sector = at / 4096 * 4096;
                Arrays.fill(bytes, sector, Math.min(bytes.length, sector + 4096), (byte) 0);
                Files.write(file, bytes);
            }
            case SHORTENED -> Files.write(file, Arrays.copyOf(bytes, at));
            case REMOVED -> Files.delete(file);
            case UNREADABLE -> environment.failReads(node, file, at);
        }
        return at;
    }
}
