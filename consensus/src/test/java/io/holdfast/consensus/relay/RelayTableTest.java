package io.holdfast.consensus.relay;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.consensus.metadata.MetadataImage;
import io.holdfast.internal.v1.BatchHeader;
import io.holdfast.internal.v1.RelayCut;
import io.holdfast.internal.v1.RelayRow;
import io.holdfast.internal.v1.RelayTerms;
import io.holdfast.internal.v1.RelayedCommand;
import java.util.List;
import org.junit.jupiter.api.Test;

class RelayTableTest {
    private static final RelayTerms OLD =
            RelayTerms.newBuilder().setIsChecked(true).setRoutesVersion(3).build();
    private static final RelayTerms NEW = OLD.toBuilder().setRoutesVersion(7).build();

    private final RelayTable table = new RelayTable(RelayRow.getDefaultInstance());

    private void append(long from, int records, RelayTerms terms) {
        table.batchAppended(
                BatchHeader.newBuilder().setRelay(true).setRelayTerms(terms).build(), from, records);
    }

    @Test
    void shouldJoinOnlyNeighboursWithEqualTerms() {
        append(0, 2, OLD);
        append(2, 1, OLD);
        append(3, 1, NEW);
        append(5, 1, NEW);

        assertThat(new RelayTable(table.toRow()).from(1, 10))
                .containsExactly(new RelayRange(1, 3, OLD), new RelayRange(3, 4, NEW), new RelayRange(5, 6, NEW));
        assertThat(table.routesVersion()).hasValue(3);
        table.forgetBefore(3);
        assertThat(table.routesVersion()).hasValue(7);
    }

    @Test
    void shouldStoreNothingOfLevel4ForTheCommandsOfLevel3() {
        table.batchAppended(BatchHeader.newBuilder().setRelay(true).build(), 0, 5);
        table.apply(RelayedCommand.newBuilder().setBeforeOffset(2).build(), 0, 5);

        assertThat(table.toRow())
                .isEqualTo(RelayRow.newBuilder().addBounds(2).addBounds(5).build());
    }

    @Test
    void shouldRestoreALargeCutInSmallCommandsAndSurviveARepetitionThatBreaksOff() {
        RelayTerms longest = RelayTerms.newBuilder()
                .setDefaultSubject("s".repeat(249))
                .setRestoredRoutes(100)
                .build();
        for (int i = 0; i < 5_000; i++) {
            append(2L * i, 1, longest.toBuilder().setIsChecked(i % 2 == 0).build());
        }
        RelayRow.Builder row = table.toRow().toBuilder();
        for (int i = 0; i < 100; i++) {
            row.addRestoredRoutesBuilder().getBindingBuilder().setKey(i + "k".repeat(16_000));
        }
        RelayCut cut = RelayCuts.take(row.build(), MetadataImage.EMPTY, 10_000);
        List<RelayedCommand> commands = RelayCuts.commands(cut, MetadataImage.EMPTY);
        RelayTable restored = new RelayTable(RelayRow.getDefaultInstance());

        commands.forEach(command -> restored.apply(command, 0, 10_000));
        commands.subList(0, 2).forEach(command -> restored.apply(command, 0, 10_000));

        assertThat(commands).allMatch(command -> command.getSerializedSize() < 64 << 10);
        assertThat(restored.from(0, 10_000)).isEqualTo(table.from(0, 10_000));
        assertThat(restored.restoredRoutes().subList(0, 100)).isEqualTo(row.getRestoredRoutesList());
        restored.forgetBefore(10_000);
        assertThat(restored.toRow()).isEqualTo(RelayRow.getDefaultInstance());
    }
}
