package io.holdfast.client;

import java.time.Instant;

/** How many prepared records of a topic wait for a decision, and since when. */
public record PreparedBacklog(String topic, long records, Instant oldestPrepareTime) {}
