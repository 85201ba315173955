/** The binary protocol and the admin API of Pulsar. A subscription is a queue group. */
@NullMarked
package io.holdfast.protocols.pulsar;

import org.jspecify.annotations.NullMarked;
