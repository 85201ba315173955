package io.holdfast.node.metadata;

import com.google.common.base.Stopwatch;
import com.google.common.util.concurrent.MoreExecutors;
import com.google.common.util.concurrent.RateLimiter;
import io.holdfast.consensus.ThreadPools;
import io.holdfast.consensus.metadata.MetadataReplica;
import io.holdfast.internal.v1.FilesState;
import io.holdfast.internal.v1.NodeRow;
import io.holdfast.internal.v1.ReadTicksRequest;
import io.holdfast.internal.v1.ReadTicksResponse;
import io.holdfast.internal.v1.TicksRow;
import io.holdfast.node.peer.GrpcFutures;
import io.holdfast.node.peer.NodeChannels;
import io.holdfast.storage.state.StateTables;
import java.io.Closeable;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Notices that this node runs on an old snapshot of its volume, by comparing {@link NodeTicks} with the other nodes (docs/design/cluster.md).
 * It believes only answers, because a caller may run on a copy of a data directory. The starting thread runs {@link #check}. Later rounds
 * have a thread of their own, because the disk can block.
 */
public final class OldFilesWatch implements Closeable {
    private static final Logger LOG = LoggerFactory.getLogger(OldFilesWatch.class);
    private static final long ROUND_MS = 1_000;
    private static final long CALL_MS = 2_000;
    private static final long RETRY_MS = 200;
    /** How long a start waits for another node to act on its old files. That node may have to finish its own start first. */
    private static final Duration PATIENCE = Duration.ofSeconds(20);

    private final NodeTicks ticks;
    private final Map<Integer, String> initialNodes;
    private final ClusterState state;
    private final NodeChannels channels;
    private final BooleanSupplier mayStore;
    private final CompletableFuture<Void> foundOld = new CompletableFuture<>();
    private final RateLimiter warnings = RateLimiter.create(1 / 10.0);
    private final ScheduledExecutorService thread =
            Executors.newSingleThreadScheduledExecutor(ThreadPools.daemons("ticks"));
    private volatile FilesState files = FilesState.FILES_STATE_UNSPECIFIED;
    private volatile boolean isWatching;

    /** @param mayStore whether the feature level permits ticks, and the disk has room */
    public OldFilesWatch(
            StateTables tables,
            NodeIdentity identity,
            Map<Integer, String> initialNodes,
            ClusterState state,
            NodeChannels channels,
            BooleanSupplier mayStore)
            throws IOException {
        this.ticks = new NodeTicks(tables, identity);
        this.initialNodes = initialNodes;
        this.state = state;
        this.channels = channels;
        this.mayStore = mayStore;
    }

    /**
     * Asks the other nodes, before this one opens a replica. Nodes that are down do not stop the start. But if the files are known to be old,
     * it blocks until there is a verdict.
     *
     * @return false if the node must set its files aside
     */
    public boolean check() throws IOException, InterruptedException {
        List<ReadTicksResponse> answers = askNow();
        ticks.compare(rows(answers));
        if (ticks.isBehind() && !awaitVerdict(answers)) {
            return false;
        }
        // A node that has started earlier could not ask this one. It must leave Raft before this node can give it a
        // majority.
        awaitOthers(answers);
        return true;
    }

    private boolean awaitVerdict(List<ReadTicksResponse> first) throws IOException, InterruptedException {
        files = FilesState.FILES_STATE_OLD;
        List<ReadTicksResponse> answers = first;
        OldFilesVerdict verdict;
        while ((verdict = OldFilesVerdict.of(state.nodeId(), others().keySet(), answers)) == OldFilesVerdict.WAIT) {
            if (warnings.tryAcquire()) {
                LOG.warn(
                        "the files of this node are older than what it has told other nodes, so it does not vote. Start the"
                                + " other nodes. If their majority is lost for good, see docs/operate/recovery.md");
            }
            Thread.sleep(RETRY_MS);
            answers = askNow();
            ticks.compare(rows(answers));
        }
        if (verdict == OldFilesVerdict.REJOIN) {
            return false;
        }
        LOG.warn(
                "at least half of the voting nodes have old files, as after a restore of all volumes: this node keeps its own");
        ticks.accept();
        files = FilesState.FILES_STATE_KEPT;
        awaitSameVerdict(answers);
        files = FilesState.FILES_STATE_UNSPECIFIED;
        return true;
    }

    /** Otherwise this node could help to elect a leader, and the other nodes with old files would then give them up. */
    private void awaitSameVerdict(List<ReadTicksResponse> answers) throws InterruptedException {
        Set<Integer> undecided = nodes(answers, OldFilesWatch::isUndecided);
        Stopwatch waited = Stopwatch.createStarted();
        while (!undecided.isEmpty() && waited.elapsed().compareTo(PATIENCE) < 0) {
            Thread.sleep(RETRY_MS);
            undecided.removeAll(nodes(askNow(), answer -> !isUndecided(answer)));
        }
    }

    private void awaitOthers(List<ReadTicksResponse> first) throws InterruptedException {
        Stopwatch waited = Stopwatch.createStarted();
        List<ReadTicksResponse> answers = first;
        while (answers.stream().anyMatch(this::isUnaware) && waited.elapsed().compareTo(PATIENCE) < 0) {
            Thread.sleep(RETRY_MS);
            answers = askNow();
        }
    }

    private boolean isUnaware(ReadTicksResponse answer) {
        return !isUndecided(answer) && ticks.findsBehind(answer.getTicks().getOwn());
    }

    private static boolean isUndecided(ReadTicksResponse answer) {
        return answer.getState() == FilesState.FILES_STATE_OLD;
    }

    /**
     * Begins the regular rounds. Call it after {@link #check}.
     *
     * @return completes if a node that was down during the check proves the files to be old
     */
    public CompletableFuture<Void> watch() {
        isWatching = true;
        thread.execute(() -> round(true));
        thread.scheduleWithFixedDelay(() -> round(false), ROUND_MS, ROUND_MS, TimeUnit.MILLISECONDS);
        return foundOld;
    }

    /** @param isFirst the others then ask back at once, so they know of this start even if the node ends a moment later */
    private void round(boolean isFirst) {
        if (!foundOld.isDone() && mayStore.getAsBoolean()) {
            ask(false).thenAcceptAsync(answers -> take(answers, isFirst), thread);
        }
    }

    private void take(List<ReadTicksResponse> answers, boolean isFirst) {
        try {
            ticks.compare(rows(answers));
            if (ticks.isBehind()) {
                foundOld.complete(null);
            } else if (!answers.stream().allMatch(OldFilesWatch::isUndecided)) {
                // Without a partner the tick stays, so that it cannot pass the one that a stopped node knows.
                ticks.advance(rows(answers));
                if (isFirst) {
                    ask(true);
                }
            }
        } catch (IOException e) {
            if (warnings.tryAcquire()) {
                LOG.warn("check the disk: the node cannot store its tick: {}", e.toString());
            }
        }
    }

    /**
     * Answers another node. Any thread.
     *
     * @param metadata null until the node has opened them
     */
    public ReadTicksResponse answer(ReadTicksRequest request, @Nullable MetadataReplica metadata) {
        if (request.getAskBack() && isWatching) {
            ThreadPools.tryExecute(thread, () -> round(false));
        }
        ReadTicksResponse.Builder answer =
                ReadTicksResponse.newBuilder().setState(files).setTicks(ticks.row());
        if (metadata != null) {
            answer.setMetadataLeaderNode(metadata.leaderNode());
            metadata.voters().forEach(voter -> answer.addMetadataVoters(voter.nodeId()));
        }
        return answer.build();
    }

    private List<ReadTicksResponse> askNow() {
        others().values().forEach(channels::retryNow);
        return ask(false).join();
    }

    /** Completes with the answers of the other nodes of this cluster. Nodes of version 0.4 give none. */
    private CompletableFuture<List<ReadTicksResponse>> ask(boolean askBack) {
        ReadTicksRequest request =
                ReadTicksRequest.newBuilder().setAskBack(askBack).build();
        List<CompletableFuture<ReadTicksResponse>> calls = others().values().stream()
                .distinct()
                .map(address -> channels.ask(address, CALL_MS, stub -> stub.readTicks(request))
                        .exceptionally(failure -> ReadTicksResponse.getDefaultInstance()))
                .toList();
        return GrpcFutures.all(calls)
                .thenApply(answers -> answers.stream()
                        .filter(answer -> answer.getTicks().getClusterId().equals(state.clusterId())
                                && answer.getTicks().getOwn().getNodeId() != state.nodeId())
                        .toList());
    }

    /** The addresses by node id. Until the metadata are open, the settings name them, and the ticks name the nodes that were added later. */
    private Map<Integer, String> others() {
        Map<Integer, String> addresses = new HashMap<>();
        Map<Integer, NodeRow> nodes = state.image().nodes();
        if (nodes.isEmpty()) {
            ticks.row().getOthersList().forEach(node -> addresses.put(node.getNodeId(), node.getNodeAddress()));
            addresses.putAll(initialNodes);
        }
        nodes.forEach((id, node) -> addresses.put(id, node.getNodeAddress()));
        addresses.remove(state.nodeId());
        addresses.values().removeIf(String::isEmpty);
        return addresses;
    }

    private static List<TicksRow> rows(List<ReadTicksResponse> answers) {
        return answers.stream().map(ReadTicksResponse::getTicks).toList();
    }

    private static Set<Integer> nodes(List<ReadTicksResponse> answers, Predicate<ReadTicksResponse> isChosen) {
        return answers.stream()
                .filter(isChosen)
                .map(answer -> answer.getTicks().getOwn().getNodeId())
                .collect(Collectors.toCollection(HashSet::new));
    }

    @Override
    public void close() {
        MoreExecutors.shutdownAndAwaitTermination(thread, 10, TimeUnit.SECONDS);
    }
}
