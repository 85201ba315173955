package io.holdfast.node.gateway.kafka.mirror;

import com.google.common.base.Throwables;
import com.google.common.collect.Maps;
import io.holdfast.node.gateway.ForeignCluster;
import io.holdfast.node.gateway.kafka.topic.MirroredSettings;
import io.holdfast.record.Compression;
import io.holdfast.v1.TopicDefinition;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ClassicGroupDescription;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.DescribeClusterOptions;
import org.apache.kafka.clients.admin.GroupListing;
import org.apache.kafka.clients.admin.ListConsumerGroupOffsetsResult;
import org.apache.kafka.clients.admin.ListConsumerGroupOffsetsSpec;
import org.apache.kafka.clients.admin.ListOffsetsOptions;
import org.apache.kafka.clients.admin.ListOffsetsResult;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.GroupState;
import org.apache.kafka.common.GroupType;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AccessControlEntryFilter;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.SecurityDisabledException;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePatternFilter;
import org.apache.kafka.common.resource.ResourceType;

/** Asks Kafka for its topics and groups. */
final class KafkaSource implements ForeignCluster {
    private static final Set<GroupState> WITHOUT_MEMBERS = Set.of(GroupState.EMPTY, GroupState.DEAD);

    private final Admin admin;
    private final KafkaFetcher fetcher;
    private final boolean targetHasTier;

    KafkaSource(Map<String, Object> settings, Compression compression, boolean targetHasTier) {
        this.targetHasTier = targetHasTier;
        admin = Admin.create(settings);
        fetcher = new KafkaFetcher(settings, compression);
    }

    @Override
    public String clusterId() throws IOException {
        return get(admin.describeCluster().clusterId());
    }

    @Override
    public List<String> blindSpots() throws IOException {
        if (!hasAuthorizer()) {
            return List.of();
        }
        Set<AclOperation> permitted =
                get(admin.describeCluster(new DescribeClusterOptions().includeAuthorizedOperations(true))
                        .authorizedOperations());
        String topics = "Kafka lists only the topics that this user may describe. Others are not copied";
        return permitted != null && permitted.contains(AclOperation.DESCRIBE) // null before Kafka 2.3
                ? List.of(topics)
                : List.of(
                        topics,
                        "Kafka lists only the groups that this user may describe. The offsets of others are not copied, and no"
                                + " promotion waits for their members. To see all groups, permit DESCRIBE on the cluster");
    }

    private boolean hasAuthorizer() {
        try {
            get(admin.describeAcls(new AclBindingFilter(
                            new ResourcePatternFilter(ResourceType.CLUSTER, null, PatternType.ANY),
                            AccessControlEntryFilter.ANY))
                    .values());
            return true;
        } catch (IOException e) {
            return Throwables.getCausalChain(e).stream().noneMatch(SecurityDisabledException.class::isInstance);
        }
    }

    @Override
    public List<Log> describe(Predicate<String> isChosen) throws IOException {
        String cluster = clusterId();
        List<String> names =
                get(admin.listTopics().names()).stream().filter(isChosen).toList();
        Map<ConfigResource, KafkaFuture<Config>> configs = admin.describeConfigs(
                        names.stream().map(KafkaSource::resource).toList())
                .values();
        List<Log> logs = new ArrayList<>();
        Map<TopicDescription, Config> found = new HashMap<>();
        admin.describeTopics(names).topicNameValues().forEach((name, description) -> {
            try {
                found.put(get(description), get(Objects.requireNonNull(configs.get(resource(name)))));
            } catch (IOException e) {
                logs.add(new Log(
                        name,
                        String.valueOf(e.getMessage()),
                        "",
                        TopicDefinition.getDefaultInstance(),
                        List.of(),
                        List.of()));
            }
        });
        Map<TopicPartition, Ends> ends = ends(found.keySet());
        found.forEach((topic, config) -> {
            MirroredSettings settings =
                    MirroredSettings.of(config, topic.partitions().size(), targetHasTier);
            logs.add(new Log(
                    topic.name(),
                    "",
                    cluster + "/" + topic.topicId(),
                    TopicDefinition.newBuilder().setConfig(settings.config()).build(),
                    IntStream.range(0, topic.partitions().size())
                            .mapToObj(p -> ends.getOrDefault(
                                    new TopicPartition(topic.name(), p), new Ends("it has no leader", 0, 0, 0)))
                            .toList(),
                    settings.notes()));
        });
        return logs;
    }

    private static ConfigResource resource(String topic) {
        return new ConfigResource(ConfigResource.Type.TOPIC, topic);
    }

    /** Leaves out partitions without a leader, for which the client would wait. */
    private Map<TopicPartition, Ends> ends(Set<TopicDescription> topics) {
        List<TopicPartition> led = topics.stream()
                .flatMap(topic -> topic.partitions().stream()
                        .filter(one -> one.leader() != null && !one.leader().isEmpty())
                        .map(one -> new TopicPartition(topic.name(), one.partition())))
                .toList();
        ListOffsetsResult starts = admin.listOffsets(Maps.toMap(led, one -> OffsetSpec.earliest()));
        ListOffsetsResult stables = admin.listOffsets(
                Maps.toMap(led, one -> OffsetSpec.latest()), new ListOffsetsOptions(IsolationLevel.READ_COMMITTED));
        ListOffsetsResult ends = admin.listOffsets(Maps.toMap(led, one -> OffsetSpec.latest()));
        return Maps.toMap(led, one -> {
            try {
                return new Ends(
                        "",
                        get(starts.partitionResult(one)).offset(),
                        get(stables.partitionResult(one)).offset(),
                        get(ends.partitionResult(one)).offset());
            } catch (IOException e) {
                return new Ends(String.valueOf(e.getMessage()), 0, 0, 0);
            }
        });
    }

    @Override
    public List<Group> groups() throws IOException {
        Collection<GroupListing> listed = get(admin.listGroups().all());
        Map<String, ListConsumerGroupOffsetsSpec> asked = Maps.toMap(
                listed.stream()
                        .filter(group -> group.type().orElse(null) != GroupType.SHARE)
                        .map(GroupListing::groupId)
                        .toList(),
                name -> new ListConsumerGroupOffsetsSpec());
        ListConsumerGroupOffsetsResult offsets = admin.listConsumerGroupOffsets(asked);
        List<Group> groups = new ArrayList<>();
        for (GroupListing group : listed) {
            List<Committed> committed = new ArrayList<>();
            boolean isCopied = asked.containsKey(group.groupId());
            if (isCopied) {
                Maps.filterValues(
                                ofGroup(group, offsets.partitionsToOffsetAndMetadata(group.groupId())),
                                Objects::nonNull)
                        .forEach((at, offset) -> committed.add(new Committed(
                                new Place(at.topic(), at.partition()), offset.offset(), offset.metadata())));
            }
            groups.add(new Group(group.groupId(), isCopied, committed));
        }
        return groups;
    }

    /** Brokers before 2.6 list a group without its state. */
    @Override
    public Set<String> activeGroups() throws IOException {
        Collection<GroupListing> listed = get(admin.listGroups().all());
        Map<String, KafkaFuture<ClassicGroupDescription>> described = admin.describeClassicGroups(listed.stream()
                        .filter(group -> group.groupState().isEmpty())
                        .map(GroupListing::groupId)
                        .toList())
                .describedGroups();
        Set<String> active = new HashSet<>();
        for (GroupListing group : listed) {
            KafkaFuture<ClassicGroupDescription> description = described.get(group.groupId());
            if (description != null
                    ? !ofGroup(group, description).members().isEmpty()
                    : !WITHOUT_MEMBERS.contains(group.groupState().orElseThrow())) {
                active.add(group.groupId());
            }
        }
        return active;
    }

    private static <T> T ofGroup(GroupListing group, KafkaFuture<T> answer) throws IOException {
        try {
            return get(answer);
        } catch (IOException e) {
            throw new IOException("group " + group.groupId() + ": " + e.getMessage(), e);
        }
    }

    @Override
    public List<Fetched> poll(Map<Place, Long> offsets) {
        return fetcher.poll(offsets);
    }

    private static <T> T get(KafkaFuture<T> answer) throws IOException {
        try {
            return answer.get();
        } catch (ExecutionException e) {
            Throwable cause = Objects.requireNonNullElse(e.getCause(), e);
            throw new IOException(
                    (cause instanceof org.apache.kafka.common.errors.TimeoutException
                                    ? "check Kafka's address and security.protocol: "
                                    : "")
                            + text(cause),
                    e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("interrupted");
        }
    }

    /** Kafka's outer exceptions rarely name the cause. */
    static String text(Throwable failure) {
        return Throwables.getCausalChain(failure).stream()
                .map(one -> Objects.requireNonNullElse(one.getMessage(), one.toString()))
                .distinct()
                .collect(Collectors.joining(": "));
    }

    @Override
    public void close() {
        fetcher.close();
        admin.close(Duration.ZERO);
    }
}
