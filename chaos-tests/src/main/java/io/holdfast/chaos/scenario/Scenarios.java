package io.holdfast.chaos.scenario;

import static io.holdfast.chaos.environment.Ability.BUCKET;
import static io.holdfast.chaos.environment.Ability.CLOCK;
import static io.holdfast.chaos.environment.Ability.FILES;
import static io.holdfast.chaos.environment.Ability.LINKS;
import static io.holdfast.chaos.environment.Ability.PACKETS;
import static io.holdfast.chaos.environment.Ability.POWER;
import static io.holdfast.chaos.environment.Ability.PROCESSES;
import static io.holdfast.chaos.environment.Ability.READS;
import static io.holdfast.chaos.environment.Ability.SMALL_DISK;
import static io.holdfast.chaos.environment.Ability.SYNCS;

import com.google.common.collect.ObjectArrays;
import io.holdfast.chaos.environment.Ability;
import io.holdfast.chaos.environment.Wire;
import io.holdfast.chaos.workload.AmqpWorkload;
import io.holdfast.chaos.workload.JmsWorkload;
import io.holdfast.chaos.workload.KafkaGroupWorkload;
import io.holdfast.chaos.workload.KafkaWorkload;
import io.holdfast.chaos.workload.KeyValueWorkload;
import io.holdfast.chaos.workload.LogShape;
import io.holdfast.chaos.workload.LogWorkload;
import io.holdfast.chaos.workload.MatrixWorkload;
import io.holdfast.chaos.workload.MqttWorkload;
import io.holdfast.chaos.workload.PreparedWorkload;
import io.holdfast.chaos.workload.PrintedWorkload;
import io.holdfast.chaos.workload.PubSubWorkload;
import io.holdfast.chaos.workload.PulsarWorkload;
import io.holdfast.chaos.workload.QueueShape;
import io.holdfast.chaos.workload.QueueWorkload;
import io.holdfast.chaos.workload.RocketMqWorkload;
import io.holdfast.chaos.workload.SchemaWorkload;
import io.holdfast.chaos.workload.Workload;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** All scenarios. To add one, add it here. Most of their scripts are in a class for the kind of fault, such as {@link PowerScripts}. */
public final class Scenarios {
    /** So long a flush takes on a disk that is not the fastest: what it should make durable can be lost for as long. */
    static final Duration FLUSH = Duration.ofMillis(30);
    /** Number of operations that each workload completes between two faults. */
    static final int PROGRESS = 10;

    private static final int SMALL_DISK_MEBIBYTES = 160;

    private static final Workload.Maker[] ALL_PROTOCOLS = {
        AmqpWorkload::new, MqttWorkload::new, PubSubWorkload::new, MatrixWorkload::new, KeyValueWorkload::new
    };

    /** For scenarios in which the cluster never goes back to an earlier state. */
    private static final Workload.Maker[] ALL_WITHOUT_ROLLBACK = ObjectArrays.concat(
            ALL_PROTOCOLS, new Workload.Maker[] {JmsWorkload::new, SchemaWorkload::new}, Workload.Maker.class);

    private static final List<Scenario> ALL = List.of(
            Scenario.of("health", "no faults: shows what fails without them", run -> {
                while (run.goesOn()) {
                    run.calm(1, 1);
                }
            }),
            Scenario.of(
                            "kill",
                            "kill -9 of a leader, the metadata leader, a minority, a majority, and all nodes",
                            ProcessScripts::kills,
                            PROCESSES)
                    .withProtocols(ALL_WITHOUT_ROLLBACK),
            Scenario.of(
                            "kill-holder",
                            "kill -9 of the node whose AMQP consumer holds a message; another consumer must get it at once",
                            ProcessScripts::killsHolders,
                            PROCESSES)
                    .with(AmqpWorkload::new),
            Scenario.of(
                            "secured",
                            "the same as kill, on a cluster that encrypts connections and checks users; certificates,"
                                    + " permissions and a password change",
                            ProcessScripts::killsAndRenewals,
                            PROCESSES)
                    .secured()
                    .withProtocols(
                            KafkaWorkload::withPassword, AmqpWorkload::new, MqttWorkload::new, PubSubWorkload::new),
            Scenario.of(
                    "kill-fast",
                    "series of kill -9: a random node every one to three seconds, also while it starts",
                    ProcessScripts::killsWhileStarting,
                    PROCESSES),
            Scenario.of(
                            "thousand-partitions",
                            "the same as kill, with a thousand busy partitions on the shared engine",
                            ProcessScripts::kills,
                            PROCESSES)
                    .configured(List.of("partitions.engine: shared"))
                    .with(LogWorkload.of(LogShape.THOUSAND)),
            Scenario.of(
                            "pause",
                            "leaders, a minority or a majority are suspended for longer than elections and leases last",
                            ProcessScripts::pauses,
                            PROCESSES)
                    .withProtocols(
                            AmqpWorkload::new,
                            MqttWorkload::new,
                            PubSubWorkload::new,
                            KeyValueWorkload::new,
                            JmsWorkload::new),
            Scenario.of(
                    "pause-then-kill",
                    "a suspended leader continues at the moment when its successor is killed",
                    ProcessScripts::pausesThenKills,
                    PROCESSES),
            Scenario.of("restart", "each node in turn stops in order and starts again", run -> {
                        while (run.goesOn()) {
                            for (int node : run.nodes()) {
                                run.stop(node);
                                run.start(node);
                                run.awaitProgress(PROGRESS);
                            }
                        }
                    })
                    .withProtocols(MqttWorkload::new, PubSubWorkload::new, JmsWorkload::new),
            Scenario.of(
                            "coordinators",
                            "Kafka's consumers have slow handlers; each node in turn is killed, stopped, suspended or cut off",
                            ProcessScripts::coordinators,
                            PROCESSES,
                            LINKS)
                    .with(KafkaGroupWorkload::classic, KafkaGroupWorkload::consumer),
            Scenario.of(
                            "partition",
                            "a node, a leader or the metadata leader is cut off from the others, but not from clients",
                            NetworkScripts::partitions,
                            LINKS)
                    .withProtocols(ALL_WITHOUT_ROLLBACK),
            Scenario.of(
                    "partition-one-way",
                    "a leader can send but not receive, or receive but not send",
                    NetworkScripts::oneWay,
                    LINKS),
            Scenario.of(
                    "partition-bridge",
                    "two nodes cannot reach each other, but both reach the third",
                    NetworkScripts::bridge,
                    LINKS),
            Scenario.of(
                    "cut-clients",
                    "clients lose the connection to a leader, in one or both directions",
                    NetworkScripts::clientCuts,
                    LINKS),
            Scenario.of(
                    "slow-wire",
                    "packets of a node take 250 ms longer each way, or overtake each other",
                    run -> NetworkScripts.badWires(
                            run,
                            Wire.slow(Duration.ofMillis(250)),
                            Wire.shaky(Duration.ofMillis(20), Duration.ofMillis(120))),
                    PACKETS),
            Scenario.of(
                    "lossy-wire",
                    "up to 30 % of a node's packets are lost, and as many arrive twice",
                    run -> NetworkScripts.badWires(run, Wire.lossy(10, 10), Wire.lossy(30, 30)),
                    PACKETS),
            Scenario.of(
                            "power",
                            "single nodes and all nodes lose power, and with it all data that was not flushed",
                            run -> PowerScripts.power(run, false),
                            POWER)
                    .withProtocols(ALL_WITHOUT_ROLLBACK),
            Scenario.of(
                            "partition-then-power",
                            "a leader or the metadata leader is cut off; then the same as power, with all nodes first",
                            PowerScripts::partitionThenPower,
                            POWER)
                    .withProtocols(ALL_WITHOUT_ROLLBACK)
                    .smoke(),
            Scenario.of(
                            "power-torn",
                            "the same as power, but a part of the data that was not flushed stays, and ends in the middle of a"
                                    + " write",
                            run -> PowerScripts.power(run, true),
                            POWER)
                    .with(LogWorkload.of(LogShape.LARGE_ENTRIES)),
            Scenario.of(
                            "power-long-entries",
                            "all nodes lose power repeatedly while they flush Raft entries of several pages",
                            PowerScripts::powerInLongEntries,
                            POWER,
                            SYNCS)
                    .with(LogWorkload.of(LogShape.LONG_ENTRIES), LogWorkload.of(LogShape.LARGE_ENTRIES)),
            Scenario.of(
                    "power-and-pause",
                    "of two nodes that acknowledged, one loses power and the other is suspended; then the third one"
                            + " continues",
                    PowerScripts::lastOnesStanding,
                    POWER),
            Scenario.of(
                    "bit-flips",
                    "bits flip in segments, indexes and Raft log of one node",
                    run -> DiskScripts.damage(run, Damage.FLIP_BITS),
                    FILES),
            Scenario.of(
                    "cut-files",
                    "files of one node become shorter",
                    run -> DiskScripts.damage(run, Damage.CUT_SHORT),
                    FILES),
            Scenario.of(
                    "garbage",
                    "files of one node get garbage at the end",
                    run -> DiskScripts.damage(run, Damage.ADD_GARBAGE),
                    FILES),
            Scenario.of(
                    "misdirected-writes",
                    "parts of one node's files are written over other parts",
                    run -> DiskScripts.damage(run, Damage.MISDIRECT),
                    FILES),
            Scenario.of(
                    "read-errors",
                    "a running node cannot read sectors of its segments and journals",
                    ReadErrorScripts::unreadableSectors,
                    READS),
            Scenario.of(
                    "damage-then-move",
                    "files of any kind are damaged on one node, and the intact nodes are replaced; the damage must not spread",
                    DamageScripts::damageThenMoves,
                    PROCESSES,
                    FILES),
            Scenario.of(
                    "wipe", "a node loses all its data, repeatedly; one node at a time", ReplicaScripts::wipes, FILES),
            Scenario.of(
                            "empty-in-grown",
                            "the first node of a cluster that has grown from one loses its disk, and starts with its old settings, alone or together with all others",
                            EmptyNodeScripts::inGrownCluster,
                            FILES)
                    .grown(),
            Scenario.of(
                    "empty-in-restart",
                    "all nodes are killed and start at once, one of them without its data",
                    EmptyNodeScripts::inRestartOfAll,
                    FILES),
            Scenario.of(
                            "trimmed",
                            "a node is down while old records are trimmed, and returns with a Raft log that still"
                                    + " names them",
                            ReplicaScripts::awayFromTrimming,
                            PROCESSES)
                    .configured(ReplicaScripts.LONG_LOGS)
                    .with(LogWorkload.of(LogShape.TRIMMED)),
            Scenario.of(
                            "tier",
                            "records move to a store that goes away; leaders are killed, suspended or wiped, or all nodes lose power",
                            TierScripts::leadersAndStore,
                            PROCESSES,
                            FILES,
                            POWER)
                    .configured(TierScripts.SMALL_OBJECTS)
                    .with(LogWorkload.of(LogShape.TIERED)),
            Scenario.of(
                            "tier-bucket",
                            "a bucket with TLS stalls, gives wrong answers or refuses the leader, and a disk is nearly full",
                            TierScripts::bucketAndDisk,
                            BUCKET,
                            SMALL_DISK)
                    .configured(TierScripts.SMALL_OBJECTS)
                    .withSmallDisks(SMALL_DISK_MEBIBYTES, "  disk-free-min: 16MiB")
                    .with(LogWorkload.of(LogShape.TIERED)),
            Scenario.of(
                            "new-replica",
                            "a node without data copies a large partition slowly, while clients write to it",
                            ReplicaScripts::copiesUnderLoad,
                            FILES)
                    .configured(ReplicaScripts.SLOW_COPIES)
                    .with(LogWorkload.of(LogShape.BULK)),
            Scenario.of(
                            "settlements",
                            "a queue group with many records changes its leader all the time",
                            ProcessScripts::queueLeaders,
                            PROCESSES,
                            SYNCS)
                    .with(QueueWorkload.of(QueueShape.FULL)),
            Scenario.of(
                            "printed",
                            "processes of holdfast consume are killed, or their output is closed",
                            ProcessScripts::leadersOfPrinted,
                            PROCESSES)
                    .with(
                            PrintedWorkload.of(PrintedWorkload.Kind.QUEUE),
                            PrintedWorkload.of(PrintedWorkload.Kind.STREAM)),
            Scenario.of(
                            "schemas",
                            "clients register schemas at all nodes; the registry's leader is cut off or killed, or all nodes are killed",
                            NetworkScripts::registryLeaders,
                            PROCESSES,
                            LINKS)
                    .with(SchemaWorkload::new),
            Scenario.of(
                            "prepared",
                            "producers of prepared records die; leaders are killed, cut off or suspended, or all nodes lose power",
                            run -> PowerScripts.leadersThenPower(run, "prepared"),
                            PROCESSES,
                            LINKS,
                            POWER)
                    .with(PreparedWorkload::ofJavaClient),
            Scenario.of(
                            "rocketmq",
                            "the same as prepared, also with RocketMQ's client: ordered consumers, retries and half messages",
                            run -> PowerScripts.leadersThenPower(run, "rocketmq-half", "rocketmq", "prepared"),
                            PROCESSES,
                            LINKS,
                            POWER,
                            Ability.ROCKETMQ_CLIENT)
                    .with(
                            PreparedWorkload::ofJavaClient,
                            PreparedWorkload::ofRocketMq,
                            // A method reference would load the client at once.
                            (environment, folder, began, seed) ->
                                    RocketMqWorkload.create(environment, folder, began, seed)),
            Scenario.of(
                            "pulsar",
                            "Pulsar's client sends with deduplication; leaders are killed, cut off or suspended, or all nodes lose power",
                            run -> PowerScripts.leadersThenPower(run, "pulsar"),
                            PROCESSES,
                            LINKS,
                            POWER,
                            Ability.PULSAR_CLIENT)
                    .with((environment, folder, began, seed) ->
                            PulsarWorkload.create(environment, folder, began, seed)),
            Scenario.of(
                    "members",
                    "nodes are added and removed, also the metadata leader; another node is killed meanwhile",
                    run -> ReplicaScripts.members(run, ProcessScripts::killAndStart),
                    PROCESSES),
            Scenario.of(
                    "members-cut",
                    "the same as members, but the other node is cut off instead of killed",
                    run -> ReplicaScripts.members(run, NetworkScripts::cutOff),
                    PROCESSES,
                    LINKS),
            Scenario.of(
                    "engine-change",
                    "the partitions move from one engine to the other and back, and moves turn round; meanwhile nodes are"
                            + " killed, suspended or lose power",
                    EngineScripts::changes,
                    PROCESSES),
            Scenario.of(
                    "clocks",
                    "the clock of one node jumps by up to an hour, forward and back",
                    Scenarios::clocks,
                    CLOCK),
            Scenario.of(
                    "slow-disk",
                    "flushes take a second longer: on one node, which must give up its leaderships, then on all, which"
                            + " must keep theirs",
                    SickDiskScripts::slowDisks,
                    SYNCS),
            Scenario.of(
                    "hung-disk",
                    "the flushes or all writes of a leader hang: writes must continue within 15 s, and the node must"
                            + " say so and return",
                    SickDiskScripts::hungDisks,
                    SYNCS),
            Scenario.of(
                    "slow-disk-of-four",
                    "the same as slow-disk, on four nodes of which one is dead",
                    SickDiskScripts.withFourthNode(SickDiskScripts::slowDisks),
                    PROCESSES,
                    SYNCS),
            Scenario.of(
                            "slow-disk-of-five",
                            "the same as slow-disk, on five nodes of which one is dead",
                            SickDiskScripts::slowDisks,
                            PROCESSES,
                            SYNCS)
                    .withNodes(5),
            Scenario.of(
                    "hung-disk-of-four",
                    "the same as hung-disk, on four nodes of which one is dead",
                    SickDiskScripts.withFourthNode(SickDiskScripts::hungDisks),
                    PROCESSES,
                    SYNCS),
            Scenario.of(
                            "hung-disk-of-five",
                            "the same as hung-disk, on five nodes of which one is dead",
                            SickDiskScripts::hungDisks,
                            PROCESSES,
                            SYNCS)
                    .withNodes(5),
            Scenario.of(
                    "failed-flush",
                    "a flush fails: the node must stop and not try again",
                    DiskScripts::failedFlushes,
                    SYNCS),
            Scenario.of(
                    "failed-flush-power",
                    "the same as failed-flush; the data that the node has after its restart must also survive a loss"
                            + " of power",
                    PowerScripts::failedFlushesThenPower,
                    PROCESSES,
                    SYNCS,
                    POWER),
            Scenario.of(
                            "full-disk",
                            "the disks of one or all nodes are nearly full, and one is completely full",
                            FullDiskScripts::ballast,
                            SMALL_DISK)
                    .withSmallDisks(SMALL_DISK_MEBIBYTES, "  disk-free-min: 16MiB")
                    .withProtocols(MatrixWorkload::new),
            Scenario.of(
                            "growing-topic",
                            "one topic fills five small disks; replicas move and never return, and a trim mends all",
                            FullDiskScripts::growingTopic,
                            SMALL_DISK)
                    .withNodes(5)
                    .withSmallDisks(SMALL_DISK_MEBIBYTES, "  disk-free-min: 32MiB"),
            Scenario.of(
                            "backup-restore",
                            "backups under load; then all disks are lost, and a new cluster gets the last backup",
                            ProcedureScripts::backUpAndRestore,
                            FILES)
                    .withRollback()
                    .withProtocols(ALL_PROTOCOLS),
            Scenario.of(
                            "replace-disks",
                            "each node in turn gets an empty disk as soon as the one before is ready",
                            ProcedureScripts::replaceDisks,
                            FILES)
                    .withProtocols(ALL_WITHOUT_ROLLBACK),
            Scenario.of(
                            "lost-majority",
                            "two nodes are lost; the survivor is killed during its recovery, and an old node returns",
                            run -> ProcedureScripts.loseMajority(run, false),
                            FILES)
                    .withRollback()
                    .withProtocols(ALL_PROTOCOLS),
            Scenario.of(
                            "lost-majority-lag",
                            "the same as lost-majority, but the survivor has missed the last writes",
                            run -> ProcedureScripts.loseMajority(run, true),
                            FILES)
                    .withRollback()
                    .withProtocols(ALL_PROTOCOLS),
            Scenario.of(
                            "life",
                            "a secured cluster with all protocols: kills, replaced disks, backups and a restore; resources must level off",
                            ProcedureScripts::life,
                            PROCESSES,
                            FILES,
                            Ability.USAGE)
                    .secured()
                    .withRollback()
                    .with(ObjectArrays.concat(ALL_PROTOCOLS, LogWorkload.of(LogShape.TRIMMED))),
            Scenario.of(
                            "mix",
                            "random kills, pauses, cuts, bad connections, losses of power and slow disks, several at a time",
                            Scenarios::mix,
                            PROCESSES,
                            LINKS,
                            PACKETS,
                            POWER)
                    .withProtocols(AmqpWorkload::new, MqttWorkload::new, PubSubWorkload::new));

    private Scenarios() {}

    public static List<Scenario> all() {
        return ALL;
    }

    public static Optional<Scenario> find(String name) {
        return ALL.stream().filter(scenario -> scenario.name().equals(name)).findFirst();
    }

    private static void clocks(Run run) throws Exception {
        for (int round = 0; run.goesOn(); round++) {
            int node = run.leader();
            if (round % 3 == 2) {
                for (int i = 0; i < 20; i++) {
                    run.moveClock(node, Duration.ofMillis(i % 2 == 0 ? 200 : -200));
                    run.calm(0.1, 0.2);
                }
            } else {
                run.moveClock(node, Duration.ofMinutes(round % 2 == 0 ? 60 : -60));
                run.calm(4, 8);
            }
            run.moveClock(node, Duration.ZERO);
            run.awaitProgress(PROGRESS);
        }
    }

    private static void mix(Run run) throws Exception {
        while (run.goesOn()) {
            int faults = run.random().nextInt(4);
            List<Integer> nodes = run.shuffled();
            for (int f = 0; f < faults; f++) {
                int node = nodes.get(f % nodes.size());
                switch (run.random().nextInt(6)) {
                    case 0 -> run.kill(node);
                    case 1 -> run.pause(node);
                    case 2 -> run.isolate(node);
                    case 3 -> run.cutPower(List.of(node), run.random().nextBoolean());
                    case 4 -> run.rewire(node, Wire.slow(Duration.ofMillis(50)));
                    default -> run.slowSyncs(node, Duration.ofMillis(300));
                }
                run.calm(0, 2);
            }
            run.calm(2, 6);
            if (run.random().nextInt(3) != 0) {
                run.mend();
                run.awaitProgress(PROGRESS);
                run.calm(0, 3);
            }
        }
    }
}
