package io.holdfast.cli.doctor;

import static io.holdfast.cli.doctor.Findings.names;

import io.holdfast.cli.backup.Deletions;
import io.holdfast.cli.security.Visibility;
import io.holdfast.client.ClusterDescription;
import io.holdfast.client.ConsumerGroup;
import io.holdfast.client.ConsumerGroupDescription;
import io.holdfast.client.ErrorReason;
import io.holdfast.client.GroupBacklogs;
import io.holdfast.client.HealthDescription;
import io.holdfast.client.HoldfastClient;
import io.holdfast.client.HoldfastException;
import io.holdfast.client.MirrorStatus;
import io.holdfast.client.NodeDescription;
import io.holdfast.client.NodeState;
import io.holdfast.client.PartitionDescription;
import io.holdfast.client.QueueGroup;
import io.holdfast.client.QueueGroupDescription;
import io.holdfast.client.ReplicaDescription;
import io.holdfast.client.ReplicaRole;
import io.holdfast.client.Replication;
import io.holdfast.client.Topic;
import io.holdfast.client.TopicPartition;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/** Examines a cluster through its API. */
final class ClusterExamination {
    private static final long CLOCK_MS_MAX = 1_000;
    private static final double DISK_USED_MAX = 0.85;

    private final HoldfastClient client;
    private final Findings findings;
    /** The cluster as each node that answers describes it, by node id. */
    private final Map<Integer, ClusterDescription> views = new LinkedHashMap<>();

    private final Map<Integer, NodeDescription> nodes = new LinkedHashMap<>();
    /** What is wrong with each of the other nodes. */
    private final Map<Integer, String> silent = new LinkedHashMap<>();

    ClusterExamination(HoldfastClient client, Findings findings) {
        this.client = client;
        this.findings = findings;
    }

    void run() throws IOException {
        ClusterDescription first = client.cluster().describe();
        List<NodeDescription> statuses = first.nodes();
        statuses.forEach(status -> nodes.put(status.id(), status));
        ask();
        HealthDescription health = health();
        Replication metadata = health.metadata();
        if (metadata == null) {
            throw new IOException(
                    "upgrade the nodes, or use the holdfast command of their version: they report no health");
        }
        boolean hasMetadata = metadata.isAvailable();
        boolean isAvailable = hasMetadata && health.unavailable() == 0;
        silentNodes(health, isAvailable);
        new HealthExamination(findings, health, metadata).run(first.answered().now());
        links();
        if (hasMetadata) {
            metadata(statuses);
        }
        versions();
        featureLevel(first);
        states(statuses, isAvailable);
        views.forEach((node, view) -> disk(node, view.answered()));
        replicas();
        statuses.stream().filter(node -> views.containsKey(node.id())).forEach(this::stateTables);
        if (isAvailable) {
            contents(health);
        } else {
            findings.warning(
                    "topics, groups and transactions were not examined",
                    "run holdfast doctor again when all partitions have a majority");
        }
    }

    /** The examinations whose calls need a majority. */
    private void contents(HealthDescription health) throws IOException {
        new EngineExamination(findings).run(client.cluster());
        new TierExamination(client, findings)
                .run(views.values().stream()
                        .flatMap(view -> view.replicas().stream())
                        .toList());
        List<Topic> topics = client.topics().list();
        topics(topics, health);
        List<MirrorStatus> mirrors = client.mirrors().known();
        new MirrorExamination(findings).run(topics, mirrors);
        boolean listsClients = new ClientExamination(client.connections(), findings).run();
        queueGroups(mirrors, listsClients);
        Set<String> readOnly = mirrors.stream()
                .filter(MirrorStatus::isReadOnly)
                .map(one -> one.topic().name())
                .collect(Collectors.toSet());
        consumerGroups(readOnly, listsClients ? client.cluster().backlogs("").groups() : List.of());
        Instant now = client.cluster().describe().answered().now();
        new TransactionExamination(findings, now).run(client.transactions());
        new PreparedExamination(findings, now).run(client.schedules(), readOnly);
        Visibility visibility = Visibility.of(client);
        if (!visibility.isComplete()) {
            findings.warning(
                    "only a part of the cluster was examined: " + visibility.lack(),
                    "ask an administrator for the permission: " + visibility.remedy());
        }
    }

    /** Asks each node for its view of the cluster, and compares the nodes' clocks. */
    private void ask() {
        Map<Integer, Long> ahead = new HashMap<>();
        for (NodeDescription node : nodes.values()) {
            try {
                long before = System.currentTimeMillis();
                ClusterDescription view = client.cluster().describe(node.address());
                long middle = (before + System.currentTimeMillis()) / 2;
                views.put(node.id(), view);
                ahead.put(node.id(), view.answered().now().toEpochMilli() - middle);
            } catch (HoldfastException e) {
                silent.put(node.id(), "does not answer at " + node.address() + ": " + e.getMessage());
            }
        }
        long spread = ahead.values().stream().mapToLong(Long::longValue).max().orElse(0)
                - ahead.values().stream().mapToLong(Long::longValue).min().orElse(0);
        if (spread > CLOCK_MS_MAX) {
            findings.warning(
                    "the nodes' clocks differ by " + spread + " ms: " + ahead,
                    "synchronize them (NTP): append times, retention, delays and time to live depend on them");
        } else if (ahead.size() == nodes.size()) {
            findings.fine(nodes.size() + " nodes answer, their clocks agree");
        }
    }

    /** Prefers the view of the metadata leader, which reaches a majority. */
    private HealthDescription health() {
        List<NodeDescription> asked = new ArrayList<>();
        views.forEach((id, view) -> asked.add(view.metadataLeader() == id ? 0 : asked.size(), nodes.get(id)));
        for (NodeDescription node : asked) {
            try {
                return client.cluster().health(node.address());
            } catch (HoldfastException e) {
                silent.put(node.id(), "does not answer at " + node.address() + ": " + e.getMessage());
            }
        }
        return client.cluster().health();
    }

    private void silentNodes(HealthDescription health, boolean canRemove) {
        silent.forEach((node, what) -> {
            if (health.notReady().containsKey(node)) {
                findings.problem(
                        "node " + node + " runs, but does not serve clients", "its /health/ready and its log say why");
            } else {
                findings.problem(
                        "node " + node + " " + what,
                        "start it, or see its log"
                                + (canRemove ? "; if it is down for good: holdfast node remove " + node : ""));
            }
        });
    }

    private void links() {
        List<String> broken = new ArrayList<>();
        views.forEach((from, view) -> view.nodes().stream()
                .filter(to -> !to.reachable() && views.containsKey(to.id()))
                .forEach(to -> broken.add(from + " to " + to.id())));
        if (!broken.isEmpty()) {
            findings.problem(
                    "nodes that answer here do not reach each other: " + names(broken),
                    "open the network between them: the node port (7403) and the Raft port (7401)");
        }
    }

    private void metadata(List<NodeDescription> statuses) {
        Set<Integer> leaders = new TreeSet<>();
        views.values().forEach(view -> leaders.add(view.metadataLeader()));
        if (leaders.contains(0) || leaders.size() != 1) {
            findings.problem(
                    "the nodes do not agree on the metadata leader: " + leaders + " (0: none)",
                    "look again in some seconds; if this stays so, a majority of the voters is down or unreachable");
        }
        long voters = statuses.stream().filter(NodeDescription::votesOnMetadata).count();
        if (voters % 2 == 0 || (voters < 3 && nodes.size() >= 3)) {
            findings.warning(
                    voters + " of " + nodes.size() + " nodes vote on the metadata",
                    "unless a node is being added or removed: holdfast cluster events says what prevents 3 or 5"
                            + " voters");
        }
    }

    private void versions() {
        Set<String> versions =
                nodes.values().stream().map(NodeDescription::version).collect(Collectors.toCollection(TreeSet::new));
        if (versions.size() > 1) {
            findings.warning("nodes run several versions: " + versions, "finish the upgrade");
        }
    }

    private void featureLevel(ClusterDescription cluster) {
        if (cluster.highestFeatureLevel() > cluster.featureLevel()) {
            findings.warning(
                    "the feature level can be raised from " + cluster.featureLevel() + " to "
                            + cluster.highestFeatureLevel(),
                    "holdfast cluster upgrade enables the new features, and the cluster does that by itself after cluster.upgrade-after; then you cannot go back to the previous version");
        }
    }

    private void states(List<NodeDescription> statuses, boolean canMove) {
        for (NodeDescription status : statuses) {
            int moving = status.arriving() + status.leaving();
            if (moving > 0 && canMove) {
                findings.warning(
                        moving + " replicas are moving to or from node " + status.id(),
                        "wait; holdfast node list shows the progress");
            }
            if (status.state() == NodeState.CORDONED) {
                findings.warning(
                        "node " + status.id() + " is cordoned: it gets no new replicas",
                        "holdfast node uncordon " + status.id() + " if it should get replicas again");
            }
        }
    }

    private void disk(int node, ClusterDescription.AnsweringNode facts) {
        double used = facts.diskBytes() == 0 ? 0 : 1 - (double) facts.diskFreeBytes() / facts.diskBytes();
        String what = "the disk of node " + node + " is " + Math.round(100 * used) + " % full";
        if (facts.diskFull()) {
            findings.problem(
                    what + ", and the node stores no new records",
                    "free space, add disk, or shorten what topics keep (holdfast topic update --retain-for, --retain-bytes)");
        } else if (used > DISK_USED_MAX) {
            findings.warning(what, "free space before the disk is full, because the node then stores no new records");
        }
    }

    /** What the last scrub of a node has found outside of its partitions. No copy repairs that. */
    private void stateTables(NodeDescription node) {
        try {
            client.cluster().scrubStatus(node.address()).damaged().stream()
                    .filter(found -> found.partition().topicId() == 0)
                    .forEach(found -> {
                        if (found.repaired()) {
                            findings.warning(
                                    "node " + node.id() + " had damaged data: " + found.reason(),
                                    "check the disk of this node");
                        } else {
                            findings.problem(
                                    "node " + node.id() + " has damaged data: " + found.reason(),
                                    "holdfast node replace " + node.id() + " NEW; check the disk of this node");
                        }
                    });
        } catch (HoldfastException e) {
            if (e.reason() != ErrorReason.PERMISSION_DENIED) {
                findings.warning(
                        "node " + node.id() + " does not say what its last scrub found: " + e.getMessage(),
                        "run holdfast scrub");
            }
        }
    }

    private void replicas() {
        List<String> damaged = new ArrayList<>();
        Map<TopicPartition, Boolean> hasIntact = new LinkedHashMap<>();
        views.forEach((node, view) -> {
            for (ReplicaDescription replica : view.replicas()) {

                if (replica.role() != ReplicaRole.JOINING) {
                    hasIntact.merge(replica.partition(), replica.role() != ReplicaRole.DAMAGED, Boolean::logicalOr);
                }
                if (replica.role() == ReplicaRole.DAMAGED) {
                    damaged.add(replica.partition() + " on node " + node + " (" + replica.damage() + ")");
                }
            }
        });
        if (!damaged.isEmpty()) {
            findings.problem(
                    damaged.size() + " replicas are damaged: " + names(damaged),
                    "check the disks of these nodes; the cluster replaces a damaged replica if an intact one has all records");
        }
        List<String> beyondRepair = hasIntact.entrySet().stream()
                .filter(partition -> !partition.getValue())
                .map(partition -> partition.getKey().toString())
                .toList();
        if (!beyondRepair.isEmpty()) {
            findings.problem(
                    beyondRepair.size() + " partitions have no intact replica on a node that answers: "
                            + names(beyondRepair),
                    "start the nodes that are down; otherwise run holdfast cluster recover, which shows what may be lost and asks first, or restore a backup."
                            + " Until then these partitions cannot move");
        }
    }

    private void topics(List<Topic> topics, HealthDescription health) {
        List<PartitionDescription> partitions =
                client.topics().partitions(topics.stream().map(Topic::name).toList());
        List<String> oneRack = new ArrayList<>();
        long racks =
                nodes.values().stream().map(NodeDescription::rack).distinct().count();
        for (PartitionDescription route : partitions) {
            String name = route.partition().toString();
            long racksOfIt = route.replicaNodes().stream()
                    .map(node -> nodes.containsKey(node) ? nodes.get(node).rack() : "")
                    .distinct()
                    .count();
            if (racks > 1 && racksOfIt == 1 && route.replicaNodes().size() > 1) {
                oneRack.add(name);
            }
        }
        if (!oneRack.isEmpty()) {
            findings.warning(
                    oneRack.size() + " partitions have all their replicas in one rack: " + names(oneRack),
                    "add nodes in other racks; the cluster then moves replicas there");
        }
        List<String> single = topics.stream()
                .filter(topic -> topic.config().replicas() == 1 && nodes.size() > 1)
                .map(Topic::name)
                .toList();
        if (!single.isEmpty()) {
            findings.warning(
                    single.size() + " topics have one copy of each record: " + names(single),
                    "to keep these records if a disk is lost: holdfast topic update TOPIC --replicas 3");
        }
        if (health.underReplicated() == 0) {
            findings.fine(topics.size() + " topics, " + partitions.size()
                    + " partitions, all with a leader and all their replicas");
        }
    }

    private void queueGroups(List<MirrorStatus> mirrors, boolean listsClients) throws IOException {
        Set<String> mirrored = mirrors.stream()
                .flatMap(one ->
                        one.queueGroups().stream().map(group -> one.topic().name() + "/" + group))
                .collect(Collectors.toSet());
        int looked = 0;
        for (QueueGroup group : client.queueGroups().list()) {
            if (mirrored.contains(group.topic() + "/" + group.name())) {
                continue; // its members are at the source
            }
            looked++;
            Deletions.skipping(() -> queueGroup(group, listsClients));
        }
        findings.fine(looked + " queue groups examined");
    }

    private void queueGroup(QueueGroup group, boolean listsClients) {
        String stored = "queue group " + group.topic() + "/" + group.name();
        String name = group.displayName().isEmpty() ? stored : group.displayName() + " (" + stored + ")";
        long ready = 0;
        boolean isUpperBound = false;
        long members = 0;
        long dead = 0;
        long parked = 0;
        for (QueueGroupDescription.Partition partition :
                client.queueGroups().describe(group.topic(), group.name()).partitions()) {
            if (!partition.readyIsUpperBound() || partition.oldestAge() != null) { // otherwise no record may match
                ready += partition.ready();
                isUpperBound |= partition.readyIsUpperBound();
            }
            members += partition.members().size();
            dead += partition.dead();
            parked += partition.parked();
        }
        if (group.config().paused()) {
            findings.warning(name + " is paused", "holdfast queue resume starts it again");
        } else if (ready > 0
                && members == 0
                && !(listsClients
                        && client.connections()
                                .hasConsumers(group.topic(), group.name())
                                .orElse(true))) {
            findings.warning(
                    name + " has " + (isUpperBound ? "up to " : "") + ready + " records ready, but no members",
                    "start its consumers");
        }
        if (parked > 0) {
            findings.warning(
                    name + " has parked " + parked + " records, and does not deliver later records of their keys",
                    "holdfast queue peek --state parked shows them, holdfast queue decide settles or retries them");
        }
        if (dead > 0) {
            findings.warning(
                    name + " has " + dead + " dead letters",
                    "holdfast dlq show gives the reasons; dlq redrive delivers them again, dlq purge deletes them");
        }
    }

    private void consumerGroups(Set<String> readOnly, List<GroupBacklogs.Backlog> backlogs) throws IOException {
        Map<String, List<GroupBacklogs.Backlog>> byGroup = backlogs.stream()
                .filter(one -> !one.isQueue())
                .collect(Collectors.groupingBy(GroupBacklogs.Backlog::group));
        int looked = 0;
        for (ConsumerGroup group : client.consumerGroups().list()) {
            looked++;
            Deletions.skipping(() -> consumerGroup(group, readOnly, byGroup.getOrDefault(group.name(), List.of())));
        }
        findings.fine(looked + " consumer groups examined");
    }

    private void consumerGroup(ConsumerGroup group, Set<String> readOnly, List<GroupBacklogs.Backlog> backlogs) {
        ConsumerGroupDescription described = client.consumerGroups().describe(group.name());
        long lag = described.partitions().stream()
                .filter(one -> !readOnly.contains(one.partition().topic()))
                .mapToLong(ConsumerGroupDescription.Partition::lag)
                .sum();
        ClientExamination.members(described, backlogs, findings);
        if (described.members().isEmpty() && lag > 0) {
            findings.warning(
                    "consumer group " + group.name() + " has no members and is " + lag + " records behind",
                    "start its consumers, or delete it");
        }
    }
}
