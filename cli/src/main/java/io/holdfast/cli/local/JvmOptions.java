package io.holdfast.cli.local;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** JVM options of a local node. The launcher script uses the same ones for {@code dev}, and with more memory for {@code server}. */
final class JvmOptions {
    private static final int NATIVE_ACCESS_SINCE = 24;
    private static final int FINAL_FIELD_MUTATION_SINCE = 26;

    /**
     * Code is slow while it is profiled for the optimizing compiler, and with the defaults that compiler takes half of a small machine for
     * minutes. So while it has work, a method runs without profiling for 16,384 calls, and rare methods stay there. The others are profiled
     * briefly, and optimized with less inlining.
     */
    private static final List<String> COMPILER = List.of(
            "-XX:Tier3DelayOn=0",
            "-XX:Tier3DelayOff=1000",
            "-XX:Tier2InvokeNotifyFreqLog=14",
            "-XX:Tier2BackedgeNotifyFreqLog=17",
            "-XX:Tier4InvocationThreshold=2000",
            "-XX:FreqInlineSize=120",
            "-XX:InlineSmallCode=1000",
            "-XX:MaxInlineLevel=9",
            // Except encryption: before it is optimized, a thread encrypts 30 MB/s, afterwards more than 500.
            "-XX:CompileCommand=quiet",
            "-XX:CompileCommand=CompileThresholdScaling,com.sun.crypto.provider.*::*,0.02");

    /**
     * Turns the optimizing compiler off. Its work and its profiling slow a new node for minutes. The price is a lower top rate, and slow
     * encryption. Java would also shrink its code cache to 48 MB.
     */
    static final List<String> QUICK_COMPILER_ONLY =
            List.of("-XX:TieredStopAtLevel=1", "-XX:ReservedCodeCacheSize=128m");

    private static final Path HUGE_PAGES = Path.of("/sys/kernel/mm/transparent_hugepage/enabled");

    private JvmOptions() {}

    /** @param more further options. If they read or write an archive of classes, the launcher's archive is not used */
    static List<String> forNode(List<String> more) {
        List<String> options = new ArrayList<>(List.of(
                "-Xms128m",
                "-Xmx512m",
                "-XX:MaxDirectMemorySize=2g",
                "-XX:+UseG1GC",
                "-XX:MaxGCPauseMillis=50",
                // Makes a batch of 1 MB an ordinary object, not a humongous one.
                "-XX:G1HeapRegionSize=4m",
                // The state of a busy partition is old, and changes all the time. By default, G1 examines it again
                // after each change, which takes a tenth of a node's processor time. With this, it waits for the
                // next pause.
                "-XX:G1RSetUpdatingPauseTimePercent=50",
                "-XX:+ExitOnOutOfMemoryError",
                // Lets Netty allocate direct memory without filling each buffer with zeros.
                "--add-opens=java.base/java.nio=ALL-UNNAMED",
                "-Dio.netty.tryReflectionSetAccessible=true",
                // Lets the node forget the lock files of Ratis: see DeleteOnExitList.
                "--add-opens=java.base/java.io=ALL-UNNAMED",
                // The configuration of Holdfast, even if a test has another one on its class path.
                "-Dlogback.configurationFile=holdfast-logback.xml"));
        options.addAll(COMPILER);
        if (haveHugePages()) {
            options.add("-XX:+UseTransparentHugePages");
        }
        if (more.stream().noneMatch(option -> option.matches("-XX:(SharedArchiveFile|ArchiveClassesAtExit)=.*"))) {
            options.addAll(classArchive());
        }
        if (Runtime.version().feature() >= NATIVE_ACCESS_SINCE) {
            options.add("--enable-native-access=ALL-UNNAMED");
            options.add("--sun-misc-unsafe-memory-access=allow");
        }
        if (Runtime.version().feature() >= FINAL_FIELD_MUTATION_SINCE) {
            options.add("--enable-final-field-mutation=ALL-UNNAMED"); // for RatisMember
        }
        options.addAll(more);
        return options;
    }

    private static List<String> classArchive() {
        String archive = System.getProperty("holdfast.class-archive", ""); // set by the launcher
        if (archive.isEmpty()) {
            return List.of();
        }
        return archive.endsWith(".aot")
                ? List.of("-XX:AOTCache=" + archive, "-Xlog:aot=off", "-Xlog:cds=off")
                : List.of("-XX:SharedArchiveFile=" + archive, "-Xlog:cds=off", "-Xlog:cds+dynamic=off");
    }

    /** Linux has pages of 2 MB for processes that ask for them. With them, fewer memory accesses miss the TLB. */
    private static boolean haveHugePages() {
        try {
            return Files.readString(HUGE_PAGES).contains("[madvise]");
        } catch (IOException e) {
            return false; // not Linux, or without them
        }
    }
}
