package io.moldau.broker.net;

import io.moldau.broker.api.Auditor;
import io.moldau.broker.api.ClientConnection;
import io.moldau.broker.quota.ClientQuotaUsage;
import io.moldau.broker.quota.FetchQuota;
import io.moldau.broker.quota.MutationQuota;
import io.moldau.broker.security.SaslAuthenticator;
import io.moldau.broker.shard.ResponseMemory;
import io.moldau.broker.shard.WorkTime;
import io.netty.channel.Channel;
import io.netty.util.concurrent.Future;
import io.netty.util.concurrent.GenericFutureListener;
import io.netty.util.concurrent.Promise;
import java.net.InetSocketAddress;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.jspecify.annotations.Nullable;

/// The [ClientConnection] that request handlers see for a Netty channel.
final class NettyClientConnection implements ClientConnection {
    /// The expected cost of a timer, which usually sends a response. Thousands can be due at once.
    private static final long TIMER_NANOS = 25_000;

    private static final AtomicLong LAST_NUMBER = new AtomicLong();

    private final long number = LAST_NUMBER.incrementAndGet();
    private final String listener;
    private final Channel channel;
    private final InetSocketAddress clientAddress;
    private final InetSocketAddress localAddress;
    private final Optional<SaslAuthenticator> saslAuthenticator;
    private final Runnable closeAfterResponses;
    private final Promise<Void> ended;
    private final Auditor auditor;
    private volatile KafkaPrincipal principal = KafkaPrincipal.ANONYMOUS;
    private final ConnectionWork work;
    private final ResponseMemory responseMemory;
    private FetchQuota fetchQuota = FetchQuota.UNLIMITED;
    private MutationQuota mutationQuota = MutationQuota.UNLIMITED;
    private volatile @Nullable LastFetch lastFetch;
    private volatile boolean hasFetchedRecords;
    private volatile boolean hasAskedForEarliest;
    private volatile String softwareName = UNKNOWN_SOFTWARE;
    private volatile String softwareVersion = UNKNOWN_SOFTWARE;

    /// @param closeAfterResponses the task that [#close()] runs on the event loop
    NettyClientConnection(
            String listener,
            Channel channel,
            InetSocketAddress clientAddress,
            InetSocketAddress localAddress,
            Optional<SaslAuthenticator> saslAuthenticator,
            Auditor auditor,
            ConnectionWork work,
            ResponseMemory responseMemory,
            Runnable closeAfterResponses) {
        this.work = work;
        this.responseMemory = responseMemory;
        this.auditor = auditor;
        this.listener = listener;
        this.channel = channel;
        this.clientAddress = clientAddress;
        this.localAddress = localAddress;
        this.saslAuthenticator = saslAuthenticator;
        this.closeAfterResponses = closeAfterResponses;
        this.ended = channel.eventLoop().newPromise();
    }

    @Override
    public String listener() {
        return listener;
    }

    @Override
    public long number() {
        return number;
    }

    @Override
    public InetSocketAddress clientAddress() {
        return clientAddress;
    }

    @Override
    public InetSocketAddress localAddress() {
        return localAddress;
    }

    @Override
    public Optional<SaslAuthenticator> saslAuthenticator() {
        return saslAuthenticator;
    }

    @Override
    public Auditor auditor() {
        return auditor;
    }

    @Override
    public KafkaPrincipal principal() {
        return principal;
    }

    /// Sets the principal after authentication.
    void setPrincipal(KafkaPrincipal authenticated) {
        principal = authenticated;
    }

    @Override
    public Executor eventLoop() {
        return channel.eventLoop();
    }

    @Override
    public Runnable schedule(long delayMs, Runnable task) {
        Runnable due = () -> work.runOrYield(TIMER_NANOS, task);
        var timer = channel.eventLoop().schedule(due, delayMs, TimeUnit.MILLISECONDS);
        return () -> timer.cancel(false);
    }

    @Override
    public void clientSoftware(String name, String version) {
        softwareName = name;
        softwareVersion = version;
    }

    @Override
    public String clientSoftwareName() {
        return softwareName;
    }

    @Override
    public String clientSoftwareVersion() {
        return softwareVersion;
    }

    /// Sets the quotas of the request that is about to be handled. Must run on the event loop.
    void setQuotas(ClientQuotaUsage usage) {

        fetchQuota = usage.fetchQuota();
        mutationQuota = usage.mutationQuota();
    }

    @Override
    public FetchQuota fetchQuota() {
        return fetchQuota;
    }

    record LastFetch(Uuid topicId, boolean readCommitted, long atNanos) {}

    @Override
    public void onFetch(Uuid topicId, boolean readCommitted) {
        lastFetch = new LastFetch(topicId, readCommitted, System.nanoTime());
    }

    @Override
    public void onRecordsFetched() {
        hasFetchedRecords = true;
    }

    @Override
    public void onEarliestOffsetLookup() {
        hasAskedForEarliest = true;
    }

    boolean hasAskedForEarliest() {
        return hasAskedForEarliest;
    }

    boolean hasFetchedRecords() {
        return hasFetchedRecords;
    }

    @Nullable LastFetch lastFetch() {
        return lastFetch;
    }

    @Override
    public MutationQuota mutationQuota() {
        return mutationQuota;
    }

    @Override
    public WorkTime workTime() {
        return work.time();
    }

    @Override
    public ResponseMemory responseMemory() {
        return responseMemory;
    }

    @Override
    public Executor requestExecutor() {
        return work.requestExecutor();
    }

    @Override
    public Executor workers() {
        return work.workers();
    }

    @Override
    public Runnable onEnd(Runnable task) {
        GenericFutureListener<Future<Void>> listener = _ -> task.run();
        ended.addListener(listener);
        return () -> ended.removeListener(listener);
    }

    void end() {
        ended.trySuccess(null);
    }

    @Override
    public void close() {
        channel.eventLoop().execute(closeAfterResponses);
    }
}
