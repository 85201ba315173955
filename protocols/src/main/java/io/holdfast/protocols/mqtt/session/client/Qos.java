package io.holdfast.protocols.mqtt.session.client;

/** MQTT's quality of service: how often a message arrives if connections or nodes fail. */
public enum Qos {
    AT_MOST_ONCE(0),
    AT_LEAST_ONCE(1),
    EXACTLY_ONCE(2);

    private final int level;

    Qos(int level) {
        this.level = level;
    }

    /** @throws IllegalArgumentException unless the level is 0, 1 or 2 */
    public static Qos of(int level) {
        return switch (level) {
            case 0 -> AT_MOST_ONCE;
            case 1 -> AT_LEAST_ONCE;
            case 2 -> EXACTLY_ONCE;
            default -> throw new IllegalArgumentException("the QoS must be 0, 1 or 2, not " + level);
        };
    }

    public int level() {
        return level;
    }

    /** The weaker of the two. */
    public Qos atMost(Qos other) {
        return level <= other.level ? this : other;
    }
}
