/**
 * The transactional ids of a shard: their replicated state, and the leader that carries decisions to the participants.
 *
 * <p>A transaction has four steps, each with a Raft entry: the coordinator enlists a participant, the producer writes to it, the
 * coordinator decides, and each participant applies the end.
 *
 * <p>The system topic {@code __holdfast-transactions} has 8 shards, and the hash of a transactional id selects one.
 * {@code TransactionTable} has a row for each id, and {@code TransactionalIdState} has its rules. Flink takes a new id for each
 * checkpoint, so most idle ids are only on disk ({@code ArchivedIds}).
 *
 * <p>Requests are decided when they are applied, not when they are proposed. So a former leader can do no harm, and a new one needs no
 * recovery step. The entry that takes a transaction out of OPEN is the decision. {@code TransactionCoordinator} then sends the end to each
 * participant until it confirms. A further operation makes the id idle; it shares the entry of the id's next request.
 *
 * <p>A commit answers after the participants have applied the end, so that the caller can read its records. If a participant does not
 * answer within 3 s, the commit succeeds with {@code pending}, because the decision is final.
 *
 * <p>Each commit or abort raises the epoch. A late request of one transaction therefore cannot end or join the next. Kafka's clients have
 * 15 bits for the epoch, so after 32,766 the id gets a new producer id. An expiry keeps the epoch and refuses it until the producer aborts,
 * because kafkajs never takes a new one.
 *
 * <p>A row remembers the last decision and the last commit. That answers a repeated commit, and tells a fenced producer what became of its
 * transaction.
 */
@NullMarked
package io.holdfast.consensus.transaction.coordinator;

import org.jspecify.annotations.NullMarked;
