package io.holdfast.cli.backup;

import io.holdfast.client.ExportedPage;
import io.holdfast.client.HoldfastClient;
import io.holdfast.client.HoldfastException;
import io.holdfast.client.Topic;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The offsets at which the streams of a backup have no records. Earlier backups in the folder can have copied some. */
record GapFile(HoldfastClient client, BackupFolder folder) {
    /** Call it before the cut, which then has each record that has displaced one of these. */
    Snapshot.@Nullable ItemsPart write(String id, BackupStore.Hold hold) throws IOException {
        Deque<Topic> streams = client.backups().topics().stream()
                .filter(topic -> topic.config().stream() != null)
                .collect(Collectors.toCollection(ArrayDeque::new));
        return streams.isEmpty()
                ? null
                : folder.gaps(id)
                        .write(
                                from -> {
                                    ExportedPage page = new ExportedPage(List.of(), "");
                                    try {
                                        page = client.backups().streams().exportGaps(streams.element(), from);
                                    } catch (HoldfastException e) {
                                        if (!Deletions.explain(e)) {
                                            throw e;
                                        }
                                    }
                                    if (!page.nextPage().isEmpty()) {
                                        return page;
                                    }
                                    streams.remove();
                                    return new ExportedPage(page.items(), streams.isEmpty() ? "" : "0");
                                },
                                hold);
    }
}
