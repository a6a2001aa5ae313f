package io.moldau.cli;

import io.moldau.cli.common.CliException;
import io.moldau.cli.common.ExitStatus;
import io.moldau.cli.common.MoldauCommand;
import java.io.IOException;
import picocli.CommandLine.Command;

@Command(
        name = "licenses",
        description =
                "Print the licenses and notices of Moldau and the libraries that it contains.")
final class LicensesCommand extends MoldauCommand {
    @Override
    protected int run() throws IOException {
        try (var text = LicensesCommand.class.getResourceAsStream("/META-INF/LICENSES.txt")) {
            if (text == null) {
                throw CliException.failure(
                        "Only the packaged executable contains the licenses. Build it with: ./mvnw package -DskipTests");
            }
            text.transferTo(session().rawOut());
            session().rawOut().flush();
        }
        return ExitStatus.OK;
    }
}
