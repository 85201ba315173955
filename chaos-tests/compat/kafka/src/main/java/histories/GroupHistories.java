package histories;

import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;

/** Arguments: the first seed, the number of histories, the file for the transcript, and the file that asks for a restart of the server. */
public final class GroupHistories {
    private static final int STEPS = 60;

    private GroupHistories() {}

    public static void main(String[] arguments) throws Exception {
        long first = Long.parseLong(arguments[0]);
        try (PrintStream transcript = new PrintStream(arguments[2], StandardCharsets.UTF_8)) {
            for (long seed = first; seed < first + Integer.parseInt(arguments[1]); seed++) {
                try (GroupHistory history = new GroupHistory(seed, Path.of(arguments[3]))) {
                    for (int step = 0; step < STEPS; step++) {
                        transcript.printf("%d.%d %s%n", seed, step, history.step());
                        transcript.printf("    %s%n", history.settle());
                    }
                }
            }
        }
    }
}
