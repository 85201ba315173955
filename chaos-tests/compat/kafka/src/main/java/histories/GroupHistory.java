package histories;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ConsumerGroupDescription;
import org.apache.kafka.clients.admin.MemberDescription;
import org.apache.kafka.clients.admin.MemberToRemove;
import org.apache.kafka.clients.admin.RemoveMembersFromConsumerGroupOptions;
import org.apache.kafka.clients.consumer.CooperativeStickyAssignor;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.GroupState;
import org.apache.kafka.common.TopicPartition;

/**
 * Random steps with one group, and what its clients see after each. The seed also chooses the group's protocol. The text leaves out which
 * member has which partition, because the servers may differ in that.
 */
final class GroupHistory implements AutoCloseable {
    private static final Map<String, Object> CONNECTION =
            Map.of("bootstrap.servers", "127.0.0.1:9092", "metadata.max.age.ms", 1_000);
    private static final List<Map<String, Object>> PROTOCOLS = List.of(
            Map.of("group.protocol", "consumer"),
            Map.of("heartbeat.interval.ms", 300),
            Map.of(
                    "heartbeat.interval.ms",
                    300,
                    "partition.assignment.strategy",
                    CooperativeStickyAssignor.class.getName()));
    private static final int NAMES = 4;
    private static final int POLLS_PER_QUESTION = 5;
    private static final Duration PATIENCE = Duration.ofSeconds(90);

    private final Random random;
    private final Path restart;
    private final String group;
    private final Map<String, Object> settings = new HashMap<>(CONNECTION);
    private final Admin admin = Admin.create(CONNECTION);
    private final Topics topics;
    private final Map<String, Member> members = new TreeMap<>();
    /** Whether the last step must leave all partitions with their members. */
    private boolean keepsOwners;

    GroupHistory(long seed, Path restart) throws Exception {
        this.random = new Random(seed);
        this.restart = restart;
        this.group = "group-" + seed;
        settings.putAll(PROTOCOLS.get((int) (seed % PROTOCOLS.size())));
        settings.putAll(Map.of("group.id", group, "auto.offset.reset", "earliest", "enable.auto.commit", false));
        topics = new Topics(admin, CONNECTION, "topic-" + seed);
        topics.create(2);
    }

    // ---- steps

    String step() throws Exception {
        String name = "m" + random.nextInt(NAMES);
        Member member = members.get(name);
        TopicPartition partition =
                topics.partitions().get(random.nextInt(topics.partitions().size()));
        OffsetAndMetadata offset =
                new OffsetAndMetadata(random.nextLong(topics.end(partition) + 1), random.nextBoolean() ? "" : "note");
        int kind = random.nextInt(20);
        keepsOwners = kind >= 9;
        return switch (kind) {
            case 0, 1, 2, 3, 4 -> member == null ? join(name, random.nextInt(3) == 0) : leave(name);
            case 5 -> member == null ? join(name, true) : comeBack(name, member);
            case 6 -> leaveAll();
            case 7 -> addTopic();
            case 8 -> {
                topics.addPartition(partition.topic());
                yield "add a partition to " + partition.topic();
            }
            case 9, 10, 11 -> {
                topics.send(partition);
                yield "send to " + partition;
            }
            case 12 -> commitAsStranger(partition, offset);
            case 13 ->
                "set " + partition + " to " + offset.offset() + ": "
                        + Outcomes.of(admin.alterConsumerGroupOffsets(group, Map.of(partition, offset))
                                .partitionResult(partition));
            case 14 ->
                "delete the offset of " + partition + ": "
                        + Outcomes.of(admin.deleteConsumerGroupOffsets(group, Set.of(partition))
                                .partitionResult(partition));
            case 15 ->
                "delete the group: "
                        + Outcomes.of(admin.deleteConsumerGroups(List.of(group)).all());
            case 16 -> "remove an unknown instance: " + remove("nobody");
            case 17, 18 -> "listed: " + isListed();
            default -> restartServer();
        };
    }

    private String join(String name, boolean isStatic) {
        Member member = new Member(settings, name, isStatic);
        member.subscribe(topics.names());
        members.put(name, member);
        return name + (isStatic ? " joins with an instance id" : " joins");
    }

    private String leave(String name) throws Exception {
        Member member = members.remove(name);
        member.close();
        return name + " leaves" + (member.isStatic ? ", and is removed: " + remove(name) : "");
    }

    private String leaveAll() throws Exception {
        List<String> steps = new ArrayList<>();
        for (String name : List.copyOf(members.keySet())) {
            steps.add(leave(name));
        }
        return "all leave " + steps;
    }

    private String remove(String instance) throws Exception {
        MemberToRemove member = new MemberToRemove(instance);
        return Outcomes.of(
                admin.removeMembersFromConsumerGroup(group, new RemoveMembersFromConsumerGroupOptions(List.of(member)))
                        .memberResult(member));
    }

    /** Uses an instance id or a consumer again. */
    private String comeBack(String name, Member member) {
        if (member.isStatic) {
            member.close();
            return "again, " + join(name, true);
        }
        member.consumer.unsubscribe();
        member.subscribe(topics.names());
        return name + " subscribes again";
    }

    private String addTopic() throws Exception {
        String topic = topics.create(1 + random.nextInt(2));
        members.values().forEach(member -> member.subscribe(topics.names()));
        return "add " + topic;
    }

    private String commitAsStranger(TopicPartition partition, OffsetAndMetadata offset) throws Exception {
        try (Member stranger = new Member(settings, "stranger", false)) {
            stranger.consumer.assign(List.of(partition));
            return "a stranger commits " + offset.offset() + " for " + partition + ": "
                    + Outcomes.ofRun(() -> stranger.consumer.commitSync(Map.of(partition, offset)));
        }
    }

    private boolean isListed() throws Exception {
        return admin.listGroups().all().get().stream()
                .anyMatch(listed -> listed.groupId().equals(group));
    }

    /** The members do not poll meanwhile, as if their handlers were slow. Then they commit. */
    private String restartServer() throws Exception {
        Files.createFile(restart);
        while (Files.exists(restart)) {
            Thread.sleep(100);
        }
        return "restart, then commit: " + commit();
    }

    private Set<String> commit() throws Exception {
        Set<String> outcomes = new TreeSet<>();
        for (Member member : members.values()) {
            outcomes.add(Outcomes.ofRun(member.consumer::commitSync));
        }
        return outcomes;
    }

    // ---- what the clients see

    /** Polls until each partition has one owner, which has read all its records. Then all members commit. */
    String settle() throws Exception {
        Set<String> read = new TreeSet<>();
        long deadline = System.nanoTime() + PATIENCE.toNanos();
        do {
            if (System.nanoTime() - deadline > 0) {
                throw new IllegalStateException(group + " does not settle: " + Outcomes.of(this::describe));
            }
            for (int polls = 0; polls < POLLS_PER_QUESTION; polls++) {
                members.values().forEach(member -> read.addAll(member.poll()));
            }
        } while (!isSettled());
        Set<String> events = new TreeSet<>();
        members.values().forEach(member -> events.addAll(member.takeEvents()));
        events.removeIf(event -> !keepsOwners && !event.equals("lost"));
        return "read " + read + ", events " + events + ", commit " + commit() + ", "
                + Outcomes.of(() -> summary(describe())) + ", offsets " + Outcomes.of(this::offsets);
    }

    private boolean isSettled() throws Exception {
        ConsumerGroupDescription described;
        try {
            described = describe();
        } catch (ExecutionException unknownGroup) {
            return members.isEmpty();
        }
        if (members.isEmpty() || described.members().size() != members.size()) {
            return members.isEmpty() && described.members().isEmpty();
        }
        Set<TopicPartition> owned = new HashSet<>();
        for (MemberDescription one : described.members()) {
            Member member = members.get(one.clientId());
            if (member == null || !member.hasRead(one, topics)) {
                return false;
            }
            owned.addAll(one.assignment().topicPartitions());
        }
        return described.groupState() == GroupState.STABLE
                && owned.size() == topics.partitions().size();
    }

    private ConsumerGroupDescription describe() throws Exception {
        return admin.describeConsumerGroups(List.of(group))
                .describedGroups()
                .get(group)
                .get();
    }

    private static String summary(ConsumerGroupDescription described) {
        List<String> names = described.members().stream()
                .map(one -> one.clientId()
                        + one.groupInstanceId().map(id -> "/" + id).orElse(""))
                .sorted()
                .toList();
        return described.groupState() + " " + (names.isEmpty() ? "" : described.type()) + names;
    }

    private Map<String, String> offsets() throws Exception {
        Map<String, String> offsets = new TreeMap<>();
        admin.listConsumerGroupOffsets(group)
                .partitionsToOffsetAndMetadata()
                .get()
                .forEach((partition, at) -> offsets.put(partition.toString(), at.offset() + at.metadata()));
        return offsets;
    }

    @Override
    public void close() {
        members.values().forEach(Member::close);
        topics.close();
        admin.close();
    }
}
