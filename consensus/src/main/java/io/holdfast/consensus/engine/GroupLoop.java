package io.holdfast.consensus.engine;

import io.holdfast.consensus.AwakeClock;
import io.holdfast.consensus.FutureFailures;
import io.holdfast.consensus.InlineApplier;
import io.holdfast.consensus.LoopThread;
import io.holdfast.consensus.WakeUps;
import io.holdfast.consensus.engine.member.Message;
import io.holdfast.consensus.engine.member.Timing;
import io.holdfast.consensus.engine.member.Written;
import io.holdfast.consensus.raft.GroupId;
import io.holdfast.storage.journal.Journal;
import io.holdfast.storage.log.Pause;
import java.io.Closeable;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The thread that runs the open replicas of one journal. Each turn reads the links, runs the tasks that wait, applies small entries, sends
 * one message to each other node, and flushes the journal once. Answers that vouch for something on disk leave after the flush. What
 * arrives during a flush is the next turn, so turns grow with the load.
 *
 * <p>The first group of methods is for any thread, everything else for the loop.
 */
final class GroupLoop implements Closeable {
    private static final Logger LOG = LoggerFactory.getLogger(GroupLoop.class);
    private static final int TASKS_PER_TURN_MAX = 10_000;
    private static final int BYTES_PER_TURN_MAX = 8 << 20;
    private static final long TICK_MS = 50;

    /** A step on the loop. */
    interface Task {
        void run() throws IOException;
    }

    private final Journal journal;
    private final LoopMemory memory;
    private final Timing timing;
    private final NodeLinks links;
    /** Does what is due once a second. */
    private final Task upkeep;

    private final Consumer<IOException> onDiskFailure;
    private final Executor callers;
    private final ApplyQueue applyQueue;
    private final InlineApplier smallPortions;
    private final Queue<Task> tasks = new ConcurrentLinkedQueue<>();
    private final Runnable wakeUp;
    private final Map<GroupId, OpenGroup> groups = new HashMap<>();
    private final Map<GroupId, GroupView> ledViews = new ConcurrentHashMap<>();
    private Map<GroupId, OpenGroup> touched = new LinkedHashMap<>();
    private List<Runnable> afterFlush = new ArrayList<>();
    private final Thread thread;

    private final SplittableRandom random = new SplittableRandom();
    private final Conditions conditions = new Conditions(this::answer);
    private long nowMs = System.nanoTime() / 1_000_000;
    private long tickAtMs;
    private boolean isTickQueued;
    private long upkeepAtMs;
    private volatile long tickedAtMs = nowMs;
    private volatile boolean isClosed;
    private volatile boolean hasEnded;
    /** The replicas that were open when the loop ended. */
    private volatile List<OpenGroup> open = List.of();

    /** @param callers applies entries, and runs what follows the results of requests */
    GroupLoop(
            Journal journal,
            LoopMemory memory,
            Timing timing,
            NodeLinks links,
            InlineApplier smallPortions,
            Task upkeep,
            Consumer<IOException> onDiskFailure,
            Executor callers) {
        this.journal = journal;
        this.memory = memory;
        this.timing = timing;
        this.links = links;
        this.smallPortions = smallPortions;
        this.thread = new LoopThread("partition-loop", this::run, callers);
        this.upkeep = upkeep;
        this.onDiskFailure = onDiskFailure;
        this.callers = callers;
        this.applyQueue = new ApplyQueue(callers, () -> execute(() -> {}));
        this.wakeUp = links.sockets()::wake;
        thread.setDaemon(true);
        links.sockets().belongTo(thread);
    }

    void start() {
        thread.start();
    }

    // ---- any thread

    /** Runs the step on the loop. After the loop has ended, no replica is open, and the step runs on the calling thread. */
    void execute(Task task) {
        tasks.add(task);
        if (hasEnded) {
            runRemaining();
        } else {
            WakeUps.wake(wakeUp);
        }
    }

    private synchronized void runRemaining() {
        for (Task task = tasks.poll(); task != null; task = tasks.poll()) {
            try {
                task.run();
            } catch (IOException | RuntimeException e) {
                LOG.debug("after the end of the loop: {}", e.toString());
            }
        }
    }

    /** A step on the loop with a result. */
    interface Call<T> {
        T get() throws IOException;
    }

    /** Runs the step on the loop, and waits until its effects are on disk. */
    <T> T call(Call<T> step) throws IOException {
        CompletableFuture<T> result = new CompletableFuture<>();
        execute(() -> {
            try {
                T value = step.get();
                afterFlush(() -> result.complete(value));
            } catch (IOException | RuntimeException e) {
                result.completeExceptionally(e);
            }
        });
        wakeUp.run(); // even if this thread collects its wake-ups
        while (true) {
            try {
                return result.get(100, TimeUnit.MILLISECONDS);
            } catch (TimeoutException e) {
                if (!thread.isAlive()) {
                    throw new IOException("the loop of the partitions has stopped", e);
                }
            } catch (ExecutionException e) {
                Throwable cause = FutureFailures.of(e);
                throw cause instanceof IOException io ? io : new IOException(cause.getMessage(), cause);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new InterruptedIOException("interrupted while waiting for the loop of the partitions");
            }
        }
    }

    /** Completes when the condition is true. Fails when there has been no hope for as long as the patience lasts. */
    CompletableFuture<Void> until(BooleanSupplier condition, BooleanSupplier isHopeful, Duration patience) {
        CompletableFuture<Void> result = new CompletableFuture<>();
        execute(() -> conditions.add(condition, isHopeful, patience, result, nowMs));
        return result;
    }

    /**
     * Completes the result of a caller. What follows it may block, so it does not run on the loop. Only the results of
     * {@link InlineApplier small entries} do.
     */
    void answer(Runnable completion) {
        try {
            callers.execute(completion);
        } catch (RejectedExecutionException e) { // the node stops
            completion.run();
        }
    }

    /** The replicas that lead, as of their last turn. */
    Map<GroupId, GroupView> led() {
        return ledViews;
    }

    /** Records the new view of a replica for {@link #led}. */
    void viewed(GroupId id, GroupView view) {
        if (view.isLeader()) {
            ledViews.put(id, view);
        } else {
            ledViews.remove(id);
        }
    }

    /** Whether the loop has been held up for an election timeout, for example by a flush. */
    boolean isStalled() {
        return System.nanoTime() / 1_000_000 - tickedAtMs > timing.electionMax();
    }

    // ---- on the loop

    long nowMs() {
        return nowMs;
    }

    Timing timing() {
        return timing;
    }

    NodeLinks links() {
        return links;
    }

    ApplyQueue applyQueue() {
        return applyQueue;
    }

    InlineApplier smallPortions() {
        return smallPortions;
    }

    Map<GroupId, OpenGroup> groups() {
        return groups;
    }

    void touch(OpenGroup group) {
        if (groups.get(group.id()) == group) {
            touched.put(group.id(), group);
        }
    }

    private void touch(GroupId id) {
        OpenGroup group = groups.get(id);
        if (group != null) {
            touched.put(id, group);
        }
    }

    /** Runs the task once everything that was written so far is on disk. */
    void afterFlush(Runnable task) {
        if (journal.unflushedBytes() == 0) {
            task.run();
        } else {
            afterFlush.add(task);
        }
    }

    /** Gives a message to a replica, if it is open. */
    void receive(String from, GroupId id, Message message) {
        OpenGroup group = groups.get(id);
        if (group != null) {
            inside(group, () -> group.member().receive(from, message, nowMs));
        }
    }

    /** Takes note of the groups that another node leads. The replicas that follow it in others look for a new leader. */
    void receiveLeaderships(String from, Map<GroupId, Message.Leading> led) {
        if (hasEnded) { // the links are closed
            return;
        }
        led.forEach((id, leading) -> {
            if (!groups.containsKey(id)) {
                links.to(from).put(id, new Message.Absent(leading.term()));
            }
        });
        for (OpenGroup group : List.copyOf(groups.values())) {
            Message.Leading leading = led.get(group.id());
            if (leading != null) {
                receive(from, group.id(), leading);
            } else if (group.hasLongFollowed(from)) {
                inside(group, () -> group.member().leaderGone(random.nextLong(timing.electionMin()), nowMs));
            }
        }
    }

    /** Runs a step of a replica. If it breaks an invariant, this replica stops, and the others continue. */
    void inside(OpenGroup group, Task step) {
        guard(group, () -> {
            step.run();
            return true;
        });
    }

    /** @param step returns whether the turn must look at the replica */
    private void guard(OpenGroup group, Call<Boolean> step) {
        try {
            if (step.get()) {
                touch(group);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (UncheckedIOException e) {
            throw e;
        } catch (RuntimeException e) {
            group.machine().withdraw(e);
            remove(group);
        }
    }

    /** Ends all requests of a replica, which takes part in its group no more. */
    CompletableFuture<Void> remove(OpenGroup group) {
        groups.remove(group.id(), group);
        touched.remove(group.id(), group);
        return group.stop();
    }

    private void run() {
        try {
            while (!isClosed) {
                turn();
            }
        } catch (IOException e) {
            fail(e);
        } catch (UncheckedIOException e) {
            fail(new IOException(e.getMessage(), e));
        } catch (RuntimeException | Error e) {
            LOG.error("the loop of the partitions stops", e);
            fail(new IOException(e.toString(), e));
        } finally {
            links.disconnect();
            open = List.copyOf(groups.values());
            groups.clear();
            open.forEach(OpenGroup::stop);
            smallPortions.handOverAll();
            applyQueue.start();
            memory.release();
            hasEnded = true;
            runRemaining();
        }
    }

    private void fail(IOException cause) {
        if (!isClosed) {
            onDiskFailure.accept(cause);
        }
    }

    private void turn() throws IOException {
        if (nowMs >= upkeepAtMs && journal.unflushedBytes() == 0) { // it may flush, and nobody must wait for that
            upkeepAtMs = nowMs + 1_000;
            long began = System.nanoTime();
            upkeep.run();
            memory.countIndex();
            Pause.LOOP.since(began);
        }
        memory.countEntries(applyQueue);
        boolean isBusy = !touched.isEmpty() || !afterFlush.isEmpty();
        links.sockets().poll(isBusy ? 0 : tickAtMs - System.nanoTime() / 1_000_000, tasks::isEmpty);
        long began = System.nanoTime();
        nowMs = began / 1_000_000;
        if (nowMs >= tickAtMs) { // before the tasks, which can include the ticks of groups
            excludePause();
        }
        links.beginTurn(this::touch);
        runTasks();
        if (nowMs >= tickAtMs) {
            tick();
        }
        finishTurn();
        Pause.LOOP.since(began);
    }

    /** The time in which this loop could not read is no silence of other nodes. */
    private void excludePause() {
        long pauseMs = nowMs - tickedAtMs - AwakeClock.STEP_MS_MAX;
        if (pauseMs > 0) {
            links.nodes().excludePause(tickedAtMs, nowMs);
            groups.values().forEach(group -> group.member().excludePause(pauseMs, nowMs));
        }
    }

    /** Leaves tasks for the next turn if they would delay the flush, or the signs of life. */
    private void runTasks() throws IOException {
        int count = 0;
        for (Task task = tasks.poll(); task != null; task = tasks.poll()) {
            task.run();
            if (++count == TASKS_PER_TURN_MAX
                    || journal.unflushedBytes() > BYTES_PER_TURN_MAX
                    || System.nanoTime() / 1_000_000 - nowMs > TICK_MS) {
                return;
            }
        }
    }

    private void tick() {
        tickedAtMs = nowMs;
        tickAtMs = nowMs + TICK_MS;
        if (tasks.isEmpty()) {
            tickGroups();
        } else if (!isTickQueued) {
            // A replica must not repeat a request whose answer waits among the tasks. That would add tasks faster than
            // they run.
            isTickQueued = true;
            tasks.add(() -> {
                isTickQueued = false;
                tickGroups();
            });
        }
        conditions.tick(nowMs);

        links.all().forEach(NodeLink::putSignOfLife);
    }

    private void tickGroups() {
        for (OpenGroup group : List.copyOf(groups.values())) {
            guard(group, group::tick);
        }
    }

    private void finishTurn() throws IOException {
        applyQueue.finish();
        Set<OpenGroup> active = new LinkedHashSet<>();
        finishTouched(active);
        if (smallPortions.applyAwaited()) { // the callers propose their next entries, which share this flush
            runTasks();
            finishTouched(active);
        }
        links.flush();
        applyQueue.start();
        if (journal.unflushedBytes() > 0) {
            active.removeIf(group -> groups.get(group.id()) != group);
            flush(List.copyOf(active));
        }
        if (smallPortions.finishTurn()) { // last, because leaders wait for the answers of this node, not for its state
            applyQueue.start();
        }
    }

    private void finishTouched(Set<OpenGroup> active) throws IOException {
        List<OpenGroup> due = List.copyOf(touched.values());
        touched.clear();
        for (OpenGroup group : due) {
            finish(group);
        }
        active.addAll(due);
    }

    private void flush(List<OpenGroup> active) throws IOException {
        List<Written> written = new ArrayList<>(active.size());
        active.forEach(group -> written.add(group.member().written()));
        List<Runnable> due = afterFlush;
        afterFlush = new ArrayList<>();
        journal.flush();
        journal.seal();
        nowMs = System.nanoTime() / 1_000_000;
        for (int i = 0; i < active.size(); i++) {
            OpenGroup group = active.get(i);
            Written then = written.get(i);
            if (groups.get(group.id()) == group) {
                inside(group, () -> group.member().flushed(then));
            }
        }
        due.forEach(Runnable::run);
        links.flush();
    }

    private void finish(OpenGroup group) throws IOException {
        if (group.machine().damage() != null) { // if it leads, another replica must take over
            remove(group);
            return;
        }
        try {
            group.finishTurn();
        } catch (UncheckedIOException e) {
            throw e;
        } catch (RuntimeException e) {
            group.machine().withdraw(e);
            remove(group);
        }
    }

    /** The replicas that were open when the loop ended. Their state machines still are. */
    List<OpenGroup> open() {
        return open;
    }

    /** Returns when the loop has ended. */
    @Override
    public void close() {
        isClosed = true;
        execute(() -> {});
        boolean wasInterrupted = false;
        while (thread.isAlive()) {
            try {
                thread.join();
            } catch (InterruptedException e) {
                wasInterrupted = true; // the journal is in use until the thread has ended
            }
        }
        if (wasInterrupted) {
            Thread.currentThread().interrupt();
        }
    }
}
