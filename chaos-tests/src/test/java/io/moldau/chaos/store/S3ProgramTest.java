package io.moldau.chaos.store;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class S3ProgramTest {
    @TempDir Path root;

    private Path create(String name) throws IOException {
        var file = root.resolve(name);
        Files.createDirectories(file.getParent());
        return Files.createFile(file);
    }

    @Test
    void minioOnTheSearchPathIsPreferredToTheServerOfTheCheckout() throws IOException {
        var moldau = root.resolve("deploy/target/moldau");
        var jars = create("chaos-tests/target/clients/s3proxy/s3proxy-4.1.0.jar").getParent();
        var minio = create("bin/minio");
        assertThat(minio.toFile().setExecutable(true)).isTrue();

        assertThat(S3Program.find(minio.getParent().toString(), moldau))
                .contains(new S3Program(minio));
        assertThat(S3Program.find("", moldau)).contains(new S3Program(jars));
    }

    @Test
    void otherFilesAndDirectoriesAreNotServers() throws IOException {
        assertThat(S3Program.at(create("lib/other.jar"))).isEmpty();
        assertThat(S3Program.at(root.resolve("lib"))).isEmpty();
        assertThat(S3Program.at(root.resolve("missing"))).isEmpty();
    }
}
