package programs;

/** Uses each feature of RocketMQ's client for Java. */
public final class Features {
    private Features() {}

    public static void main(String[] arguments) throws Exception {
        Cases cases = new Cases(arguments);
        cases.start("half messages", Producers::halfMessages);
        cases.start("another producer decides", Producers::anotherProducerDecides);
        cases.start("retry and dead letter", Consumers::retryAndDeadLetter);
        cases.start("ordered dead letter", Consumers::orderedDeadLetter);
        cases.start("ordered handover", Consumers::orderedHandover);
        cases.start("request and reply", Producers::requestAndReply);
        cases.start("members share queues", Consumers::membersShareQueues);
        cases.start("kinds of sends", Producers::kindsOfSends);
        cases.start("fields", Producers::fields);
        cases.start("large bodies", Producers::largeBodies);
        cases.start("batch", Producers::batch);
        cases.start("delays", Producers::delays);
        cases.start("broadcast", Consumers::broadcast);
        cases.start("tags", Consumers::tags);
        cases.start("sql", Consumers::sql);
        cases.start("bad sql", Consumers::badSql);
        cases.start("pull", Consumers::pull);
        cases.start("lite pull", Consumers::litePull);
        cases.finish();
    }
}
