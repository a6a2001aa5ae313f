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
        // In these tables, only the cells for names have settings in code spans.
        var rows =
                SettingsDocument.text()
                        .lines()
                        .dropWhile(line -> !line.startsWith("## "))
                        .takeWhile(line -> !line.equals("## Ignored settings"))
                        .filter(line -> line.startsWith("| `"))
                        .toList();

        assertThat(
                        Stream.concat(
                                SettingTable.broker().stream()
                                        .filter(setting ->
                                                !ObjectStoreSettings.OTHER_STORES.contains(setting))
                                        .map(Setting::name),
                                SettingTable.topic().stream().map(TopicSetting::name)))
                .allSatisfy(
                        name -> assertThat(rows).anyMatch(row -> row.contains(" `" + name + "`")));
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
