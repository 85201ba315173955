package io.holdfast.suites;

/** A test looks at an object of Kafka's servers, so it cannot judge Holdfast. */
final class InsideOfKafka extends UnsupportedOperationException {
    private static final long serialVersionUID = 1;

    InsideOfKafka(String what) {
        super("the test looks inside of Kafka's servers: " + what);
    }
}
