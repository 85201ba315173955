package io.holdfast.consensus.queue;

import io.holdfast.consensus.queue.MessageGroupOwners.Group;
import io.holdfast.record.HeaderNames;
import io.holdfast.record.LogRecord;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Set;

/**
 * Offers the new message groups of one queue group to its members in turn. Otherwise the member that asks first would keep all groups of a
 * burst. An offer holds only while its member has room. In the leader's memory only; any thread.
 */
final class MessageGroupTurns {
    private final MessageGroupOwners<String> owners = new MessageGroupOwners<>(group -> {});
    private final Map<Group, String> offers = new HashMap<>(0);
    private final Runnable awaitsOffer;
    private String last = "";

    /** @param awaitsOffer runs when a member passes over a group that is only offered to another */
    MessageGroupTurns(Runnable awaitsOffer) {
        this.awaitsOffer = awaitsOffer;
    }

    /** @param free those of the present members that have room. The member that asks is one of them */
    synchronized boolean isFor(String member, Group group, Set<String> present, NavigableSet<String> free) {
        String owner = owners.of(group);
        if (owner != null && present.contains(owner)) {
            return owner.equals(member);
        }
        String offered = offers.get(group);
        if (offered == null || !free.contains(offered)) {
            if (offers.size() >= MessageGroupOwners.GROUPS_MAX) { // also those whose messages have expired
                offers.clear();
            }
            offered = Objects.requireNonNullElse(free.higher(last), free.first());
            last = offered;
            offers.put(group, offered);
        }
        if (!offered.equals(member)) {
            awaitsOffer.run();
        }
        return offered.equals(member);
    }

    synchronized void given(String member, String selector, List<RecordSelector.Chosen> records) {
        for (RecordSelector.Chosen chosen : records) {
            LogRecord record = chosen.found().record();
            Group group = new Group(selector, StickyKeys.ofMessageGroup(record));
            if (group.key() != StickyKeys.NONE) {
                offers.remove(group);
                owners.given(group, member, chosen.offset(), StickyKeys.header(record, HeaderNames.GROUP_SEQUENCE));
            }
        }
    }

    synchronized void returnedUnseen(long offset) {
        owners.returnedUnseen(offset);
    }
}
