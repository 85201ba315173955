/**
 * Apache Kafka's protocol, for clients that speak nothing else. Requests become calls of the API; messages are read and written with the
 * classes of {@code kafka-clients}. Batches of records have the same format in both protocols and pass through unchanged.
 *
 * <p>Batches have the same format in both protocols, so they are not converted.
 *
 * <p>Members of classic groups are only in the memory of the shard's leader. They join again within seconds after a failover, as after any
 * rebalance. Members with KIP-848 are members of the consumer group, and a share group is a queue group in each topic.
 *
 * <p>The batches of a produce request stay in the buffer of the request until they are copied into their Raft entry. {@code BatchWriter}
 * checks the permission once for each topic of a request, and remembers nothing between requests.
 *
 * <p>A request with small uncompressed batches runs on the event loop of its connection, and wakes the engine once.
 * Other requests run on the pool, and later ones wait behind them ({@code SerialExecutor}). Without a journal, the proposing thread may
 * write to the disk. If members of a queue group wait for the records, that thread decides their leases. So these requests use the pool too.
 *
 * <p>A fetch reads from the segment into a buffer outside the heap, checks and stamps the batches there, and the socket sends from it
 * ({@code ResponseMemory}). {@code sendfile} would save a copy, but could neither check the batches nor stamp their offsets. gRPC takes
 * only arrays, so its streams reuse buffers in the heap ({@code SliceMemory}).
 *
 * <p>A topic keeps its leader epoch ({@code LeaderEpochs}), so clients would ignore a new leader that an error names. Errors therefore name
 * none, and clients take the leader from their metadata.
 */
@NullMarked
package io.holdfast.node.gateway.kafka;

import org.jspecify.annotations.NullMarked;
