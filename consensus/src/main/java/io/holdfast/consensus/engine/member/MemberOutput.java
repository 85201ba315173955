package io.holdfast.consensus.engine.member;

/** What a member wants done. It calls these methods while it processes an input. They must not call the member back. */
public interface MemberOutput {
    /** Sends a message. It may be lost. */
    void send(String to, Message message);

    /** Sends a message once everything that the log has received so far is on disk. The member may send one to itself. */
    void sendFlushed(String to, Message message);

    /** Lets news of a commit leave for that member at once. Otherwise it may wait for the next message. */
    default void expedite(String to) {}

    /** Whether the connection to that member takes entries now. If not, the member tries again with a later {@link Member#replicate}. */
    boolean accepts(String to);

    /** Time at which the node of that member was last heard from, about whatever group; very early if never. */
    long heardMs(String member);

    /** The entries up to this index will never change. */
    void committed(long index);

    /** Copies a checkpoint of at least this index from the leader, if no copy is in progress. {@link Member#installed} ends it. */
    void copyCheckpoint(String leader, long minIndex);

    /** Answers {@link Member#read}. A replica that has applied this index has everything that was committed when the read was asked for. */
    void readable(long ticket, long index);
}
