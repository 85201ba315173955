package io.holdfast.consensus.metadata;

import com.google.common.collect.ListMultimap;
import com.google.common.collect.Maps;
import com.google.common.collect.Multimaps;
import io.holdfast.internal.v1.DrainingGroupRow;
import io.holdfast.internal.v1.MetadataImageRow;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The deleted queue groups whose dead letters may not have left their partitions yet. Clients do not see them, and their names are free. A
 * deleted topic stays for them as a {@linkplain Topics#isDraining system topic}. Immutable.
 */
public final class DrainingGroups implements MetadataSection {
    static final DrainingGroups EMPTY = new DrainingGroups(List.of());

    private final Map<Long, DrainingGroupRow> byId;
    private final ListMultimap<Long, DrainingGroupRow> byTopicId;

    DrainingGroups(Iterable<DrainingGroupRow> rows) {
        byId = Maps.uniqueIndex(rows, row -> row.getGroup().getGroupId());
        byTopicId = Multimaps.index(rows, row -> row.getGroup().getTopicId());
    }

    static DrainingGroups of(MetadataImageRow snapshot) {
        return new DrainingGroups(snapshot.getDrainingGroupsList());
    }

    @Override
    public void store(MetadataImageRow.Builder snapshot) {
        snapshot.addAllDrainingGroups(all());
    }

    public Collection<DrainingGroupRow> all() {
        return byId.values();
    }

    public @Nullable DrainingGroupRow get(long groupId) {
        return byId.get(groupId);
    }

    public List<DrainingGroupRow> ofTopic(long topicId) {
        return byTopicId.get(topicId);
    }

    DrainingGroups withoutTopic(long topicId) {
        return new DrainingGroups(all().stream()
                .filter(row -> row.getGroup().getTopicId() != topicId)
                .toList());
    }
}
