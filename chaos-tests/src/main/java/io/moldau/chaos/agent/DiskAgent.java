package io.moldau.chaos.agent;

import static java.lang.constant.ConstantDescs.CD_int;
import static java.lang.constant.ConstantDescs.CD_long;
import static java.lang.constant.ConstantDescs.CD_void;

import java.lang.classfile.ClassBuilder;
import java.lang.classfile.ClassElement;
import java.lang.classfile.ClassFile;
import java.lang.classfile.CodeBuilder;
import java.lang.classfile.CodeModel;
import java.lang.classfile.MethodModel;
import java.lang.classfile.instruction.ReturnInstruction;
import java.lang.constant.ClassDesc;
import java.lang.constant.MethodTypeDesc;
import java.lang.instrument.ClassFileTransformer;
import java.lang.instrument.Instrumentation;
import java.lang.instrument.UnmodifiableClassException;
import java.security.ProtectionDomain;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/// Inserts calls of [DiskHooks] into the JDK's implementation of `java.nio`. The class is loaded by
/// the bootstrap class loader, so it may use only the JDK, and it must not have nested classes.
public final class DiskAgent implements ClassFileTransformer {
    private static final String CHANNELS = "sun/nio/ch/UnixFileDispatcherImpl";
    private static final String PATHS = "sun/nio/fs/UnixNativeDispatcher";
    private static final String STORES = "sun/nio/fs/UnixFileStore";
    private static final String FILES = "java/io/File";

    private static final Map<String, Set<String>> METHODS =
            Map.of(
                    CHANNELS,
                    Set.of("write", "pwrite", "writev", "truncate", "force"),
                    PATHS,
                    Set.of("open", "link", "unlink", "rename", "mkdir", "rmdir"),
                    STORES,
                    Set.of("getUsableSpace"),
                    FILES,
                    Set.of("getFreeSpace", "getUsableSpace"));

    private static final ClassDesc HOOKS = ClassDesc.of(DiskHooks.class.getName());
    private static final ClassDesc PATH = ClassDesc.of("java.nio.file.Path");

    private static boolean isInstalled;

    private final Set<String> transformedMethods = ConcurrentHashMap.newKeySet();

    private DiskAgent() {}

    /// The JVM calls this each time the agent is loaded.
    public static synchronized void agentmain(String arguments, Instrumentation instrumentation)
            throws ClassNotFoundException, UnmodifiableClassException {
        DiskHooks.activate(arguments);
        if (!isInstalled) {
            new DiskAgent().install(instrumentation);
            isInstalled = true;
        }
    }

    /// Fails unless every method was found, because the JVM ignores the exceptions of a
    /// transformer, and a fault without an effect would pass.
    private void install(Instrumentation instrumentation)
            throws ClassNotFoundException, UnmodifiableClassException {
        instrumentation.addTransformer(this, true);
        for (var owner : METHODS.entrySet()) {
            transformedMethods.clear(); // Two classes have a method of the same name.
            instrumentation.retransformClasses(Class.forName(owner.getKey().replace('/', '.')));
            if (!transformedMethods.containsAll(owner.getValue())) {
                throw new IllegalStateException(
                        "cannot intercept %s of %s in this Java version"
                                .formatted(owner.getValue(), owner.getKey()));
            }
        }
    }

    @Override
    public byte @Nullable [] transform(
            @Nullable ClassLoader loader,
            String className,
            @Nullable Class<?> redefined,
            ProtectionDomain domain,
            byte[] bytes) {
        var names = redefined == null ? null : METHODS.get(className);
        if (names == null) {
            return null;
        }
        var model = ClassFile.of().parse(bytes);
        var transformed =
                ClassFile.of()
                        .transformClass(
                                model, (type, member) -> transform(className, type, member));
        model.methods().stream()
                .filter(method -> method.code().isPresent() && names.contains(nameOf(method)))
                .forEach(method -> transformedMethods.add(nameOf(method)));
        return transformed;
    }

    private static void transform(String owner, ClassBuilder type, ClassElement member) {
        var names = METHODS.getOrDefault(owner, Set.of());
        if (!(member instanceof MethodModel method) || !names.contains(nameOf(method))) {
            type.with(member);
            return;
        }
        type.transformMethod(
                method,
                (builder, element) -> {
                    if (element instanceof CodeModel code) {
                        builder.withCode(body -> rewrite(owner, nameOf(method), code, body));
                    } else {
                        builder.with(element);
                    }
                });
    }

    private static String nameOf(MethodModel method) {
        return method.methodName().stringValue();
    }

    private static void rewrite(String owner, String method, CodeModel code, CodeBuilder body) {
        switch (method) {
            case "write", "pwrite", "writev", "truncate" -> callWithDescriptor(body, "beforeWrite");
            case "force" -> callWithDescriptor(body, "beforeSync");
            case "open" ->
                    body.aload(0)
                            .iload(1)
                            .invokestatic(
                                    HOOKS, "beforeOpen", MethodTypeDesc.of(CD_void, PATH, CD_int));
            // The difference between the two would otherwise look like reserved blocks.
            case "getUsableSpace", "getFreeSpace" -> {
                limitSpace(owner, code, body);
                return;
            }
            default ->
                    body.aload(0)
                            .invokestatic(HOOKS, "beforeChange", MethodTypeDesc.of(CD_void, PATH));
        }
        code.forEach(body);
    }

    private static void callWithDescriptor(CodeBuilder body, String hook) {
        body.aload(1)
                .invokestatic(
                        ClassDesc.of("sun.nio.ch.IOUtil"),
                        "fdVal",
                        MethodTypeDesc.of(CD_int, ClassDesc.of("java.io.FileDescriptor")))
                .invokestatic(HOOKS, hook, MethodTypeDesc.of(CD_void, CD_int));
    }

    private static void limitSpace(String owner, CodeModel code, CodeBuilder body) {
        var type = ClassDesc.ofInternalName(owner);
        for (var element : code) {
            if (element instanceof ReturnInstruction) {
                body.aload(0);
                if (owner.equals(FILES)) {
                    body.invokevirtual(type, "toPath", MethodTypeDesc.of(PATH));
                } else {
                    body.getfield(type, "file", ClassDesc.of("sun.nio.fs.UnixPath"));
                }
                body.invokestatic(HOOKS, "usableBytes", MethodTypeDesc.of(CD_long, CD_long, PATH));
            }
            body.with(element);
        }
    }
}
