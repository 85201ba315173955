package io.holdfast.chaos.awkward;

import java.util.Set;

/** One protocol's way to topic settings and consumer groups. Topics have one partition. */
interface AdminDoor extends AutoCloseable {
    /** The position of a group in a topic. */
    record Committed(long offset, String metadata) {}

    void createTopic(String topic, Settings settings) throws Exception;

    Settings settings(String topic) throws Exception;

    /** Creates the group, which must not exist. */
    void commit(String group, String topic, Committed committed) throws Exception;

    /** The group has an offset in no other topic. */
    Committed committed(String group, String topic) throws Exception;

    Set<String> groups() throws Exception;

    void deleteGroup(String group) throws Exception;

    @Override
    void close();
}
