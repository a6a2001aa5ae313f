import static java.lang.constant.ConstantDescs.CD_Object;
import static java.lang.constant.ConstantDescs.CD_int;

import java.lang.classfile.ClassBuilder;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassModel;
import java.lang.classfile.ClassTransform;
import java.lang.classfile.CodeBuilder;
import java.lang.classfile.CodeElement;
import java.lang.classfile.constantpool.InvokeDynamicEntry;
import java.lang.classfile.instruction.InvokeDynamicInstruction;
import java.lang.constant.ClassDesc;
import java.lang.constant.MethodTypeDesc;
import java.lang.reflect.AccessFlag;
import java.util.ArrayList;
import java.util.List;

/// Writes out one class's switches over types. The JVM would generate a class for each when it is
/// first reached, which the start-up cache does not keep: some milliseconds, dozens of times before
/// a node's first answer, and ten more while clients wait for it to take over.
///
/// Each call of `java.lang.runtime.SwitchBootstraps.typeSwitch` whose labels are all classes becomes
/// the call of a private method with the same contract.
final class TypeSwitches {
    private static final ClassDesc BOOTSTRAPS = ClassDesc.of("java.lang.runtime.SwitchBootstraps");
    private static final MethodTypeDesc CHOICE = MethodTypeDesc.of(CD_int, CD_Object, CD_int);
    private static final int HIDDEN =
            ClassFile.ACC_PRIVATE | ClassFile.ACC_STATIC | ClassFile.ACC_SYNTHETIC;
    private static final int VALUE = 0;
    private static final int RESTART = 1;

    private final ClassModel owner;
    private final List<List<ClassDesc>> switches = new ArrayList<>();

    private TypeSwitches(ClassModel owner) {
        this.owner = owner;
    }

    static byte[] writtenOut(ClassFile classes, byte[] bytes) {
        var model = classes.parse(bytes);
        for (var constant : model.constantPool()) {
            if (constant instanceof InvokeDynamicEntry call && isOverClasses(call)) {
                var found = new TypeSwitches(model);
                return classes.transformClass(
                        model,
                        ClassTransform.transformingMethodBodies(found::replace)
                                .andThen(ClassTransform.endHandler(found::addMethods)));
            }
        }
        return bytes;
    }

    private static boolean isOverClasses(InvokeDynamicEntry call) {
        var bootstrap = call.bootstrap().bootstrapMethod().asSymbol();
        return bootstrap.owner().equals(BOOTSTRAPS)
                && bootstrap.methodName().equals("typeSwitch")
                && !call.typeSymbol().parameterType(VALUE).isPrimitive()
                && call.bootstrap().arguments().stream()
                        .map(label -> label.constantValue())
                        .allMatch(label -> label instanceof ClassDesc type && !type.isPrimitive());
    }

    private void replace(CodeBuilder code, CodeElement element) {
        if (element instanceof InvokeDynamicInstruction call
                && isOverClasses(call.invokedynamic())) {
            boolean inInterface = owner.flags().has(AccessFlag.INTERFACE);
            code.invokestatic(
                    owner.thisClass().asSymbol(), name(switches.size()), CHOICE, inInterface);
            switches.add(call.bootstrapArgs().stream().map(ClassDesc.class::cast).toList());
        } else {
            code.with(element);
        }
    }

    private static String name(int number) {
        return "typeSwitch$" + number;
    }

    private void addMethods(ClassBuilder built) {
        for (int i = 0; i < switches.size(); i++) {
            var labels = switches.get(i);
            built.withMethodBody(name(i), CHOICE, HIDDEN, code -> choose(code, labels));
        }
    }

    /// The index of the first label that fits the value, from where a guard has said no; their
    /// number where none does; -1 for null.
    private static void choose(CodeBuilder code, List<ClassDesc> labels) {
        var present = code.newLabel();
        code.aload(VALUE).ifnonnull(present).iconst_m1().ireturn().labelBinding(present);
        for (int i = 0; i < labels.size(); i++) {
            var next = code.newLabel();
            code.iload(RESTART).loadConstant(i).if_icmpgt(next);
            code.aload(VALUE).instanceOf(labels.get(i)).ifeq(next);
            code.loadConstant(i).ireturn().labelBinding(next);
        }
        code.loadConstant(labels.size()).ireturn();
    }
}
