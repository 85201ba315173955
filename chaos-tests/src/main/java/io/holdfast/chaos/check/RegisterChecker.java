package io.holdfast.chaos.check;

import io.holdfast.chaos.history.Event;
import io.holdfast.chaos.history.Event.Type;
import io.holdfast.chaos.history.Rollback;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/**
 * Checks that registers are linearizable: each operation takes effect at one instant between its invocation and its completion (Herlihy and
 * Wing, Linearizability, 1990). Operations are {@code read}, {@code write} and {@code cas} of {@code [key, x]}, where the x of a cas is
 * {@code [old, new]}. The first value is null. The anomaly is called not-linearizable. The checker keeps all possible states of a register,
 * with the operations that have taken effect in each of them, as in Lowe's just-in-time linearization (Testing for linearizability, 2017).
 * An operation with an unknown result can take effect at any later time, or never. Each one can double the number of states, so a key
 * should have few operations. A key with too many states is reported as unjudged.
 */
public final class RegisterChecker extends Checker {
    private static final int STATES_MAX = 200_000;
    private static final int PENDING_MAX = 63;
    private static final int STATES_SHOWN = 5;

    private final Map<String, List<Event>> events = new TreeMap<>();

    /** By key: its last event before the rollback. */
    private final Map<String, Event> beforeRollback = new HashMap<>();

    /** A running operation, which may take effect. */
    private record Pending(
            String f, @Nullable Long x, @Nullable Long wanted) {}

    /** A value, and the pending operations that have taken effect, as bits of their slots. */
    private record State(@Nullable Long value, long happened) {}

    @Override
    public String name() {
        return "registers";
    }

    @Override
    public Set<String> operations() {
        return Set.of("read", "write", "cas");
    }

    @Override
    public void accept(Event event) {
        findings.count(event);
        events.computeIfAbsent(event.value().get(0).asString(), key -> new ArrayList<>())
                .add(event);
    }

    @Override
    public void rollBack(Rollback rollback) {
        events.forEach((key, ofKey) -> beforeRollback.put(key, ofKey.get(ofKey.size() - 1)));
    }

    @Override
    public Verdict finish() {
        events.forEach((key, ofKey) -> new Register(key).judge(ofKey));
        return findings.verdict(name());
    }

    private static @Nullable Long number(JsonNode x) {
        return x.isNull() ? null : x.asLong();
    }

    /** The possible states of a key while its events are processed. */
    private final class Register {
        private final String key;
        private final @Nullable Pending[] slots = new Pending[PENDING_MAX];
        private final Map<Long, Integer> slotOf = new HashMap<>();
        private Set<State> states = new HashSet<>(Set.of(new State(null, 0)));

        Register(String key) {
            this.key = key;
        }

        void judge(List<Event> all) {
            Map<Long, Event> completions = new HashMap<>();
            Map<Long, Event> invocations = new HashMap<>();
            for (Event event : all) { // how an operation ended is known before it begins
                if (event.type() == Type.INVOKE) {
                    invocations.put(event.process(), event);
                } else {
                    Event invocation = invocations.remove(event.process());
                    if (invocation != null) {
                        completions.put(invocation.index(), event);
                    }
                }
            }
            Set<State> earlier = new HashSet<>();
            for (Event event : all) {
                if (event.isAtRisk()) {
                    states.forEach(state -> earlier.add(new State(state.value, 0)));
                }
                boolean goesOn = event.type() == Type.INVOKE
                        ? invoke(event, completions.get(event.index()))
                        : event.type() != Type.OK || happened(event);
                if (!goesOn) {
                    return;
                }
                if (event.equals(beforeRollback.get(key))) {
                    states.addAll(earlier);
                }
            }
        }

        private boolean invoke(Event event, @Nullable Event completion) {
            boolean isSure = completion != null && completion.type() == Type.OK;
            boolean neverWas = completion != null && completion.type() == Type.FAIL;
            if (neverWas || !isSure && event.f().equals("read")) {
                return true; // says nothing
            }
            Event told = completion == null ? event : completion;
            int slot = 0;
            while (slot < PENDING_MAX && slots[slot] != null) {
                slot++;
            }
            if (slot == PENDING_MAX) {
                findings.add("unjudged", "key " + key + " has " + slot + " operations in doubt");
                return false;
            }
            JsonNode x = told.value().get(1);
            slots[slot] = event.f().equals("cas")
                    ? new Pending("cas", number(x.get(1)), number(x.get(0)))
                    : new Pending(event.f(), number(x), null);
            if (isSure) {
                slotOf.put(event.process(), slot);
            }
            return true;
        }

        /** Keeps only the states in which the operation has taken effect. */
        private boolean happened(Event event) {
            int slot = Objects.requireNonNull(slotOf.remove(event.process()));
            long bit = 1L << slot;
            Set<State> seen = new HashSet<>(states);
            Deque<State> left = new ArrayDeque<>(states);
            Set<State> after = new HashSet<>();
            while (!left.isEmpty()) {
                State state = left.poll();
                if ((state.happened & bit) != 0) {
                    after.add(new State(state.value, state.happened & ~bit));
                    continue;
                }
                for (int other = 0; other < PENDING_MAX; other++) {
                    State next = next(slots[other], state, other);
                    if (next != null && seen.add(next)) {
                        left.add(next);
                    }
                }
                if (seen.size() > STATES_MAX) {
                    findings.add("unjudged", "key " + key + " can be in more than " + STATES_MAX + " states");
                    return false;
                }
            }
            slots[slot] = null;
            if (after.isEmpty()) {
                findings.add(
                        "not-linearizable",
                        "key " + key + ": " + event.f() + " " + event.value().get(1) + " at index " + event.index()
                                + " cannot be; the register held "
                                + states.stream()
                                        .map(State::value)
                                        .distinct()
                                        .limit(STATES_SHOWN)
                                        .toList());
                return false;
            }
            states = after;
            return true;
        }

        /** The state after an operation takes effect; null if it cannot take effect in this state. */
        private static @Nullable State next(@Nullable Pending operation, State state, int slot) {
            long bit = 1L << slot;
            if (operation == null || (state.happened & bit) != 0) {
                return null;
            }
            return switch (operation.f) {
                case "read" ->
                    Objects.equals(state.value, operation.x) ? new State(state.value, state.happened | bit) : null;
                case "cas" ->
                    Objects.equals(state.value, operation.wanted) ? new State(operation.x, state.happened | bit) : null;
                default -> new State(operation.x, state.happened | bit);
            };
        }
    }
}
