package io.holdfast.consensus.topology;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.build.Seeds;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class TrackedMapTest {
    private final AtomicLong comparisons = new AtomicLong();

    /** Counts how often it is compared. */
    private final class Key implements Comparable<Key> {
        final int number;

        Key(int number) {
            this.number = number;
        }

        @Override
        public int compareTo(Key other) {
            comparisons.incrementAndGet();
            return Integer.compare(number, other.number);
        }
    }

    @Test
    void shouldFindTheDifferencesBetweenAnyTwoVersions() {
        long seed = Seeds.first();
        Random random = new Random(seed);
        List<TrackedMap<Integer, String>> versions = new ArrayList<>(List.of(TrackedMap.empty()));
        for (int i = 0; i < 2_000; i++) {
            // Now and then from an earlier version, so that not all versions are in one line.
            int base = random.nextInt(100) == 0 ? random.nextInt(versions.size()) : versions.size() - 1;
            int key = random.nextInt(100);
            TrackedMap<Integer, String> newer = random.nextBoolean()
                    ? versions.get(base).with(key, key + "/" + i)
                    : versions.get(base).without(key);
            TrackedMap<Integer, String> older = versions.get(Math.max(0, versions.size() - 1 - random.nextInt(90)));
            versions.add(newer);

            Set<String> followed = new TreeSet<>(older.values());
            newer.diff(older, (before, after) -> {
                assertThat(before).as("seed %d", seed).isNotEqualTo(after);
                assertThat(before == null || followed.remove(before))
                        .as("seed %d", seed)
                        .isTrue();
                assertThat(after == null || followed.add(after))
                        .as("seed %d", seed)
                        .isTrue();
            });

            assertThat(followed).as("seed %d", seed).isEqualTo(new TreeSet<>(newer.values()));
        }
    }

    @Test
    void shouldFollowChangesWithoutVisitingAllEntries() {
        int entries = 10_000;
        TrackedMap<Key, String> map = TrackedMap.empty();
        List<String> found = new ArrayList<>();

        for (int i = 0; i < 2 * entries; i++) {
            TrackedMap<Key, String> next = i < entries ? map.with(new Key(i), "") : map.without(new Key(i - entries));
            next.diff(map, (before, after) -> found.add(""));
            map = next;
        }

        assertThat(found).hasSize(2 * entries);
        assertThat(comparisons.get() / (2 * entries))
                .as("comparisons for a change")
                .isLessThan(200);
    }
}
