package io.holdfast.consensus.engine.member;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * A node with one member, its disk and its state machine. What the member writes is on disk after a flush; a crash keeps any first part of
 * what was not flushed. Checkpoints are on disk at once, because another store has them.
 */
final class SimulatedNode implements MemberLog, MemberOutput {
    final String name;
    private final World world;
    private SimulatedDisk disk = new SimulatedDisk();
    private SimulatedDisk memory = disk;
    private final List<Consumer<SimulatedDisk>> unflushed = new ArrayList<>();
    private List<Runnable> afterFlush = new ArrayList<>();
    private boolean isFlushing;
    /** So many of the last entries are only in memory, and no flush includes them. */
    private int held;

    private Member member;
    private int life;
    /** Number of replicas that the node had before this one. */
    int replaced;

    private boolean isCopying;
    private final Map<String, Long> heard = new HashMap<>();
    /** When each read was asked for, the number of committed entries. */
    private final Map<Long, Long> reads = new HashMap<>();

    private Checkpoint checkpoint;
    private long checkpointHash;
    /** Up to the last applied entry. */
    private Checkpoint applied;

    SimulatedNode(String name, World world, Members founders) {
        this.name = name;
        this.world = world;
        this.checkpoint = new Checkpoint(0, 0, founders);
    }

    Member member() {
        return member;
    }

    SimulatedDisk memory() {
        return memory;
    }

    boolean isUp() {
        return member != null;
    }

    boolean isLeader() {
        return isUp() && member.role() == Member.Role.LEADER;
    }

    boolean hasOnDisk(long index, long hash) {
        return index <= Math.max(checkpoint.index(), disk.start)
                || (index <= disk.last() && disk.hashAt(index) == hash);
    }

    // ---- life

    void boot() {
        memory = disk.copy();
        applied = checkpoint;
        isCopying = false;
        member = new Member(
                name,
                this,
                checkpoint,
                memory.term,
                memory.votedFor,
                this,
                world.timing,
                world.random,
                world.now,
                world.rules);
    }

    void crash() {
        int kept = world.random.nextInt(unflushed.size() + 1);
        unflushed.subList(0, kept).forEach(write -> write.accept(disk));
        unflushed.clear();
        held = 0;
        afterFlush.clear();
        isFlushing = false;
        member = null;
        reads.clear();
        life++;
    }

    /** The node deletes its replica, and gets a new one with the same name. */
    void replaceReplica() {
        crash();
        replaced++;
        disk = new SimulatedDisk();
        checkpoint = new Checkpoint(0, 0, Members.NONE);
        checkpointHash = 0;
        boot();
    }

    /** Runs the task later, unless the node crashes before. */
    private void later(long delayMs, Runnable task) {
        int before = life;
        world.at(world.now + delayMs, () -> {
            if (life == before && isUp()) {
                task.run();
                world.after(this);
            }
        });
    }

    // ---- the log

    private void write(Consumer<SimulatedDisk> write) {
        write.accept(memory);
        unflushed.add(write);
        flush();
    }

    private void flush() {
        if (isFlushing || unflushed.isEmpty()) {
            return;
        }
        isFlushing = true;
        later(world.flushDelay(), () -> {
            int count = unflushed.size();
            List<Runnable> after = afterFlush;
            afterFlush = new ArrayList<>();
            Written written = member.written();
            later(1 + world.random.nextInt(3), () -> {
                List<Consumer<SimulatedDisk>> done = unflushed.subList(0, count);
                done.forEach(one -> one.accept(disk));
                done.clear();
                isFlushing = false;
                after.forEach(Runnable::run);
                member.flushed(written);
                flush();
            });
        });
    }

    @Override
    public long start() {
        return memory.start;
    }

    @Override
    public long last() {
        return memory.last();
    }

    @Override
    public long lastWritten() {
        return last() - held;
    }

    @Override
    public long termAt(long index) {
        return memory.termAt(index);
    }

    @Override
    public List<Entry> read(long from) {
        int first = (int) (from - memory.start - 1);
        return List.copyOf(
                memory.entries.subList(first, Math.min(memory.entries.size(), first + world.entriesPerMessage())));
    }

    @Override
    public SortedMap<Long, Members> membersAfter(long index) {
        SortedMap<Long, Members> all = new TreeMap<>();
        memory.entries.stream()
                .filter(entry -> entry.index() > index && entry.members() != null)
                .forEach(entry -> all.put(entry.index(), entry.members()));
        return all;
    }

    @Override
    public void append(Entry entry) {
        if (entry.index() != last() + 1) {
            throw new Invariants.Violation(name + " appends " + entry.index() + " after " + last());
        }
        if (held > 0 || world.holdsEntry()) {
            memory.append(entry);
            held++;
            later(world.flushDelay(), this::writeHeld);
        } else {
            write(to -> to.append(entry));
        }
        world.invariants.appended(this, entry.index());
    }

    private void writeHeld() {
        if (held > 0) {
            Entry entry = memory.get(lastWritten() + 1);
            held--;
            unflushed.add(to -> to.append(entry));
            flush();
        }
    }

    @Override
    public void truncate(long from) {
        if (from > lastWritten()) {
            held -= (int) (last() - from + 1);
            memory.truncate(from);
        } else {
            held = 0;
            write(to -> to.truncate(from));
        }
    }

    @Override
    public void reset(long index, long term) {
        long hash = checkpointHash;
        held = 0;
        write(to -> to.reset(index, term, hash));
    }

    @Override
    public void vote(long term, String votedFor) {
        write(to -> {
            to.term = term;
            to.votedFor = votedFor;
        });
    }

    // ---- the state machine

    @Override
    public void committed(long index) {
        world.invariants.committed(this, applied.index() + 1, index);
        Members members = applied.members();
        for (long i = applied.index() + 1; i <= index; i++) {
            Members changed = memory.get(i).members();
            members = changed == null ? members : changed;
        }
        applied = new Checkpoint(index, memory.termAt(index), members);
    }

    void takeCheckpoint() {
        if (applied.index() > checkpoint.index()) {
            checkpointHash = memory.hashAt(applied.index());
            checkpoint = applied;
        }
    }

    /** Drops entries that the checkpoint has. */
    void dropEntries() {
        long to = Math.min(lastWritten(), checkpoint.index() - world.random.nextInt(5));
        if (to > memory.start) {
            write(log -> log.dropTo(to));
        }
    }

    @Override
    public void copyCheckpoint(String leader, long minIndex) {
        if (isCopying) {
            return;
        }
        isCopying = true;
        SimulatedNode from = world.node(leader);
        later(1 + world.random.nextInt(300), () -> {
            isCopying = false;
            if (from.checkpoint.index() < minIndex) {
                from.takeCheckpoint();
            }
            if (from.isUp() && from.checkpoint.index() >= minIndex && from.checkpoint.index() > applied.index()) {
                checkpoint = from.checkpoint;
                checkpointHash = from.checkpointHash;
                if (world.failsBeforeReset()) {
                    world.restart(this);
                } else {
                    applied = checkpoint;
                    member.installed(checkpoint);
                }
            }
        });
    }

    // ---- the network

    @Override
    public void send(String to, Message message) {
        if (to.equals(name)) {
            later(0, () -> member.receive(name, message, world.now));
        } else {
            world.send(this, to, message);
        }
    }

    @Override
    public void sendFlushed(String to, Message message) {
        if (unflushed.isEmpty() || !world.isFlushedFirst) {
            send(to, message);
        } else {
            afterFlush.add(() -> send(to, message));
        }
    }

    @Override
    public boolean accepts(String to) {
        return world.random.nextInt(20) > 0;
    }

    @Override
    public long heardMs(String from) {
        return heard.getOrDefault(from, Long.MIN_VALUE / 2);
    }

    void receive(String from, Message message) {
        heard.put(from, world.now);
        member.receive(from, message, world.now);
    }

    /** The regular message of a node: it lives, and leads the group or not. */
    void receiveSignOfLife(String from, Message.Leading leading) {
        heard.put(from, world.now);
        if (leading != null) {
            member.receive(from, leading, world.now);
        } else if (from.equals(member.leader())) {
            member.leaderGone(world.random.nextInt(300), world.now);
        }
    }

    // ---- reads

    void ask(long ticket) {
        reads.put(ticket, world.invariants.committed());
        member.read(ticket);
    }

    @Override
    public void readable(long ticket, long index) {
        Long before = reads.remove(ticket);
        if (before != null) {
            world.readsAnswered++;
            world.invariants.read(before, index);
        }
    }
}
