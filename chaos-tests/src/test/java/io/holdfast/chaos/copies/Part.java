package io.holdfast.chaos.copies;

import java.util.List;
import java.util.Set;

/**
 * What {@link CopiesIT} knows about some stored components: how clients change them, and what clients see of them. An instance serves one
 * history.
 */
interface Part {
    /** The simple names of its tables in {@code PartitionComponents} and its sections in {@code MetadataSections}. */
    Set<String> components();

    /** Its share of the steps of a history. */
    int weight();

    /** Makes one random change at the source. The source may refuse it. */
    void change(Step step) throws Exception;

    /** Ends the work that clients have begun. */
    default void finish() {}

    /** Does to a mirror what the manual leaves to its operator. */
    default void tidy(Site source, Site mirror) {}

    /** Adds what clients see, and changes nothing. */
    default void see(Site site, View view) throws Exception {}

    /** Checks what clients find out only by changing the copy. */
    default void use(Site copy) throws Exception {}

    /** A part is used after those before it, so the clock moves last. */
    static List<Part> all() {
        return List.of(
                new TopicPart(),
                new StreamPart(),
                new EventTimePart(),
                new TransactionPart(),
                new ConsumerGroupPart(),
                new DeclarationPart(),
                new QueueGroupPart(),
                new SnapshotPart(),
                new RelayPart(),
                new RetainedPart(),
                new SessionPart(),
                new MessageIdPart(),
                new SchemaPart(),
                new PulsarPart(),
                new TierPart(),
                new ClockPart(),
                new SchedulePart(),
                new PreparedPart(),
                new RocketMqPart());
    }
}
