package io.holdfast.node.metadata;

import io.holdfast.internal.v1.FilesState;
import io.holdfast.internal.v1.ReadTicksResponse;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** What a node does that has found its files to be old (docs/design/cluster.md). */
enum OldFilesVerdict {
    /** The others have a leader without it, so it sets its files aside, and joins as a new member. */
    REJOIN,
    /** The others can have no majority without old files: the cluster was restored as a whole. */
    KEEP,
    /** Neither is certain yet. */
    WAIT;

    /**
     * @param known the nodes of the cluster, as far as this one knows them
     * @param answers of the other nodes
     */
    static OldFilesVerdict of(int self, Set<Integer> known, List<ReadTicksResponse> answers) {
        Set<Integer> old = new HashSet<>(Set.of(self));
        for (ReadTicksResponse answer : answers) {
            if (answer.getState() == FilesState.FILES_STATE_KEPT) {
                return KEEP;
            }
            if (answer.getState() == FilesState.FILES_STATE_OLD) {
                old.add(answer.getTicks().getOwn().getNodeId());
            }
        }
        if (answers.stream()
                .map(ReadTicksResponse::getMetadataLeaderNode)
                .anyMatch(leader -> leader != 0 && !old.contains(leader))) {
            return REJOIN;
        }
        Set<Integer> voters = new HashSet<>();
        answers.forEach(answer -> voters.addAll(answer.getMetadataVotersList()));
        if (voters.isEmpty() && old.size() > 1 && old.containsAll(known)) { // no node will open the metadata
            return KEEP;
        }
        long oldVoters = voters.stream().filter(old::contains).count();
        return oldVoters > 0 && 2 * oldVoters >= voters.size() ? KEEP : WAIT;
    }
}
