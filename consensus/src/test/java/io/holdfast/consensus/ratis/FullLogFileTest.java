package io.holdfast.consensus.ratis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.StateMachineEntryProto;
import org.apache.ratis.proto.RaftProtos.StateMachineLogEntryProto;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftGroupMemberId;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServerConfigKeys.Log;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.server.raftlog.segmented.SegmentedRaftLog;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.statemachine.impl.BaseStateMachine;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.util.SizeInBytes;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Ratis ignores errors while it closes a full file of its log. That is safe only if an ordinary flush comes first. */
class FullLogFileTest {
    /** Each entry fills a file. */
    private static final int FILE_BYTES = 1 << 10;

    @Test
    void shouldNotConfirmTheLastEntryOfAFileIfItsFlushFails(@TempDir Path folder) throws Exception {
        RaftProperties properties = new RaftProperties();
        Log.setSegmentSizeMax(properties, SizeInBytes.valueOf(FILE_BYTES));
        Log.StateMachineData.setSync(properties, true);
        FailingFlush machine = new FailingFlush();
        try (RaftStorage storage = SavedLog.storage(folder);
                RaftLog log = SegmentedRaftLog.newBuilder()
                        .setMemberId(RaftGroupMemberId.valueOf(RaftPeerId.valueOf("1"), RaftGroupId.emptyGroupId()))
                        .setStateMachine(machine)
                        .setStorage(storage)
                        .setProperties(properties)
                        .build()) {
            log.open(RaftLog.INVALID_LOG_INDEX, entry -> {});

            CompletableFuture<Long> last = log.appendEntry(entry(0));
            CompletableFuture<Long> inNextFile = log.appendEntry(entry(1));
            machine.written.complete(null);

            assertThatThrownBy(() -> RaftTrio.get(last)).hasStackTraceContaining("no flush up to 0");
            assertThatThrownBy(() -> RaftTrio.get(inNextFile)).hasStackTraceContaining("no flush up to 0");
            assertThat(log.getFlushIndex()).isEqualTo(RaftLog.INVALID_LOG_INDEX);
        }
    }

    private static LogEntryProto entry(long index) {
        ByteString bytes = ByteString.copyFrom(new byte[FILE_BYTES]);
        return LogEntryProto.newBuilder()
                .setTerm(1)
                .setIndex(index)
                .setStateMachineLogEntry(StateMachineLogEntryProto.newBuilder()
                        .setClientId(ClientId.randomId().toByteString())
                        .setLogData(bytes)
                        .setStateMachineEntry(
                                StateMachineEntryProto.newBuilder().setStateMachineData(bytes)))
                .build();
    }

    private static final class FailingFlush extends BaseStateMachine {
        /** Delays the log's thread until the change of the file is in its queue. */
        final CompletableFuture<Void> written = new CompletableFuture<>();

        @Override
        public CompletableFuture<?> write(LogEntryProto entry) {
            return written;
        }

        @Override
        public CompletableFuture<Void> flush(long index) {
            return CompletableFuture.failedFuture(new IOException("no flush up to " + index));
        }
    }
}
