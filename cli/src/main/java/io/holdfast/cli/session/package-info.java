/** The commands for connections, and for the sessions and retained messages of MQTT. */
@NullMarked
package io.holdfast.cli.session;

import org.jspecify.annotations.NullMarked;
