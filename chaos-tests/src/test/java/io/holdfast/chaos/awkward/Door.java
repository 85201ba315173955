package io.holdfast.chaos.awkward;

import java.util.List;
import java.util.Map;

/** One protocol's way to the records of a topic with one partition. A new gateway joins the test with one of these. */
interface Door extends AutoCloseable {
    /** One way to read. */
    @FunctionalInterface
    interface Reading {
        List<Content> first(int count, String topic) throws Exception;
    }

    /** Whether the protocol can write this event time. Every protocol can read it. */
    default boolean takesTime(long timestampMs) {
        return true;
    }

    void write(String topic, List<Content> records) throws Exception;

    /** By name. */
    Map<String, Reading> readings();

    @Override
    void close();
}
