package io.holdfast.cli;

import io.holdfast.client.HoldfastClient;
import java.io.IOException;
import java.util.List;
import java.util.Map;

/** All that level 4 adds, in one node: once for a checkpoint, and once for the log after it. */
record StoredLevel4(HoldfastClient client, String host) {
    /** The environment that the writing node needs. */
    static final Map<String, String> PORTS = Map.of(
            "HOLDFAST_LISTEN_MQTT_PORT", String.valueOf(MqttWire.PORT),
            "HOLDFAST_LISTEN_PULSAR_PORT", String.valueOf(PulsarWire.PORT),
            "HOLDFAST_LISTEN_ROCKETMQ_PORT", String.valueOf(StoredLocks.PORT));

    private static final List<String> PLACES = List.of("checkpoint", "log");

    void writeFirst() throws IOException {
        new StoredDeniedSubscription(4, client, host).write();
        write("checkpoint");
    }

    void writeSecond() throws IOException {
        write("log");
        StoredLargeEntries.write(client);
    }

    private void write(String place) throws IOException {
        new StoredSchemas(client).write(place);
        new StoredNumbers(client, "numbers-" + place).write();
        new StoredCopiedNumbers(client, "copied-" + place).write();
        new StoredExclusions(client, "exclusions-" + place).write();
        new StoredPrepared(client, "prepared-" + place).write();
        new StoredRelayDrains(client, "drains-" + place).write();
        new StoredRelayTerms(client, "terms-" + place).write();
        new StoredCopies(client, host).write(place);
        new StoredUncommitted(client).write("uncommitted-" + place);
        new StoredUncommitted(client).writeRollup("rollup-" + place);
        new StoredLocks(host, "exclusions-" + place, 1).write();
    }

    /** Checks what only a data directory contains. Call it right after the start, because the locks expire. */
    void assertLocksDecisionsAndCopies() throws IOException {
        for (String place : PLACES) {
            new StoredLocks(host, "exclusions-" + place, 1).assertKept();
        }
        for (String place : PLACES) {
            new StoredPrepared(client, "prepared-" + place).assertDecisionsKept();
            new StoredNumbers(client, "numbers-" + place).assertLastNumberKept();
            new StoredCopies(client, host).assertKept(place, 3);
        }
    }

    /** Checks what a backup contains too. */
    void assertKept(FixtureAge age) throws IOException, InterruptedException {
        new StoredSchemas(client).assertKept("checkpoint", 1);
        new StoredSchemas(client).assertKept("log", 7);
        StoredLargeEntries.assertKept(client);
        for (String place : PLACES) {
            new StoredNumbers(client, "numbers-" + place).assertTopicKept();
            new StoredCopiedNumbers(client, "copied-" + place).assertKeptOnlyTheFirstNumber();
            new StoredExclusions(client, "exclusions-" + place).assertStored();
            new StoredPrepared(client, "prepared-" + place).assertCommitsOnce();
            new StoredRelayDrains(client, "drains-" + place).assertEachArrivesOnce();
            new StoredRelayTerms(client, "terms-" + place).assertOnlyItsSubjectsArrive(age);
            new StoredUncommitted(client).assertKept("uncommitted-" + place);
            new StoredUncommitted(client).assertKept("rollup-" + place);
        }
        for (String place : PLACES) {
            new StoredRelayDrains(client, "drains-" + place).assertNothingElseArrives();
        }
        new StoredDeniedSubscription(4, client, host).assertContinues();
    }
}
