package io.holdfast.chaos.command;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.chaos.scenario.Workloads;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine;

/** Long runs and CI must not lose workloads to the default for a first test. */
class ChaosRunCommandTest {
    @ParameterizedTest
    @CsvSource({
        "--scenario kill, GRPC",
        "--scenario kill --seed 7, GRPC",
        "--scenario kill --workloads ALL, ALL",
        "--scenario kill --minutes 0.5, ALL",
        "--scenario kill --smoke, ALL",
        "--seed 7, ALL",
        "--minutes 5 --workloads GRPC, GRPC"
    })
    void shouldChooseTheWorkloads(String arguments, Workloads.Choice expected) {
        ChaosRunCommand command = new ChaosRunCommand();

        new CommandLine(command).parseArgs(arguments.split(" ", -1));

        assertThat(command.choice()).isEqualTo(expected);
    }
}
