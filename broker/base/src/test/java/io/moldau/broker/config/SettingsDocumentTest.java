package io.moldau.broker.config;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.config.definition.ObjectStoreSettings;
import io.moldau.broker.config.definition.Setting;
import io.moldau.broker.config.definition.SettingTable;
import io.moldau.broker.config.definition.TopicSetting;
import io.moldau.testing.Checkout;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class SettingsDocumentTest {
    private static final Path FILE = Checkout.path("docs", "reference", "settings.md");

    /// With `-Dmoldau.docs.write`, the test regenerates the file first.
    @Test
    void documentMatchesTheSettingDefinitions() throws IOException {
        if (System.getProperty("moldau.docs.write") != null) {
            Files.createDirectories(FILE.getParent());
            Files.writeString(FILE, SettingsDocument.text());
        }

        assertThat(FILE).content().isEqualTo(SettingsDocument.text());
    }

    @Test
    void documentListsEverySetting() {
        var rows = SettingsDocument.text().lines().filter(line -> line.startsWith("| `")).toList();

        assertThat(SettingTable.topic())
                .allSatisfy(topic ->
                        assertThat(rows)
                                .anyMatch(row -> row.startsWith("| `" + topic.name() + "` |")));
        assertThat(SettingTable.broker())
                .filteredOn(setting -> !ObjectStoreSettings.OTHER_STORES.contains(setting))
                .allSatisfy(setting -> {
                    var name = "`" + setting.name() + "`";
                    assertThat(rows)
                            .anyMatch(row ->
                                    row.startsWith("| " + name + " |")
                                            || row.contains("| " + name + ", `")
                                            || (lastCell(row).contains(name)
                                                    && isTopicRow(row, setting)));
                });
    }

    private static String lastCell(String row) {
        return row.substring(row.lastIndexOf(" | "));
    }

    /// Returns true if the row is that of a topic setting with the same default.
    private static boolean isTopicRow(String row, Setting broker) {
        return SettingTable.topic().stream()
                .filter(topic -> row.startsWith("| `" + topic.name() + "` |"))
                .anyMatch(topic -> topic.setting().defaultValue().equals(broker.defaultValue()));
    }

    @Test
    void everyDescriptionIsASentenceThatFitsInATableCell() {
        var all =
                Stream.concat(
                        SettingTable.broker().stream(),
                        SettingTable.topic().stream().map(TopicSetting::setting));

        assertThat(all)
                .allMatch(setting ->
                        setting.documentation().endsWith(".")
                                && !setting.documentation().contains("|"));
    }
}
