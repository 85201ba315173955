import type { Long } from '@grpc/proto-loader';
/**
 * Identifies a batch, so that it is stored exactly once. Sequences count the
 * records of one producer and epoch in one partition, from 0.
 *
 * A partition remembers the epoch of each producer, its next sequence, and the offsets of
 * its last 64 batches. It refuses:
 * - a later sequence than the next with SEQUENCE_GAP, which names the expected one;
 * - an older epoch with PRODUCER_FENCED. A newer epoch must begin at sequence 0;
 * - an unknown producer with UNKNOWN_PRODUCER, unless its sequence is 0;
 * - the producer of another user with PERMISSION_DENIED.
 *
 * All replicas forget an idle producer at the same point of the log: see the settings
 * producers.*. While producers fill a node's memory for state, a partition keeps only
 * 100.
 */
export interface Sequence {
    'producerId'?: (number | string | Long);
    'epoch'?: (number);
    'firstSequence'?: (number | string | Long);
    /**
     * Name with which the producer was opened. A secured cluster checks that the user
     * may publish as this producer. Empty: the producer has no name.
     */
    'producerName'?: (string);
    /**
     * If the partition does not know the producer, it continues it at first_sequence,
     * instead of refusing the batch with UNKNOWN_PRODUCER. Earlier sequences are then
     * refused with SEQUENCE_GAP. Set it only if all earlier batches have their result.
     * A batch that the partition has stored and forgotten is stored again.
     * It also passes a SEQUENCE_GAP with the detail
     * may_resume, which a recovery of the partition has caused.
     */
    'mayResume'?: (boolean);
    /**
     * None, or one number per record, such as its position in a source. Numbers can have
     * gaps. The partition remembers the highest stored one, also in later epochs, and
     * OpenProducer returns it: skip the records up to it. A number must not be lower than
     * the one before it, or than -1.
     *
     * Open the producer with its partition first, and again after UNKNOWN_PRODUCER.
     */
    'numbers'?: (number | string | Long)[];
}
/**
 * Identifies a batch, so that it is stored exactly once. Sequences count the
 * records of one producer and epoch in one partition, from 0.
 *
 * A partition remembers the epoch of each producer, its next sequence, and the offsets of
 * its last 64 batches. It refuses:
 * - a later sequence than the next with SEQUENCE_GAP, which names the expected one;
 * - an older epoch with PRODUCER_FENCED. A newer epoch must begin at sequence 0;
 * - an unknown producer with UNKNOWN_PRODUCER, unless its sequence is 0;
 * - the producer of another user with PERMISSION_DENIED.
 *
 * All replicas forget an idle producer at the same point of the log: see the settings
 * producers.*. While producers fill a node's memory for state, a partition keeps only
 * 100.
 */
export interface Sequence__Output {
    'producerId': (number);
    'epoch': (number);
    'firstSequence': (number);
    /**
     * Name with which the producer was opened. A secured cluster checks that the user
     * may publish as this producer. Empty: the producer has no name.
     */
    'producerName': (string);
    /**
     * If the partition does not know the producer, it continues it at first_sequence,
     * instead of refusing the batch with UNKNOWN_PRODUCER. Earlier sequences are then
     * refused with SEQUENCE_GAP. Set it only if all earlier batches have their result.
     * A batch that the partition has stored and forgotten is stored again.
     * It also passes a SEQUENCE_GAP with the detail
     * may_resume, which a recovery of the partition has caused.
     */
    'mayResume': (boolean);
    /**
     * None, or one number per record, such as its position in a source. Numbers can have
     * gaps. The partition remembers the highest stored one, also in later epochs, and
     * OpenProducer returns it: skip the records up to it. A number must not be lower than
     * the one before it, or than -1.
     *
     * Open the producer with its partition first, and again after UNKNOWN_PRODUCER.
     */
    'numbers': (number)[];
}
