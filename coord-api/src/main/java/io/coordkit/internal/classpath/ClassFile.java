package io.coordkit.internal.classpath;

import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * What a class file declares, and what it links to (Java Virtual Machine Specification, chapter 4). Classes have names
 * such as {@code java/lang/String}.
 */
record ClassFile(List<String> supertypes, Set<Member> members, List<String> usedClasses, List<MemberUse> usedMembers) {
    private static final int MAGIC_AND_VERSION = 8;
    private static final int CLASS = 7;
    private static final int FIELD = 9;
    private static final int METHOD = 10;
    private static final int INTERFACE_METHOD = 11;
    private static final int NAME_AND_TYPE = 12;

    /** A field, a method or a constructor. */
    record Member(String name, String descriptor) {}

    record MemberUse(String owner, Member member) {}

    static ClassFile read(InputStream content) throws IOException {
        DataInputStream input = new DataInputStream(new BufferedInputStream(content));
        input.skipNBytes(MAGIC_AND_VERSION);
        ConstantPool pool = new ConstantPool(input);
        input.skipNBytes(4); // its access flags and its own name
        List<String> supertypes = new ArrayList<>();
        int superclass = input.readUnsignedShort();
        if (superclass != 0) {
            supertypes.add(pool.className(superclass));
        }
        for (int left = input.readUnsignedShort(); left > 0; left--) {
            supertypes.add(pool.className(input.readUnsignedShort()));
        }
        Set<Member> members = new HashSet<>(readMembers(input, pool)); // the fields
        members.addAll(readMembers(input, pool));
        return new ClassFile(supertypes, members, pool.classes(), pool.memberUses());
    }

    private static List<Member> readMembers(DataInputStream input, ConstantPool pool) throws IOException {
        List<Member> members = new ArrayList<>();
        for (int left = input.readUnsignedShort(); left > 0; left--) {
            input.skipNBytes(2); // the access flags
            members.add(pool.member(input.readUnsignedShort(), input.readUnsignedShort()));
            for (int attributes = input.readUnsignedShort(); attributes > 0; attributes--) {
                input.skipNBytes(2); // the name
                input.skipNBytes(input.readInt());
            }
        }
        return members;
    }

    /** An entry is a text, or has up to two indexes of other entries. */
    private static final class ConstantPool {
        private final int[] tags;
        private final String[] texts;
        private final int[] first;
        private final int[] second;

        ConstantPool(DataInputStream input) throws IOException {
            int size = input.readUnsignedShort();
            tags = new int[size];
            texts = new String[size];
            first = new int[size];
            second = new int[size];
            for (int i = 1; i < size; i++) {
                tags[i] = input.readUnsignedByte();
                switch (tags[i]) {
                    case 1 -> texts[i] = input.readUTF();
                    case CLASS -> first[i] = input.readUnsignedShort();
                    case FIELD, METHOD, INTERFACE_METHOD, NAME_AND_TYPE -> {
                        first[i] = input.readUnsignedShort();
                        second[i] = input.readUnsignedShort();
                    }
                    case 8, 16, 19, 20 -> input.skipNBytes(2);
                    case 15 -> input.skipNBytes(3);
                    case 3, 4, 17, 18 -> input.skipNBytes(4);
                    case 5, 6 -> { // a long or a double takes two places
                        input.skipNBytes(8);
                        i++;
                    }
                    default -> throw new IOException("Unknown tag " + tags[i] + " in a constant pool");
                }
            }
        }

        String className(int index) {
            return texts[first[index]];
        }

        Member member(int name, int descriptor) {
            return new Member(texts[name], texts[descriptor]);
        }

        List<String> classes() {
            List<String> classes = new ArrayList<>();
            for (int i = 1; i < tags.length; i++) {
                if (tags[i] == CLASS) {
                    classes.add(className(i));
                }
            }
            return classes;
        }

        List<MemberUse> memberUses() {
            List<MemberUse> uses = new ArrayList<>();
            for (int i = 1; i < tags.length; i++) {
                if (tags[i] == FIELD || tags[i] == METHOD || tags[i] == INTERFACE_METHOD) {
                    int nameAndType = second[i];
                    uses.add(new MemberUse(className(first[i]), member(first[nameAndType], second[nameAndType])));
                }
            }
            return uses;
        }
    }
}
