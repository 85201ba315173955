package io.holdfast.client;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * A connection to a cluster. Create one per process and share it: its producers and readers share its connections and
 * routes. Closing it closes them, too. If the JVM ends before that, unsent records have 5 s, and a warning reports the rest. Thread-safe.
 *
 * <p>A client acknowledges no input before its results are stored. An accept, a commit of offsets, a reply and the answer of a checker wait
 * for the earlier sends of all its producers and publishers. They do not take place if a send has failed that the program made while it had
 * the input, unless the program has {@linkplain Producer seen} the failure. A failed send on the thread of a handler affects only the input
 * of that handler. Sends through another client do not count.
 *
 * <pre>{@code
 * try (HoldfastClient client = HoldfastClient.connect("127.0.0.1:7400")) {
 *     client.topics().create("orders", 8, 3);
 *     try (Producer producer = client.newProducer()) {
 *         producer.send(ProducerRecord.of("orders", key, value)).join();
 *     }
 *     try (Reader reader = client.newReader(ReaderSettings.of("orders"))) {
 *         for (ReceivedRecord record : reader) { ... }
 *     }
 * }
 * }</pre>
 */
public final class HoldfastClient implements AutoCloseable {
    private static final Duration CLOSE_PATIENCE = Duration.ofSeconds(10);
    private static final long RELOAD_SECONDS = 10;

    private final Connections connections;
    private final ScheduledExecutorService timer;
    private final Callbacks callbacks;
    private final SendLedger ledger = new SendLedger();

    private final RoutingCache routes;
    private final UnaryCalls calls;
    private final TopicCheck check;
    private final Subjects subjects;
    private final Closing closing;
    private final OpenParts consumers = new OpenParts();
    /** Closed last, because handlers of consumers may send records. */
    private final OpenParts producers = new OpenParts();

    private final OpenSenders senders;

    private HoldfastClient(ClientSettings settings, boolean acceptsAnyReplica) {
        connections = new Connections(settings, acceptsAnyReplica);
        timer = new ClientTimer();
        callbacks = new Callbacks(timer);
        closing = new Closing(callbacks::isUserCode);
        routes = new RoutingCache(connections, timer);
        calls = new UnaryCalls(connections, settings.requestTimeout());
        check = new TopicCheck(connections);
        subjects = new Subjects(calls, routes, timer, callbacks, ledger, consumers);
        producers.add(() -> false, left -> subjects.close(Timeouts.min(left, CLOSE_PATIENCE)));
        senders = new OpenSenders();
        senders.add(subjects, subjects::flush);
        if (connections.areEncrypted()) {
            timer.scheduleWithFixedDelay(
                    connections::reloadCertificates, RELOAD_SECONDS, RELOAD_SECONDS, TimeUnit.SECONDS);
        }
    }

    /**
     * Connects with the default settings.
     *
     * @param addresses host:port of one or more nodes, separated by commas. The client finds the others through them
     */
    public static HoldfastClient connect(String addresses) {
        return connect(ClientSettings.builder(addresses).build());
    }

    /** Returns at once and connects in the background. Calls wait for the connections that they need. */
    public static HoldfastClient connect(ClientSettings settings) {
        return new HoldfastClient(settings, false);
    }

    /**
     * Connects to get the data out of a cluster that has lost its majority. Lists, descriptions, offsets and {@link #backups() backups} come
     * from any replica, and can be behind. A partition without a replica that answers looks empty. Give readers {@link ReadMode#any}.
     */
    public static HoldfastClient connectToAnyReplica(ClientSettings settings) {
        return new HoldfastClient(settings, true);
    }

    /** Creates, describes, changes and deletes topics. */
    public TopicAdmin topics() {
        return new TopicAdmin(calls);
    }

    /** Describes the nodes, and takes them out of service or back. */
    public ClusterAdmin cluster() {
        return new ClusterAdmin(calls);
    }

    /** Chooses the store to which topics move their older records. */
    public TierAdmin tier() {
        return new TierAdmin(calls);
    }

    /** Creates and deletes users, and grants permissions. */
    public SecurityAdmin security() {
        return new SecurityAdmin(calls);
    }

    /** Creates, describes, changes and deletes queue groups. */
    public QueueGroupAdmin queueGroups() {
        return new QueueGroupAdmin(calls);
    }

    /** Keeps the state of queue groups in snapshots, and returns groups to them. */
    public SnapshotAdmin snapshots() {
        return new SnapshotAdmin(calls);
    }

    /** Registers, reads and deletes the schemas of records. */
    public SchemaAdmin schemas() {
        return new SchemaAdmin(calls);
    }

    /** Creates, describes and deletes consumer groups. */
    public ConsumerGroupAdmin consumerGroups() {
        return new ConsumerGroupAdmin(calls);
    }

    /** Manages the exchanges, declared queues and bindings of AMQP and STOMP, and publishes to exchanges. */
    public ExchangeAdmin exchanges() {
        return new ExchangeAdmin(calls);
    }

    /** Lists, describes and deletes the sessions of MQTT clients. */
    public SessionAdmin sessions() {
        return new SessionAdmin(calls);
    }

    /** The connections of all clients of the cluster. */
    public ConnectionAdmin connections() {
        return new ConnectionAdmin(calls);
    }

    /** Lists and deletes the retained messages of MQTT. */
    public RetainedAdmin retained() {
        return new RetainedAdmin(calls);
    }

    /** Reads, appends and deletes single records of streams. */
    public Streams streams() {
        return new Streams(calls);
    }

    /** Lists and cancels scheduled records. Lists, commits and rolls back prepared records. */
    public ScheduleAdmin schedules() {
        return new ScheduleAdmin(calls);
    }

    /** Lists, describes and aborts transactions. */
    public TransactionAdmin transactions() {
        return new TransactionAdmin(calls);
    }

    /** Copies stored records out of a cluster, and restores them. */
    public BackupAdmin backups() {
        return new BackupAdmin(calls);
    }

    /** The steps of a mirror. */
    public MirrorAdmin mirrors() {
        return new MirrorAdmin(calls);
    }

    /** Publishes and subscribes to subjects, and makes and answers requests. */
    public Subjects subjects() {
        return subjects;
    }

    public Producer newProducer() {
        return newProducer(ProducerSettings.DEFAULT);
    }

    public Producer newProducer(ProducerSettings settings) {
        return producer(settings, null);
    }

    /**
     * Opens a producer that numbers its records. An earlier producer with this name can no longer write to the partition.
     *
     * @throws HoldfastException INVALID_REQUEST unless the topic has {@code deduplicate}
     */
    public NumberedProducer newNumberedProducer(String name, TopicPartition partition) {
        return new NumberedProducer(calls, name, partition);
    }

    /** The same as {@link #newTransactionalProducer(TransactionSettings, ProducerSettings)} with the default settings. */
    public Producer newTransactionalProducer(String transactionalId) {
        return newTransactionalProducer(TransactionSettings.of(transactionalId), ProducerSettings.DEFAULT);
    }

    /**
     * Creates a producer that sends in transactions. It takes the transactional id over before this method returns: an earlier producer
     * with the id is fenced, and its open transaction is aborted.
     *
     * @param settings must be idempotent, and have no name
     * @throws HoldfastException if the id cannot be opened
     */
    public Producer newTransactionalProducer(TransactionSettings transactions, ProducerSettings settings) {
        if (!settings.idempotent() || settings.name() != null) {
            throw new IllegalArgumentException("a transactional producer must be idempotent, and have no name");
        }
        Producer producer = producer(settings, transactions);
        try {
            producer.transactions().open();
        } catch (HoldfastException e) {
            producer.close();
            throw e;
        }
        return producer;
    }

    private Producer producer(ProducerSettings settings, @Nullable TransactionSettings transactions) {
        Producer producer =
                new Producer(settings, transactions, connections, routes, timer, callbacks, ledger, calls, check);
        Duration patience = Timeouts.min(settings.deliveryTimeout(), CLOSE_PATIENCE);
        producers.add(producer::isClosed, left -> producer.closeQuietly(Timeouts.min(left, patience)));
        senders.add(producer, producer::flush);
        producer.whenClosed(() -> senders.remove(producer));
        return producer;
    }

    /**
     * Creates a checker, which decides the records that producers of the group have {@linkplain Producer#prepare prepared} and left
     * undecided. Run one in each process of the group. It gets the records of all topics to which this client may publish.
     *
     * @throws HoldfastException if no node accepts the checker
     */
    public PreparedChecker newPreparedChecker(String group, PreparedChecker.Handler handler) {
        PreparedChecker checker = new PreparedChecker(group, handler, calls, callbacks, ledger);
        checker.start();
        consumers.add(checker::isClosed, left -> checker.close(Timeouts.min(left, PreparedChecker.CLOSE_PATIENCE)));
        return checker;
    }

    public Reader newReader(ReaderSettings settings) {
        Reader reader = new Reader(settings, connections, routes, timer, topics(), check);
        consumers.add(reader::isClosed, left -> reader.close());
        return reader;
    }

    /** Leases and settles records with single calls, without a consumer. */
    public QueueLeases queueLeases(String topic, String group, String member) {
        return new QueueLeases(calls, routes, ledger, topic, group, member);
    }

    /** The dead letters of a queue group. */
    public DeadLetters deadLetters(String topic, String group) {
        return new DeadLetters(calls, this::newReader, topic, group);
    }

    /** Creates a member of a queue group. The caller settles the records. */
    public QueueConsumer newQueueConsumer(QueueSettings settings) {
        QueueConsumer consumer =
                new QueueConsumer(settings, null, false, connections, routes, timer, callbacks, ledger);
        consumers.add(consumer::isClosed, left -> consumer.close(Timeouts.min(left, QueueConsumer.CLOSE_PATIENCE)));
        return consumer;
    }

    /**
     * Creates a member of a queue group that runs a handler for each record, on this many threads. Wait for it with {@link QueueWorker#join}.
     *
     * @throws HoldfastException if a node says that the topic does not exist, or that the client may not see it
     */
    public QueueWorker newQueueWorker(QueueSettings settings, int threads, QueueWorker.Handler handler) {
        checkExists(settings.topic());
        return worker(settings, threads, QueueWorker.accepting(handler));
    }

    /**
     * Creates a worker that stores the results of each record exactly once. One transaction has the records that the handler sends, and
     * accepts the record. Each thread has a producer whose transactional id is that of the settings, followed by {@code -0}, {@code -1} and
     * so on. A later worker with the same id stops this one: see {@link QueueWorker#failure}.
     *
     * @throws HoldfastException if the topic does not exist, or the ids cannot be opened
     */
    public QueueWorker newTransactionalWorker(
            QueueSettings settings,
            TransactionSettings transactions,
            int threads,
            QueueWorker.TransactionalHandler handler) {
        checkExists(settings.topic());
        List<Producer> own = new ArrayList<>();
        try {
            for (int i = 0; i < threads; i++) {
                own.add(newTransactionalProducer(
                        new TransactionSettings(transactions.id() + "-" + i, transactions.timeout()),
                        ProducerSettings.DEFAULT));
            }
        } catch (HoldfastException e) {
            own.forEach(Producer::close);
            throw e;
        }
        return worker(settings, threads, new TransactionalProcessing(own, handler));
    }

    private void checkExists(String topic) {
        check.notFound(topic).join().ifPresent(missing -> {
            throw missing;
        });
    }

    private QueueWorker worker(QueueSettings settings, int threads, QueueWorker.Processing processing) {
        if (threads < 1) {
            throw new IllegalArgumentException("give the worker at least 1 thread, not " + threads);
        }
        PrefetchWindow window = new PrefetchWindow(threads);
        QueueConsumer consumer = new QueueConsumer(
                settings,
                settings.adaptsPrefetch() ? window : null,
                processing.takesRuns(),
                connections,
                routes,
                timer,
                callbacks,
                ledger);
        QueueWorker worker = new QueueWorker(consumer, threads, window, processing, timer, callbacks);
        consumers.add(worker::isClosed, left -> worker.close(Timeouts.min(left, QueueWorker.CLOSE_PATIENCE)));
        return worker;
    }

    /** Creates a member of a consumer group. */
    public GroupConsumer newGroupConsumer(GroupConsumerSettings settings) {
        return newGroupConsumer(settings, new RebalanceListener() {});
    }

    /** Creates a member of a consumer group with a listener for changes of its partitions. */
    public GroupConsumer newGroupConsumer(GroupConsumerSettings settings, RebalanceListener listener) {
        GroupConsumer consumer = new GroupConsumer(settings, listener, connections, routes, timer, ledger, calls);
        consumers.add(consumer::isClosed, consumer::leave);
        return consumer;
    }

    /**
     * Closes all producers, readers, consumers and subscriptions of this client, and then its connections. Records and messages have 10 s
     * to be sent; flush them first if they may need longer. Handlers have 30 s to return. If a callback or a handler calls this
     * method, it waits only for the records and messages that were sent before, and another thread closes the rest.
     *
     * @throws HoldfastException for failed sends that the program has not seen, as {@link Producer#flush()} does. The client is closed all
     *     the same
     */
    @Override
    public void close() {
        close(Timeouts.FOR_EVER);
    }

    /** The same as {@link #close()}, but handlers and records together have at most this time. */
    public void close(Duration timeout) {
        long deadline = Timeouts.deadline(timeout);
        closing.close(() -> {
            consumers.close(Timeouts.left(deadline));
            producers.close(Timeouts.left(deadline));
            senders.close();
            routes.close();
            connections.close();
            callbacks.execute(timer::shutdownNow); // callbacks that wait for later ones need the timer
            callbacks.close();
        });
        // Unless another thread closes the client, only a call that the end of the connections has cancelled can be
        // left.
        Duration patience =
                callbacks.isUserCode() ? Timeouts.min(Timeouts.left(deadline), CLOSE_PATIENCE) : CLOSE_PATIENCE;
        Closing.despiteInterrupt(() -> ledger.flush(patience));
        ledger.failures().report(anySender -> true);
    }
}
