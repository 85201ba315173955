import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.LocalDateTime;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import java.util.zip.ZipOutputStream;
import org.objectweb.asm.ClassReader;
import org.objectweb.asm.ClassVisitor;
import org.objectweb.asm.ClassWriter;
import org.objectweb.asm.FieldVisitor;
import org.objectweb.asm.MethodVisitor;
import org.objectweb.asm.Opcodes;

/**
 * Writes MODULE/api.jar, with which japicmp compares each build: the public classes for applications and the classes that these name, without
 * code. The arguments are the folder with the jars of a release, and the root of the repository.
 */
public final class Signatures {
    private static final List<String> MODULES = List.of("record", "client", "testing");
    private static final Pattern FOR_APPLICATIONS = Pattern.compile("io/holdfast/(client|testing)/\\w+");
    private static final Pattern CLASS_NAME = Pattern.compile("io/holdfast/[\\w/$]+");
    private static final LocalDateTime FIXED_TIME = LocalDateTime.of(2000, 1, 1, 0, 0);

    private record Compiled(String module, ClassReader reader) {}

    public static void main(String[] arguments) throws IOException {
        Map<String, Compiled> classes = read(Path.of(arguments[0]));
        Map<String, byte[]> api = api(classes);
        for (String module : MODULES) {
            try (ZipOutputStream jar =
                    new ZipOutputStream(Files.newOutputStream(Path.of(arguments[1], module, "api.jar")))) {
                for (String name : api.keySet()) {
                    if (classes.get(name).module.equals(module)) {
                        ZipEntry entry = new ZipEntry(name + ".class");
                        entry.setTimeLocal(FIXED_TIME);
                        jar.putNextEntry(entry);
                        jar.write(api.get(name));
                    }
                }
            }
        }
    }

    private static Map<String, Compiled> read(Path jars) throws IOException {
        Map<String, Compiled> classes = new HashMap<>();
        for (String module : MODULES) {
            try (ZipFile jar = new ZipFile(jars.resolve("holdfast-" + module + ".jar").toFile())) {
                for (ZipEntry entry : Collections.list(jar.entries())) {
                    if (entry.getName().endsWith(".class")) {
                        ClassReader reader = new ClassReader(jar.getInputStream(entry));
                        classes.put(reader.getClassName(), new Compiled(module, reader));
                    }
                }
            }
        }
        return classes;
    }

    private static Map<String, byte[]> api(Map<String, Compiled> classes) {
        Deque<String> named = new ArrayDeque<>();
        classes.forEach((name, compiled) -> {
            if (FOR_APPLICATIONS.matcher(name).matches() && isVisible(compiled.reader.getAccess())) {
                named.add(name);
            }
        });
        Map<String, byte[]> api = new TreeMap<>();
        while (!named.isEmpty()) {
            String name = named.remove();
            if (classes.containsKey(name) && !api.containsKey(name)) {
                byte[] signatures = signatures(classes.get(name).reader);
                api.put(name, signatures);
                CLASS_NAME
                        .matcher(new String(signatures, StandardCharsets.ISO_8859_1))
                        .results()
                        .forEach(other -> named.add(other.group()));
            }
        }
        return api;
    }

    private static byte[] signatures(ClassReader reader) {
        ClassWriter writer = new ClassWriter(0);
        reader.accept(
                new ClassVisitor(Opcodes.ASM9, writer) {
                    @Override
                    public void visitNestMember(String member) {}

                    @Override
                    public void visitInnerClass(String name, String outer, String inner, int access) {
                        boolean isOwn = name.equals(reader.getClassName());
                        if (isOwn || (reader.getClassName().equals(outer) && isVisible(access))) {
                            super.visitInnerClass(name, outer, inner, access);
                        }
                    }

                    @Override
                    public FieldVisitor visitField(int access, String name, String type, String generic, Object value) {
                        return isVisible(access) ? super.visitField(access, name, type, generic, value) : null;
                    }

                    @Override
                    public MethodVisitor visitMethod(
                            int access, String name, String type, String generic, String[] exceptions) {
                        return isVisible(access) ? super.visitMethod(access, name, type, generic, exceptions) : null;
                    }
                },
                ClassReader.SKIP_CODE | ClassReader.SKIP_DEBUG);
        return writer.toByteArray();
    }

    private static boolean isVisible(int access) {
        return (access & (Opcodes.ACC_PUBLIC | Opcodes.ACC_PROTECTED)) != 0;
    }
}
