package io.nats;

import io.holdfast.natssuite.ServerNeeds;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** The part of NATS's library for starting servers with which the tests describe a server. */
public class NatsServerRunner {
    protected NatsServerRunner() {}

    public static Builder builder() {
        return new Builder();
    }

    /** Ignores the options that only say how to watch a process start. */
    public static final class Builder {
        private final List<String> configuration = new ArrayList<>();
        private List<String> arguments = List.of();
        private int port;

        public Builder port(int value) {
            port = value;
            return this;
        }

        public Builder port(String listener, int value) {
            throw new UnsupportedOperationException("there is no listener " + listener);
        }

        public Builder configFilePath(String file) {
            try {
                configuration.addAll(file == null ? List.of() : Files.readAllLines(Path.of(file)));
                return this;
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }

        public Builder configInserts(String[] lines) {
            configuration.addAll(lines == null ? List.of() : List.of(lines));
            return this;
        }

        public Builder customArgs(String[] values) {
            arguments = values == null ? List.of() : List.of(values);
            return this;
        }

        /** Each server has JetStream. */
        public Builder jetstream(boolean ignored) {
            return this;
        }

        public Builder debug(boolean ignored) {
            return this;
        }

        public Builder connectValidateTlsFirstMode() {
            return this;
        }

        public Builder connectValidateInitialDelay(long ignored) {
            return this;
        }

        public Builder connectValidateSubsequentDelay(long ignored) {
            return this;
        }

        public Builder connectValidateTries(int ignored) {
            return this;
        }

        public ServerNeeds needs() throws IOException {
            return new ServerNeeds(
                    port > 0 ? port : ServerNeeds.freePort(), String.join("\n", configuration), arguments);
        }
    }
}
