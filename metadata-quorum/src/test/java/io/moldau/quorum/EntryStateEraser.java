package io.moldau.quorum;

/// Makes the bytes that a leader sends on one connection look as they do to or from a node of the
/// previous release, which ignores the number of an open or entry message and sends 0. Connections
/// other than a `QuorumStream` pass unchanged.
final class EntryStateEraser {
    private static final long QUORUM_PREAMBLE = 0xF74D4C46_FFFFFFFEL;
    private static final int OPEN_TYPE = 0;
    private static final int ENTRY_TYPE = 1;

    private enum Field {
        PREAMBLE,
        FRAME_LENGTH,
        TYPE,
        NUMBER,
        BODY_LENGTH,
        BODY,
        OTHER_PROTOCOL
    }

    private Field field = Field.PREAMBLE;
    private long fieldRemaining = Long.BYTES;
    private long value;
    private long frameRemaining;
    private long type;

    /// @return the number of states that were erased
    int erase(byte[] bytes, int count) {
        int erased = 0;
        for (int i = 0; i < count && field != Field.OTHER_PROTOCOL; i++) {
            if (field == Field.NUMBER
                    && (type == OPEN_TYPE || type == ENTRY_TYPE)
                    && bytes[i] != 0) {
                bytes[i] = 0;
                erased += type == ENTRY_TYPE ? 1 : 0;
            }
            value = value << Byte.SIZE | Byte.toUnsignedInt(bytes[i]);
            frameRemaining--;
            if (--fieldRemaining == 0) {
                onFieldEnd();
            }
        }
        return erased;
    }

    private void onFieldEnd() {
        switch (field) {
            case PREAMBLE ->
                    expect(
                            value == QUORUM_PREAMBLE ? Field.FRAME_LENGTH : Field.OTHER_PROTOCOL,
                            Integer.BYTES);
            case FRAME_LENGTH -> {
                frameRemaining = value;
                expectMessage();
            }
            case TYPE -> {
                type = value;
                expect(Field.NUMBER, Long.BYTES);
            }
            case NUMBER -> expect(Field.BODY_LENGTH, Integer.BYTES);
            case BODY_LENGTH -> {
                if (value == 0) {
                    expectMessage();
                } else {
                    expect(Field.BODY, value);
                }
            }
            case BODY, OTHER_PROTOCOL -> expectMessage();
        }
    }

    private void expectMessage() {
        if (frameRemaining == 0) {
            expect(Field.FRAME_LENGTH, Integer.BYTES);
        } else {
            expect(Field.TYPE, 1);
        }
    }

    private void expect(Field next, long bytes) {
        field = next;
        fieldRemaining = bytes;
        value = 0;
    }
}
