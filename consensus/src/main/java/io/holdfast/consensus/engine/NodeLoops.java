package io.holdfast.consensus.engine;

import io.holdfast.consensus.InlineApplier;
import io.holdfast.consensus.engine.MessageFormat.Addressed;
import io.holdfast.consensus.engine.member.Message.Leading;
import io.holdfast.consensus.raft.GroupId;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * The loops of a node, which other nodes see as one. Each loop has its own connections to them. But any connection can bring messages for
 * any loop, and each carries the leaderships of all. Any thread.
 */
final class NodeLoops {
    private final LoopAssignment assignment;
    private final KnownNodes nodes = new KnownNodes();
    private final List<GroupLoop> loops = new CopyOnWriteArrayList<>();
    private final AtomicInteger pauses = new AtomicInteger();

    NodeLoops(LoopAssignment assignment) {
        this.assignment = assignment;
    }

    /** The number of loops that get new replicas. */
    int count() {
        return assignment.count();
    }

    KnownNodes nodes() {
        return nodes;
    }

    /** For one loop. They pause together. */
    InlineApplier newInlineApplier() {
        return new InlineApplier(System::nanoTime, pauses);
    }

    /** Adds the next loop. All are added before the first connection is accepted. */
    void add(GroupLoop loop, Iterable<GroupId> inItsJournal) throws IOException {
        for (GroupId group : inItsJournal) {
            assignment.found(group, loops.size());
        }
        loops.add(loop);
    }

    GroupLoop of(GroupId group) {
        return loops.get(assignment.of(group));
    }

    /** The messages for each loop, in their order. */
    Map<GroupLoop, List<Addressed>> sort(List<Addressed> messages) {
        if (loops.size() == 1) {
            return Map.of(loops.get(0), messages);
        }
        Map<GroupLoop, List<Addressed>> sorted = new HashMap<>();
        for (Addressed one : messages) {
            sorted.computeIfAbsent(of(one.group()), added -> new ArrayList<>()).add(one);
        }
        return sorted;
    }

    /** Tells each loop which of its groups the other node leads. */
    void receiveLeaderships(String from, Map<GroupId, Leading> led) {
        Map<GroupLoop, Map<GroupId, Leading>> sorted = new HashMap<>();
        loops.forEach(loop -> sorted.put(loop, new HashMap<>()));
        led.forEach((group, leading) ->
                sorted.computeIfAbsent(of(group), added -> new HashMap<>()).put(group, leading));
        sorted.forEach((loop, its) -> loop.execute(() -> loop.receiveLeaderships(from, its)));
    }

    /**
     * The groups that this node leads, for each of their members. Those of a stalled loop are missing. So their followers elect another
     * leader, although the other loops still send signs of life.
     */
    Map<String, Map<GroupId, Leading>> leaderships(GroupLoop asking) {
        Map<String, Map<GroupId, Leading>> led = new HashMap<>();
        for (GroupLoop loop : loops) {
            if (loop == asking || !loop.isStalled()) {
                loop.led().forEach((group, view) -> {
                    Leading leading = new Leading(view.term(), view.commit());
                    for (String name : view.members().all()) {
                        led.computeIfAbsent(name, added -> new HashMap<>()).put(group, leading);
                    }
                });
            }
        }
        return led;
    }
}
