package io.coordkit.codec;

import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.DiscardUnknownFieldsParser;
import com.google.protobuf.GeneratedMessageLite;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.MessageLite;
import com.google.protobuf.Parser;
import io.coordkit.txn.Codec;
import io.coordkit.txn.PayloadReader;
import io.coordkit.txn.internal.StrictReader;
import java.io.IOException;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Collectors;

/** The codec of {@link ProtobufCodecs}. */
record ProtobufCodec<M extends MessageLite>(Parser<? extends MessageLite> parser, PayloadReader<M> reader)
        implements Codec<M>, StrictReader {
    @Override
    public M read(byte[] bytes) throws IOException {
        return reader.read(bytes);
    }

    @Override
    public byte[] write(M message) {
        String name = message.getClass().getName();
        if (!message.isInitialized()) {
            throw new IllegalArgumentException(name + " cannot be written, because a required field is not set");
        }
        byte[] bytes = new byte[message.getSerializedSize()];
        CodedOutputStream output = CodedOutputStream.newInstance(bytes);
        output.useDeterministicSerialization();
        try {
            message.writeTo(output);
        } catch (IOException e) {
            throw new IllegalArgumentException(name + " cannot be written", e);
        }
        return bytes;
    }

    @Override
    public String format() {
        return "binary protobuf"
                + emptyMessage()
                        .map(Message::getDescriptorForType)
                        .map(ProtobufCodec::describe)
                        .orElse("");
    }

    private static String describe(Descriptor type) {
        return " of " + type.getFullName() + " with the fields "
                + type.getFields().stream().map(ProtobufCodec::describe).collect(Collectors.joining(", "));
    }

    private static String describe(FieldDescriptor field) {
        return field.getName() + " = " + field.getNumber() + " (" + (field.isRepeated() ? "repeated " : "")
                + field.getType().name().toLowerCase(Locale.ROOT) + ")";
    }

    /** A field that is unknown, or is given twice, makes the bytes longer than the message that they give. */
    @Override
    public void requireStrict(byte[] bytes) throws IOException {
        Optional<Message> empty = emptyMessage();
        MessageLite message;
        try {
            message = empty.isEmpty()
                    ? parser.parseFrom(bytes)
                    : DiscardUnknownFieldsParser.wrap(empty.get().getParserForType())
                            .parseFrom(bytes);
        } catch (InvalidProtocolBufferException e) {
            throw new IOException("It is malformed, or lacks a required field", e);
        }
        if (message.getSerializedSize() != bytes.length) {
            throw new IOException("A field is unknown, is given twice, or is not encoded as protobuf would");
        }
        if (bytes.length == 0
                && empty.isPresent()
                && !empty.get().getDescriptorForType().getFields().isEmpty()) {
            throw new IOException("It is empty");
        }
    }

    /** Empty for the lite runtime, which has no descriptors, and lacks the class {@link Message}. */
    private Optional<Message> emptyMessage() {
        try {
            MessageLite empty = parser.parsePartialFrom(new byte[0]);
            return !(empty instanceof GeneratedMessageLite) && empty instanceof Message full
                    ? Optional.of(full)
                    : Optional.empty();
        } catch (InvalidProtocolBufferException e) { // only a parser of the application's own can reject that
            return Optional.empty();
        }
    }
}
