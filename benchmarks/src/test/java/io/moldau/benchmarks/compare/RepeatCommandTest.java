package io.moldau.benchmarks.compare;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import picocli.CommandLine;

class RepeatCommandTest {
    @Test
    void keepsTheMethodAndOmitsPathsAndSecrets() {
        var arguments =
                new CommandLine(new Options())
                        .setCaseInsensitiveEnumValuesAllowed(true)
                        .parseArgs(
                                "--steady",
                                "--rates=1,2",
                                "--dir=/data",
                                "--baseline=/data/moldau",
                                "--workloads=produce,consume",
                                "--client=client.id=a b",
                                "--client=ssl.key.password=x");

        assertThat(RepeatCommand.of(arguments, Workload.CONSUME))
                .isEqualTo(
                        "benchmarks/compare --steady --rates 1,2 --baseline FILE --client 'client.id=a b' --client ssl.key.password=HIDDEN --workloads consume");
    }
}
