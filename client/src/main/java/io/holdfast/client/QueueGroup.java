package io.holdfast.client;

import java.time.Instant;

/**
 * A queue group. Its members share the records of a topic, and each record goes to one member.
 *
 * @param id distinguishes the group from earlier and later ones with the same name
 * @param config with the cluster's defaults filled in
 * @param version rises with each change of the settings
 * @param displayName of its declared queue or Pub/Sub subscription, with the virtual host or project in parentheses; empty if it is neither
 */
public record QueueGroup(
        String topic,
        String name,
        long id,
        QueueGroupConfig config,
        Instant created,
        long version,
        String displayName) {}
