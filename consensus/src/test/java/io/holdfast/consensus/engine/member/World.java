package io.holdfast.consensus.engine.member;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.PriorityQueue;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeSet;

/**
 * Five nodes, and one group whose members change all the time. Nodes lose power, flushes take long, links are cut, and messages are lost,
 * late or repeated.
 */
class World {
    private static final int NODES = 5;
    private static final int STEP_MS = 10;

    final SplittableRandom random;
    final Rules rules;
    /** False breaks the rule that a member answers only for what is on its disk. */
    final boolean isFlushedFirst;

    /** In half of the worlds, members lose patience so quickly that elections never end for long. */
    final Timing timing;

    final Invariants invariants;
    private final List<SimulatedNode> nodes = new ArrayList<>();
    private final PriorityQueue<Event> events =
            new PriorityQueue<>(Comparator.comparingLong(Event::at).thenComparingLong(Event::number));
    private final Set<String> cut = new HashSet<>();
    private TreeSet<String> wanted = new TreeSet<>(Set.of("n1", "n2", "n3"));
    private boolean withFaults = true;
    private boolean isWriting = true;
    private double loss;
    private long eventNumber;
    private long proposals;
    long now = 10_000;
    /** Whether some entries wait before they are written, as large ones do. */
    boolean holdsEntries;

    long readsAnswered;
    /** Inputs of all members. */
    long steps;

    int changes;
    int crashes;
    int replacements;

    private record Event(long at, long number, Runnable task) {}

    World(long seed, Rules rules, boolean isFlushedFirst) {
        this.random = new SplittableRandom(seed);
        this.rules = rules;
        this.isFlushedFirst = isFlushedFirst;
        this.timing = random.nextBoolean() ? new Timing(1000, 2000, 100, 5000) : new Timing(60, 120, 20, 600);
        this.invariants = new Invariants(nodes);
        for (int i = 1; i <= NODES; i++) {
            SimulatedNode node =
                    new SimulatedNode("n" + i, this, wanted.contains("n" + i) ? Members.of(wanted) : Members.NONE);
            nodes.add(node);
            node.boot();
        }
    }

    SimulatedNode node(String name) {
        return nodes.get(Integer.parseInt(name.substring(1)) - 1);
    }

    private SimulatedNode any() {
        return nodes.get(random.nextInt(NODES));
    }

    int entriesPerMessage() {
        return 1 + random.nextInt(4);
    }

    boolean holdsEntry() {
        return holdsEntries && random.nextInt(4) == 0;
    }

    long flushDelay() {
        return random.nextInt(4) == 0 ? random.nextInt(300) : random.nextInt(5);
    }

    void at(long time, Runnable task) {
        events.add(new Event(time, eventNumber++, task));
    }

    /** Called after each input of a member. */
    void after(SimulatedNode node) {
        steps++;
        if (node.isUp() && random.nextInt(4) > 0) { // a node may take several inputs before it sends
            node.member().replicate();
        }
        if (invariants.isNewLeader(node) && withFaults && random.nextInt(5) == 0) {
            restartSoon(node); // some of its entries are on few nodes
        }
    }

    // ---- the network

    void send(SimulatedNode from, String to, Message message) {
        if (withFaults && message instanceof Message.Vote && random.nextInt(20) == 0) {
            restartSoon(from); // who forgets a vote can do the most harm now
        }
        transmit(from, to, () -> node(to).receive(from.name, message));
    }

    private void transmit(SimulatedNode from, String to, Runnable arrival) {
        if (cut.contains(from.name + to) || random.nextDouble() < loss) {
            return;
        }
        int replaced = node(to).replaced; // deleting a replica takes longer than any message
        for (int copies = random.nextInt(30) == 0 ? 2 : 1; copies > 0; copies--) {
            int delay = 1 + random.nextInt(random.nextInt(20) == 0 ? 2000 : 10);
            at(now + delay, () -> {
                if (node(to).isUp() && node(to).replaced == replaced) {
                    arrival.run();
                    after(node(to));
                }
            });
        }
    }

    private void sendSignsOfLife(SimulatedNode from) {
        Message.Leading leading = from.isLeader()
                ? new Message.Leading(from.member().term(), from.member().commit())
                : null;
        for (SimulatedNode to : nodes) {
            if (to != from) {
                transmit(from, to.name, () -> to.receiveSignOfLife(from.name, leading));
            }
        }
    }

    // ---- time

    /** Processes messages and flushes until there are none. No time passes for the members. */
    void settle() {
        while (!events.isEmpty()) {
            Event event = events.remove();
            now = Math.max(now, event.at);
            event.task.run();
        }
    }

    void run(long ms) {
        for (long end = now + ms, step = now; step <= end; step += STEP_MS) {
            while (!events.isEmpty() && events.peek().at <= step) {
                Event event = events.remove();
                now = event.at;
                event.task.run();
            }
            now = step;
            for (SimulatedNode node : nodes) {
                if (node.isUp()) {
                    use(node);
                }
            }
            if (withFaults) {
                fault();
            }
        }
    }

    private void use(SimulatedNode node) {
        node.member().tick(now);
        if (now % 100 == 0) {
            sendSignsOfLife(node);
        }
        if (isWriting
                && random.nextInt(4) == 0
                && node.member().propose(ByteBuffer.allocate(8).putLong(0, proposals)) > 0) {
            proposals++;
        }
        if (random.nextInt(20) == 0) {
            node.ask(eventNumber++);
        }
        Members members = node.member().members();
        if (node.isLeader()
                && !(members.voters().equals(wanted) && members.learners().isEmpty())) {
            node.member().changeVoters(wanted);
        }
        if (node.isLeader() && random.nextInt(20) == 0) {
            replaceReplicas(node);
        }
        if (random.nextInt(100) == 0) {
            node.takeCheckpoint();
        }
        if (random.nextInt(300) == 0) {
            node.dropEntries();
        }
        after(node);
    }

    /** Nodes that are no members any more delete their replicas once a majority has confirmed the leader. They may become members again. */
    private void replaceReplicas(SimulatedNode leader) {
        Members members = leader.member().members();
        long term = leader.member().term();
        boolean isSettled = !members.isChanging()
                && leader.member().membersIndex() <= leader.member().commit();
        boolean isConfirmed = members.isMajority(
                name -> node(name).isUp() && node(name).member().term() == term);
        // Leaders and candidates of earlier terms have given up before.
        boolean isAlone = nodes.stream()
                .noneMatch(node -> node.isUp()
                        && node != leader
                        && node.member().role() != Member.Role.FOLLOWER
                        && node.member().term() <= term);
        if (isSettled && isConfirmed && isAlone) {
            nodes.stream()
                    .filter(node ->
                            node.isUp() && node.last() > 0 && !members.all().contains(node.name))
                    .forEach(node -> {
                        replacements++;
                        node.replaceReplica();
                    });
        }
    }

    // ---- faults

    void restart(SimulatedNode node) {
        if (node.isUp()) {
            crashes++;
            node.crash();
            at(now + random.nextInt(random.nextBoolean() ? 20 : 4000), node::boot);
        }
    }

    /** Whether the power fails after a copied checkpoint was stored, and before the log is reset. */
    boolean failsBeforeReset() {
        return random.nextInt(4) == 0;
    }

    private void restartSoon(SimulatedNode node) {
        at(now + random.nextInt(10), () -> restart(node));
    }

    private void fault() {
        switch (random.nextInt(600)) {
            case 0, 1, 2 -> restart(any());
            case 3 -> {
                if (random.nextInt(3) == 0) {
                    nodes.forEach(this::restart);
                }
            }
            case 4, 5, 6, 7 -> {
                SimulatedNode from = any();
                SimulatedNode to = any();
                cut.add(from.name + to.name);
                if (random.nextBoolean()) {
                    cut.add(to.name + from.name);
                }
            }
            case 8 -> cut.clear();
            case 13, 14 -> nodes.stream().filter(SimulatedNode::isLeader).forEach(this::isolate);
            case 9, 10 -> loss = random.nextInt(3) == 0 ? 0.3 * random.nextDouble() : 0;
            case 11 -> {
                changes++;
                wanted = new TreeSet<>();
                for (int size = 1 + 2 * random.nextInt(3); wanted.size() < size; ) {
                    wanted.add(any().name);
                }
            }
            case 12 ->
                nodes.stream()
                        .filter(SimulatedNode::isLeader)
                        .forEach(leader -> leader.member().transferTo(any().name, now));
            default -> {}
        }
    }

    private void isolate(SimulatedNode node) {
        nodes.forEach(other -> {
            cut.add(node.name + other.name);
            cut.add(other.name + node.name);
        });
    }

    /** All faults end. The group must become available, with the members that it should have. */
    void heal() {
        withFaults = false;
        cut.clear();
        loss = 0;
        for (int second = 0; second < 20; second++) {
            long before = invariants.committed();
            run(1000);
            if (invariants.committed() > before && hasWantedMembers()) {
                rest();
                return;
            }
        }
        throw new Invariants.Violation("progress: the group should have the members " + wanted + ", but " + state());
    }

    /** There are no more writes. All members still learn what is committed, also one that restarts meanwhile. */
    private void rest() {
        isWriting = false;
        run(2_000);
        restart(any());
        for (int second = 0; second < 40; second++) {
            run(1_000);
            if (nodes.stream().allMatch(SimulatedNode::isUp) && knowsEverybodyWhatIsCommitted()) {
                return;
            }
        }
        throw new Invariants.Violation("rest: a member does not know what is committed: " + state());
    }

    private boolean knowsEverybodyWhatIsCommitted() {
        return nodes.stream()
                .filter(node -> wanted.contains(node.name))
                .allMatch(node -> node.member().commit() == invariants.committed());
    }

    private boolean hasWantedMembers() {
        return nodes.stream()
                .filter(SimulatedNode::isLeader)
                .anyMatch(leader -> leader.member().members().equals(Members.of(wanted)));
    }

    private String state() {
        StringBuilder all = new StringBuilder(invariants.committed() + " entries are committed, and the members are");
        for (SimulatedNode node : nodes) {
            Member member = node.member();
            all.append("\n  ")
                    .append(node.name)
                    .append(' ')
                    .append(member.role())
                    .append(" in term ");
            all.append(member.term())
                    .append(", leader ")
                    .append(member.leader())
                    .append(", log ");
            all.append(node.start())
                    .append("..")
                    .append(node.last())
                    .append(", commit ")
                    .append(member.commit());
            all.append(", ").append(member.members()).append(" at ").append(member.membersIndex());
        }
        return all.toString();
    }
}
