package io.holdfast.chaos.workload;

/** Chooses the key for each operation on registers, so that the history of a key stays short enough for its checker. Thread-safe. */
final class RegisterKeys {
    private static final int OPERATIONS_PER_KEY = 60;

    /** Each write with an unknown result doubles the number of states that the checker must consider. */
    private static final int UNKNOWN_PER_KEY_MAX = 8;

    private long operations;
    private long unknownKey = -1;
    private int unknownWrites;

    synchronized long next() {
        return operations++ / OPERATIONS_PER_KEY;
    }

    synchronized long current() {
        return operations / OPERATIONS_PER_KEY;
    }

    /** Records a write with an unknown result. After some of them, clients continue with the next key. */
    synchronized void unknown(long key) {
        unknownWrites = key == unknownKey ? unknownWrites + 1 : 1;
        unknownKey = key;
        if (unknownWrites >= UNKNOWN_PER_KEY_MAX) {
            operations = Math.max(operations, (key + 1) * OPERATIONS_PER_KEY);
        }
    }
}
