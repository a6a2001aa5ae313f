package io.moldau.testing;

import static java.util.stream.Collectors.toSet;

import java.io.IOException;
import java.lang.classfile.AttributedElement;
import java.lang.classfile.Attributes;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassModel;
import java.lang.classfile.constantpool.ClassEntry;
import java.lang.classfile.constantpool.MemberRefEntry;
import java.net.URI;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;

/// What one class file refers to. Unlike import statements, this includes qualified names and
/// inferred types. A nested class has the name of its top-level class.
///
/// @param types the qualified names of the classes that it uses
record ClassReferences(String name, Set<String> types, ClassModel model) {
    private static final Pattern TYPE = Pattern.compile("L([a-z]\\w*/[\\w/]+)");

    static ClassReferences parse(byte[] classFile) {
        var model = ClassFile.of().parse(classFile);
        var types = new HashSet<String>();
        for (var entry : model.constantPool()) {
            if (entry instanceof ClassEntry type) {
                if (type.asInternalName().startsWith("[")) {
                    addTypes(type.asInternalName(), types);
                } else {
                    types.add(nameOf(type));
                }
            }
        }
        addDeclared(model, "", types);
        model.fields().forEach(each -> addDeclared(each, each.fieldType().stringValue(), types));
        model.methods().forEach(each -> addDeclared(each, each.methodType().stringValue(), types));
        return new ClassReferences(nameOf(model.thisClass()), types, model);
    }

    /// Reads the classes that were compiled from the main sources of a module.
    static List<ClassReferences> ofModule(Path module) throws IOException {
        var root = module.resolve("src/main/java");
        var sources =
                Checkout.sources(module, "main").stream()
                        .filter(file -> !file.endsWith("package-info.java"))
                        .map(file -> root.relativize(file).toString())
                        .collect(toSet());
        var sample = sources.iterator().next().replace(".java", ".class");
        var url = ClassReferences.class.getResource("/" + sample).toString();
        var location = Path.of(URI.create(url.replaceAll("^jar:|!?/" + sample + "$", "")));
        if (Files.isDirectory(location)) {
            return read(location, sources);
        }
        try (var jar = FileSystems.newFileSystem(location)) {
            return read(jar.getPath("/"), sources);
        }
    }

    /// Returns the fields and methods that it uses, such as `java.lang.System.nanoTime()J`.
    List<String> members() {
        var members = new ArrayList<String>();
        for (var entry : model.constantPool()) {
            if (entry instanceof MemberRefEntry member) {
                var type = member.type().stringValue();
                var name = nameOf(member.owner()) + "." + member.name().stringValue();
                members.add(type.startsWith("(") ? name + type : name);
            }
        }
        return members;
    }

    static String packageOf(String type) {
        return type.substring(0, type.lastIndexOf('.'));
    }

    private static List<ClassReferences> read(Path root, Set<String> sources) throws IOException {
        var classes = new ArrayList<ClassReferences>();
        for (var parent :
                sources.stream().map(file -> Path.of(file).getParent()).collect(toSet())) {
            try (var files = Files.newDirectoryStream(root.resolve(parent.toString()), "*.class")) {
                for (var file : files) {
                    var parsed = parse(Files.readAllBytes(file));
                    var source = parsed.model.findAttribute(Attributes.sourceFile()).orElseThrow();
                    if (sources.contains(parent + "/" + source.sourceFile().stringValue())) {
                        classes.add(parsed);
                    }
                }
            }
        }
        return classes;
    }

    private static void addDeclared(
            AttributedElement element, String descriptor, Set<String> types) {
        addTypes(descriptor, types);
        element.findAttribute(Attributes.signature())
                .ifPresent(generic -> addTypes(generic.signature().stringValue(), types));
        element.findAttribute(Attributes.runtimeVisibleAnnotations())
                .ifPresent(all ->
                        all.annotations()
                                .forEach(each -> addTypes(each.className().stringValue(), types)));
    }

    private static void addTypes(String signature, Set<String> types) {
        var matcher = TYPE.matcher(signature);
        while (matcher.find()) {
            types.add(matcher.group(1).replace('/', '.'));
        }
    }

    private static String nameOf(ClassEntry type) {
        var name = type.asInternalName();
        int nested = name.indexOf('$');
        return (nested < 0 ? name : name.substring(0, nested)).replace('/', '.');
    }
}
