package io.coordkit.internal.classpath;

import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.List;

/** Reads which classes a class file links to, from its constant pool (Java Virtual Machine Specification, 4.4). */
final class ClassReferences {
    private static final int MAGIC_AND_VERSION = 8;

    private ClassReferences() {}

    /** Returns names such as {@code java/lang/String}. */
    static List<String> in(InputStream classFile) throws IOException {
        DataInputStream input = new DataInputStream(new BufferedInputStream(classFile));
        input.skipNBytes(MAGIC_AND_VERSION);
        String[] texts = new String[input.readUnsignedShort()];
        List<Integer> names = new ArrayList<>();
        for (int i = 1; i < texts.length; i++) {
            int tag = input.readUnsignedByte();
            switch (tag) {
                case 1 -> texts[i] = input.readUTF();
                case 7 -> names.add(input.readUnsignedShort());
                case 8, 16, 19, 20 -> input.skipNBytes(2);
                case 15 -> input.skipNBytes(3);
                case 3, 4, 9, 10, 11, 12, 17, 18 -> input.skipNBytes(4);
                case 5, 6 -> { // a long or a double takes two places
                    input.skipNBytes(8);
                    i++;
                }
                default -> throw new IOException("Unknown tag " + tag + " in a constant pool");
            }
        }
        return names.stream().map(index -> texts[index]).toList();
    }
}
