package io.moldau.broker.admin.rest;

import io.moldau.broker.admin.records.BatchProducer;
import io.moldau.broker.admin.records.RecordCodecs;
import io.moldau.env.Clock;
import org.jspecify.annotations.NullMarked;

/// What the requests of a node share.
@NullMarked
record RestBackend(
        BatchProducer producer,
        ThrottledUsers throttled,
        RecordCodecs codecs,
        Clock clock,
        int bodyBytesMax) {}
