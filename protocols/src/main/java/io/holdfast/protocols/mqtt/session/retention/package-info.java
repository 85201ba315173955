/** Keeps the records that sessions wait for beyond the retention of their topics. */
@NullMarked
package io.holdfast.protocols.mqtt.session.retention;

import org.jspecify.annotations.NullMarked;
