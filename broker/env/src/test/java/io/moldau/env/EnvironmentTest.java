package io.moldau.env;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;

class EnvironmentTest {
    @Test
    void aRelativeDataHomeIsIgnored() {
        var environment = new Environment(Map.of("HOME", "/home/anne", "XDG_DATA_HOME", "data"));

        assertThat(environment.dataHome()).isEqualTo(Path.of("/home/anne/.local/share"));
    }
}
