package io.holdfast.node.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.consensus.raft.GroupId;
import io.holdfast.consensus.subject.LastValueSearch.Position;
import io.holdfast.subject.KeySearch;
import io.holdfast.subject.Subject;
import io.holdfast.subject.SubjectFilter;
import io.holdfast.subject.SubjectKeys;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;

class LastValuesTokenTest {
    @Test
    void shouldAcceptTheLongestPlaceAtWhichASearchCanPause() {
        GroupId group = GroupId.ofPartition(1, 0);
        KeySearch search = new KeySearch(List.of(SubjectFilter.parse("*." + "b".repeat(Subject.BYTES_MAX - 2))));
        byte[] key = Objects.requireNonNull(search.next(SubjectKeys.of(Subject.parse("a".repeat(Subject.BYTES_MAX)))));

        Position parsed = LastValuesToken.parse(group, LastValuesToken.of(group, new Position(9, key, 9)));

        assertThat(parsed.key()).isEqualTo(key);
    }
}
