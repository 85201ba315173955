package io.holdfast.consensus.subject;

import io.holdfast.consensus.raft.GroupId;
import io.holdfast.storage.state.DerivedTable;
import io.holdfast.subject.SubjectFilter;
import java.io.IOException;
import java.util.List;

/**
 * The verified subject index of one replica, for readers. Any thread.
 *
 * @param number no other index of this process has it, so plans do not outlive their replica
 */
record ReplicaIndex(long number, DerivedTable table, GroupId group, ReadPlans plans) {
    IndexView view() throws IOException {
        return IndexView.of(table, group);
    }

    ReadPlan plan(List<SubjectFilter> filters, long from, long until, SearchLimits limits) throws IOException {
        ReadPlan plan = plans.find(number, filters, from);
        if (plan == null) {
            try (IndexView view = view()) {
                plan = ReadPlan.of(view, filters, from, until, limits);
            }
            plans.keep(number, filters, plan);
        }
        return plan;
    }
}
