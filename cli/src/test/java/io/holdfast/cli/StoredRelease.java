package io.holdfast.cli;

import io.holdfast.client.HoldfastClient;
import java.util.List;

/** From level 3 on: streams, selections and waiting records beside {@link StoredState}, in a checkpoint and in the log after it. */
record StoredRelease(StoredState state) {
    void writeFirst() throws Exception {
        writeTopics("checkpoint");
        new StoredRelay(client()).writeFirst();
    }

    void writeSecond() throws Exception {
        writeTopics("log");
        StoredRelay relay = new StoredRelay(client());
        relay.writeSecond();
        relay.replaceSubjects();
        state.write();
    }

    private void writeTopics(String place) {
        new StoredStreams(client()).write("stream-" + place);
        new StoredSelections(client()).write("selection-" + place);
    }

    /** Checks what a backup contains too. */
    void assertKept(FixtureAge age) throws Exception {
        for (String place : List.of("checkpoint", "log")) {
            new StoredStreams(client()).assertKept("stream-" + place);
            new StoredSelections(client()).assertKept("selection-" + place);
        }
        new StoredRelay(client()).assertAllArrive();
        state.assertRecordsAndGroups(age);
    }

    private HoldfastClient client() {
        return state.client();
    }
}
