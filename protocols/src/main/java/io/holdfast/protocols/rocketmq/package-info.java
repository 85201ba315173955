/** The remoting protocol of RocketMQ. Each node is name server and broker; a queue is a partition. */
@NullMarked
package io.holdfast.protocols.rocketmq;

import org.jspecify.annotations.NullMarked;
