package programs;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CopyOnWriteArrayList;

/** What a consumer has received. Any thread may add to it. */
public final class Inbox<T> {
    private static final Duration PATIENCE = Duration.ofSeconds(120);
    private static final Duration TIME_FOR_SURPLUS = Duration.ofSeconds(3);

    private final List<T> items = new CopyOnWriteArrayList<>();

    public void add(T item) {
        items.add(item);
    }

    /** Waits for that many items, and a little longer. Returns all that have arrived, in their order. */
    public List<T> take(int count) throws Exception {
        await(() -> items.size() >= count);
        Thread.sleep(TIME_FOR_SURPLUS.toMillis());
        return List.copyOf(items);
    }

    public List<T> sorted(int count) throws Exception {
        return take(count).stream().sorted().toList();
    }

    /** Returns whether the condition has become true in time. */
    static boolean await(Callable<Boolean> condition) throws Exception {
        long start = System.nanoTime();
        while (!condition.call()) {
            if (System.nanoTime() - start > PATIENCE.toNanos()) {
                return false;
            }
            Thread.sleep(200);
        }
        return true;
    }
}
