package io.moldau.chaos.fuzz;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Random;

/// Random mutations of a byte array.
final class ByteMutations {
    private static final int[] BOUNDARY_VALUES = {
        Integer.MAX_VALUE, Integer.MIN_VALUE, -1, 0, 1, 1_000_001, 0x00ff_ffff, 10_001
    };
    private static final int FLIPS_MAX = 6;
    private static final int NOISE_BYTES_MAX = 64;

    private ByteMutations() {}

    /// Returns a copy with one to three mutations.
    static byte[] mutate(byte[] input, Random random) {
        var bytes = input.clone();
        for (int i = 1 + random.nextInt(3); i > 0; i--) {
            bytes = mutateOnce(bytes, random);
        }
        return bytes;
    }

    private static byte[] mutateOnce(byte[] bytes, Random random) {
        if (bytes.length == 0) {
            return noise(random);
        }
        return switch (random.nextInt(7)) {
            case 0 -> Arrays.copyOf(bytes, random.nextInt(bytes.length + 1));
            case 1 -> withBoundaryValue(bytes, random);
            case 2 -> withRepeat(bytes, random);
            case 3 -> withNoise(bytes, random);
            default -> flipped(bytes, random);
        };
    }

    private static byte[] flipped(byte[] bytes, Random random) {
        for (int i = 1 + random.nextInt(FLIPS_MAX); i > 0; i--) {
            bytes[random.nextInt(bytes.length)] ^= (byte) (1 << random.nextInt(Byte.SIZE));
        }
        return bytes;
    }

    /// Writes a boundary value at a random position, where it may be read as a count or a length.
    private static byte[] withBoundaryValue(byte[] bytes, Random random) {
        int value = BOUNDARY_VALUES[random.nextInt(BOUNDARY_VALUES.length)];
        if (bytes.length < Integer.BYTES) {
            bytes[0] = (byte) value;
        } else {
            int position = random.nextInt(bytes.length - Integer.BYTES + 1);
            ByteBuffer.wrap(bytes).putInt(position, value);
        }
        return bytes;
    }

    private static byte[] withRepeat(byte[] bytes, Random random) {
        int from = random.nextInt(bytes.length);
        int count = 1 + random.nextInt(Math.min(bytes.length - from, NOISE_BYTES_MAX));
        return inserted(bytes, from, Arrays.copyOfRange(bytes, from, from + count));
    }

    private static byte[] withNoise(byte[] bytes, Random random) {
        return inserted(bytes, random.nextInt(bytes.length), noise(random));
    }

    private static byte[] inserted(byte[] bytes, int position, byte[] more) {
        return ByteBuffer.allocate(bytes.length + more.length)
                .put(bytes, 0, position)
                .put(more)
                .put(bytes, position, bytes.length - position)
                .array();
    }

    private static byte[] noise(Random random) {
        var noise = new byte[1 + random.nextInt(NOISE_BYTES_MAX)];
        random.nextBytes(noise);
        return noise;
    }
}
