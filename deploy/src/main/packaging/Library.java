import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/// A line of `libraries.txt`, whose header describes the fields.
record Library(String name, String license, String text, List<String> prefixes) {
    private static final Pattern NATIVE = Pattern.compile(".*/(.*\\.(so[.\\d]*|dylib|jnilib|dll))");
    private static final Pattern CODE =
            Pattern.compile(
                    "(?:.*/(?:shaded|thirdparty|vendor)|/META-INF/versions/\\d+)?"
                            + "/(.*\\.(class|jar|m?js|css|wasm))");

    static List<Library> readAll(Path file) throws IOException {
        return Files.readAllLines(file).stream()
                .filter(line -> !line.isBlank() && !line.startsWith("#"))
                .map(Library::parse)
                .toList();
    }

    private static Library parse(String line) {
        var fields = line.strip().split(" *\\| *");
        if (fields.length != 4) {
            throw new IllegalArgumentException("expected four fields in libraries.txt: " + line);
        }
        return new Library(fields[0], fields[1], fields[2], List.of(fields[3].split(" +")));
    }

    /// Returns the part of a jar entry's name that the prefixes match, or empty if the entry is not
    /// code of a library.
    static Optional<String> codeName(String entry) {
        for (var pattern : List.of(NATIVE, CODE)) {
            var matcher = pattern.matcher("/" + entry);
            if (matcher.matches()) {
                return Optional.of(matcher.group(1)).filter(name -> !name.startsWith("io/moldau/"));
            }
        }
        return Optional.empty();
    }

    boolean contains(String codeName) {
        for (var prefix : prefixes) {
            if (codeName.startsWith(prefix)) {
                return true;
            }
        }
        return false;
    }
}
