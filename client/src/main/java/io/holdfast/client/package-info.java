/**
 * The Java client. {@link io.holdfast.client.HoldfastClient} makes producers, readers and consumers, and has the administration
 * of topics, groups and nodes. It knows which node leads which partition, and sends each request there.
 *
 * <table>
 * <caption>Where to begin</caption>
 * <tr><th>to</th><th>use</th></tr>
 * <tr><td>write records</td><td>{@link io.holdfast.client.Producer}</td></tr>
 * <tr><td>read a log from any position</td><td>{@link io.holdfast.client.Reader}</td></tr>
 * <tr><td>share partitions, in order</td><td>{@link io.holdfast.client.GroupConsumer}</td></tr>
 * <tr><td>share records, one worker for each</td><td>{@link io.holdfast.client.QueueWorker},
 *     {@link io.holdfast.client.QueueConsumer}, {@link io.holdfast.client.QueueLeases}</td></tr>
 * <tr><td>publish and subscribe, request and reply</td><td>{@link io.holdfast.client.Subjects}</td></tr>
 * <tr><td>write results and finish their inputs together</td><td>{@link io.holdfast.client.Transaction}</td></tr>
 * <tr><td>manage a cluster</td><td>the classes whose names end with {@code Admin}</td></tr>
 * </table>
 *
 * <p>Failures are {@link io.holdfast.client.HoldfastException}s. Classes are thread-safe unless their description says otherwise.
 *
 * <p>A client closes all that it created ({@code OpenParts}): consumers first and producers last, because handlers send records. It waits
 * for a limited time, since failing at once would give an unknown outcome to records that could be stored.
 *
 * <p>Whatever acknowledges an input first asks {@code SendLedger} whether the results of the input are stored.
 *
 * <p>A queue consumer that closes first ends its stream, and then releases its records over a second stream without credit. Otherwise the
 * node would lease them to it again. A node releases nothing when a connection breaks, because the client may still be processing.
 *
 * <p>If any attempt of a write had no answer, its outcome is UNKNOWN, whatever the last attempt returned.
 *
 * <p>If the client has never reached a node at its announced address, calls fail after 5 s, and the error names the setting.
 *
 * <p>{@code commitOffsets} refuses a consumer that commits by itself: it could commit the inputs of a transaction that fails. A commit
 * without an answer stays in doubt, and the next commit, begin or poll asks again.
 */
@NullMarked
package io.holdfast.client;

import org.jspecify.annotations.NullMarked;
