package io.moldau.broker.setting;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.HashMap;
import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RecordRetentionTest {
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    ''                         | retention.ms=7                | deletes records older than 7 ms
                    ''                         | retention.ms=-1               | ''
                    retention.ms=-1            | retention.ms=604800000        | deletes records older than 7 d
                    ''                         | retention.bytes=10            | deletes records beyond 10 B per partition
                    ''                         | local.retention.ms=7          | ''
                    ''                         | cleanup.policy=               | ''
                    ''                         | cleanup.policy=compact,delete | deletes all but the last record of each key
                    ''                         | delete.retention.ms=0         | ''
                    cleanup.policy=compact     | retention.ms=7                | ''
                    cleanup.policy=compact     | cleanup.policy=delete         | deletes records older than 7 d
                    cleanup.policy=compact     | delete.retention.ms=1000      | deletes tombstones after 1 s
                    retention.ms=-1 cleanup.policy=compact              | cleanup.policy=delete      | ''
                    cleanup.policy=compact min.compaction.lag.ms=9000   | min.compaction.lag.ms=2000 | deletes all but the last record of each key after 2 s
                    remote.storage.enable=true | remote.storage.enable=false remote.log.delete.on.disable=true | deletes the records that only the object store has
                    """)
    void aChangeLosesWhatOnlyTheEarlierSettingsKeep(String earlier, String change, String losses) {
        var found = with(earlier + " " + change).lossesSince(with(earlier));

        assertThat(
                        found.stream()
                                .map(RecordRetention.Loss::description)
                                .collect(Collectors.joining(";")))
                .isEqualTo(losses);
    }

    private static RecordRetention with(String overrides) {
        var settings =
                new HashMap<>(
                        Map.of(
                                "cleanup.policy", "delete",
                                "retention.ms", "604800000",
                                "retention.bytes", "-1",
                                "delete.retention.ms", "86400000",
                                "min.compaction.lag.ms", "0"));
        for (var setting : overrides.split(" ", -1)) {
            var parts = setting.split("=", 2);
            settings.put(parts[0], parts[parts.length - 1]);
        }
        return RecordRetention.of(settings::get);
    }
}
