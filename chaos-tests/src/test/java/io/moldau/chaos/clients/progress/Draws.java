package io.moldau.chaos.clients.progress;

import java.util.SplittableRandom;

/// Draws the values of one generated application.
final class Draws {
    private final SplittableRandom random;

    Draws(long seed) {
        this.random = new SplittableRandom(seed);
    }

    boolean chance(double probability) {
        return random.nextDouble() < probability;
    }

    @SafeVarargs
    final <T> T oneOf(T... values) {
        return values[random.nextInt(values.length)];
    }

    int between(int min, int max) {
        return random.nextInt(min, max + 1);
    }

    /// Each order of magnitude is equally likely, and the bounds are more likely than other values.
    int scaled(int min, int max) {
        if (chance(0.15)) {
            return oneOf(min, max);
        }
        double value = Math.exp(random.nextDouble(Math.log(min + 1.0), Math.log(max + 1.0))) - 1;
        return Math.clamp(Math.round(value), min, max);
    }
}
