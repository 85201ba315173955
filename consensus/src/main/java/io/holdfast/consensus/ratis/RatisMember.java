package io.holdfast.consensus.ratis;

import com.google.common.base.Suppliers;
import java.lang.reflect.AccessibleObject;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.util.Objects;
import java.util.function.Supplier;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.jspecify.annotations.Nullable;

/**
 * All private fields and methods of Ratis that Holdfast uses. No other class reflects on Ratis. "Upgrade Ratis" in {@code docs/HACKING.md} says
 * how to check them against another version. Any thread.
 */
public enum RatisMember {
    LOG_EVICTION("server.raftlog.segmented.SegmentedRaftLog", field("cacheEviction")),
    DIVISION_EXECUTOR("server.impl.RaftServerImpl", field("serverExecutor")),
    DIVISION_ROLE("server.impl.RaftServerImpl", field("role")),
    DIVISION_STATE("server.impl.RaftServerImpl", field("state")),
    DIVISION_TRANSACTION(
            "server.impl.RaftServerImpl", method("getTransactionContext", LogEntryProto.class, Boolean.class)),
    DIVISION_FLUSHED("server.impl.RaftServerImpl", method("submitUpdateCommitEvent")),
    DIVISION_TRUNCATED("server.impl.RaftServerImpl", method("notifyTruncatedLogEntry", LogEntryProto.class)),
    DIVISION_APPLY("server.impl.RaftServerImpl", method("applyLogToStateMachine", LogEntryProto.class)),
    DIVISION_IS_HANDING_OVER("server.impl.RaftServerImpl", method("isSteppingDown")),
    ROLE_LEADER("server.impl.RoleInfo", method("getLeaderState")),
    LEADER_IS_RUNNING("server.impl.LeaderStateImpl", method("isRunning")),
    LEADER_UPDATE_COMMIT("server.impl.LeaderStateImpl", method("updateCommit")),
    STATE_LOG("server.impl.ServerState", field("log")),
    STATE_SET_MEMBERS("server.impl.ServerState", method("setRaftConf", LogEntryProto.class)),
    ROLE_START("server.impl.RoleInfo", field("transitionTime")),
    STATE_UPDATER("server.impl.ServerState", field("stateMachineUpdater")),
    STATE_CONFIGURATIONS("server.impl.ServerState", field("configurationManager")),
    UPDATER_SIGNAL("server.impl.StateMachineUpdater", field("awaitForSignal")),
    UPDATER_APPLIED("server.impl.StateMachineUpdater", field("appliedIndex")),
    UPDATER_NOTIFY_APPLIED("server.impl.StateMachineUpdater", method("notifyAppliedIndex", long.class)),
    UPDATER_CHECKPOINTED("server.impl.StateMachineUpdater", field("snapshotIndex")),
    CONFIGURATIONS_BY_INDEX("server.impl.ConfigurationManager", field("configurations")),
    ENTRY_ID_CACHE("server.protocol.TermIndex$Impl", field("CACHE")),
    CACHE_CONTENT("util.BiWeakValueCache", field("map"));

    /** Lazy, so that the version is checked first. */
    private final Supplier<AccessibleObject> member;

    private interface Lookup {
        AccessibleObject in(Class<?> owner) throws ReflectiveOperationException;
    }

    RatisMember(String owner, Lookup lookup) {
        member = Suppliers.memoize(() -> resolve("org.apache.ratis." + owner, lookup));
    }

    private static Lookup field(String name) {
        return owner -> owner.getDeclaredField(name);
    }

    private static Lookup method(String name, Class<?>... parameters) {
        return owner -> owner.getDeclaredMethod(name, parameters);
    }

    /** @throws IllegalStateException with a message for the operator, if the class path has another Ratis than the supported one */
    public static void resolveAll() {
        RatisVersion.check(RatisMember.class.getClassLoader());
        for (RatisMember one : values()) {
            Objects.requireNonNull(one.member.get());
        }
    }

    private static AccessibleObject resolve(String owner, Lookup lookup) {
        try {
            AccessibleObject found = lookup.in(Class.forName(owner, false, RatisMember.class.getClassLoader()));
            found.setAccessible(true);
            return found;
        } catch (ReflectiveOperationException e) {
            throw RatisVersion.refusal("the class " + owner + " differs (" + e + ")");
        }
    }

    /** @param owner null for a static field */
    public Object get(@Nullable Object owner) {
        try {
            return ((Field) member.get()).get(owner);
        } catch (IllegalAccessException e) {
            throw new IllegalStateException(e);
        }
    }

    void set(Object owner, Object value) {
        try {
            ((Field) member.get()).set(owner, value);
        } catch (IllegalAccessException e) {
            throw new IllegalStateException(
                    "start Java with --enable-final-field-mutation=ALL-UNNAMED: Holdfast changes final fields of Ratis",
                    e);
        }
    }

    Object call(Object owner, Object... arguments) {
        try {
            return ((Method) member.get()).invoke(owner, arguments);
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException(e);
        }
    }
}
