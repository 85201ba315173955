package io.holdfast.chaos.clients;

import java.io.IOException;
import java.util.function.Consumer;

/**
 * A client in one role. A producer takes lines {@code KEY VALUE}, and prints {@code stored VALUE} or {@code failed VALUE OUTCOME}. The other
 * roles print {@code KEY VALUE} for each record before they acknowledge it.
 */
interface Driver {
    enum Role {
        PRODUCE,
        READ,
        CONSUME,
        WORK
    }

    record Task(Role role, String addresses, String topic, String group, Consumer<String> output) {}

    void send(String key, long value) throws IOException;

    /** Fails if the client has given up. */
    void checkRuns();

    /** Closes the client, and fails unless it ends without an error. */
    void finish() throws Exception;
}
