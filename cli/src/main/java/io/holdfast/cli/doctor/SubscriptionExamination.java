package io.holdfast.cli.doctor;

import io.holdfast.client.ConsumerGroupDescription.Member;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Examines members that each choose their own partitions. They all assume that the others read the same, and have other ids. */
final class SubscriptionExamination {
    private SubscriptionExamination() {}

    static void run(String group, List<Member> members, Findings findings) {
        Map<String, List<String>> idsByFilters = new TreeMap<>();
        Map<String, List<String>> addressesById = new TreeMap<>();
        if (members.stream()
                .allMatch(member -> member.broadcast() || member.filters().isEmpty())) {
            return;
        }
        for (Member member : members) {
            String filters = new TreeMap<>(member.filters()) + (member.broadcast() ? " as a broadcast" : "");
            idsByFilters.computeIfAbsent(filters, same -> new ArrayList<>()).add(member.id());
            addressesById
                    .computeIfAbsent(member.id(), same -> new ArrayList<>())
                    .add(member.address());
        }
        if (idsByFilters.size() > 1) {
            findings.problem(
                    "members of consumer group " + group
                            + " have different subscriptions, so the group misses messages: "
                            + Findings.names(idsByFilters.entrySet().stream()
                                    .map(one -> one.getValue().get(0) + " reads " + one.getKey())
                                    .toList()),
                    "give all members the same topics and filters, or use one group for each subscription");
        }
        addressesById.forEach((id, addresses) -> {
            if (addresses.size() > 1) {
                findings.problem(
                        "members of consumer group " + group + " share the client id " + id
                                + ", so some partitions have no reader: " + Findings.names(addresses),
                        "give each client its own instanceName");
            }
        });
    }
}
