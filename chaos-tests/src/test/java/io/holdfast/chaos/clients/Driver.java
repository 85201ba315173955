package io.holdfast.chaos.clients;

import java.io.IOException;
import java.util.function.Consumer;

/** A client in one role. Receivers print {@code KEY VALUE} for each record before they acknowledge it. */
interface Driver {
    enum Role {
        /** Takes lines {@code KEY VALUE}, and prints {@code stored VALUE} or {@code failed VALUE OUTCOME}. */
        PRODUCE(false),
        READ(false),
        CONSUME(true),
        WORK(true),
        /** Subscribes to the name of the topic, from its first record. */
        SUBSCRIBE(false),
        /** A consumer that copies each record to the topic with the name of its group, in transactions. It prints nothing. */
        TRANSFER(true),
        /** The same with a worker. */
        SETTLE(true),
        /**
         * Prepares each line as a record, and then prints like a producer. Of four values, it commits the first, rolls back the second, and
         * leaves the others to its checker, which commits even values.
         */
        PREPARE(true),
        /** Sends each line as a request to a subject, until it has the reply, which it prints like a producer. It also answers with an echo. */
        REQUEST(false);

        final boolean hasGroup;

        Role(boolean hasGroup) {
            this.hasGroup = hasGroup;
        }
    }

    /** Starts a client whose role and group are known. */
    interface Launcher {
        Driver start(String topic, Consumer<String> output) throws IOException;
    }

    record Task(Role role, String addresses, String topic, String group, Consumer<String> output) {}

    void send(String key, long value) throws IOException;

    /** Fails if the client has given up. */
    void checkRuns();

    /** Closes the client, and fails unless it ends without an error. */
    void finish() throws Exception;
}
