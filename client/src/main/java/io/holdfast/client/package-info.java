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
 */
@NullMarked
package io.holdfast.client;

import org.jspecify.annotations.NullMarked;
