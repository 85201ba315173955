package io.holdfast.chaos.workload;

/**
 * A queue, group or session that keeps messages for a {@link MatrixConsumer}. Each call has a connection of its own. A call that fails is
 * repeated at any node.
 */
interface MatrixDestination {
    void create(int node) throws Exception;

    /** Connects, receives for a while, and disconnects. */
    void receive(int node, Inbox inbox) throws Exception;

    /** Stops new messages, and keeps those that wait. */
    default void unbind(int node) throws Exception {}

    default void delete(int node) throws Exception {}

    interface Inbox {
        /** Whether to stay connected. The time counts from the first call. */
        boolean wantsMore();

        /** Call it before the message is settled. */
        void add(long value);
    }
}
