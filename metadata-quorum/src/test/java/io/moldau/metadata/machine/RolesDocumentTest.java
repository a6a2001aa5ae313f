package io.moldau.metadata.machine;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.metadata.BalancerCommand;
import io.moldau.metadata.MetadataCommand;
import io.moldau.proto.backup.BackupChange;
import io.moldau.proto.link.LinkChange;
import io.moldau.proto.tiering.TieringChange;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Locale;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class RolesDocumentTest {
    @Test
    void listsEveryCommand() throws IOException {
        var page = Files.readString(Path.of("../docs/internals/roles.md"));
        var commands =
                Stream.of(MetadataCommand.class, BalancerCommand.class)
                        .flatMap(RolesDocumentTest::records);
        var kinds =
                Stream.<Enum<?>[]>of(
                                LinkChange.KindCase.values(),
                                TieringChange.KindCase.values(),
                                BackupChange.KindCase.values())
                        .flatMap(Arrays::stream)
                        .map(kind -> kind.name().toLowerCase(Locale.ROOT))
                        .filter(name -> !name.equals("kind_not_set"));

        assertThat(Stream.concat(commands, kinds).filter(name -> !page.contains("`" + name + "`")))
                .isEmpty();
    }

    private static Stream<String> records(Class<?> type) {
        return type.isSealed()
                ? Arrays.stream(type.getPermittedSubclasses()).flatMap(RolesDocumentTest::records)
                : Stream.of(type.getSimpleName());
    }
}
