package io.moldau.cli.apply;

import io.moldau.broker.quota.value.QuotaEntities;
import io.moldau.broker.quota.value.QuotaValues;
import io.moldau.cli.apply.file.Ownership;
import io.moldau.cli.apply.file.Ownership.Kind;
import io.moldau.cli.apply.file.Setup;
import io.moldau.metadata.QuotaEntity;
import io.moldau.metadata.QuotaKey;
import java.net.InetAddress;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/// Compares the quotas.
@NullMarked
record QuotaPlanner(Setup setup, ClusterReader cluster, Plan plan) {
    void planAll() throws Exception {
        if (setup.quotas().isEmpty()
                && setup.users().isEmpty()
                && Stream.of(Kind.USER, Kind.CLIENT_ID, Kind.IP)
                        .noneMatch(setup.ownership()::ownsAny)) {
            return;
        }
        var current = new TreeMap<QuotaEntity, Map<QuotaKey, Double>>(QuotaEntities.ORDER);
        var denial = Rejections.of(() -> current.putAll(cluster.quotas()));
        if (denial.isPresent()) {
            setup.quotas()
                    .keySet()
                    .forEach(entity -> plan.unreadable(targetOf(entity), denial.get()));
            plan.unchecked(
                    new Target(EntryType.QUOTA, Ownership.ALL, null),
                    "Could not look for quotas that no file lists. " + denial.get());
            return;
        }
        // An address keeps the spelling with which it is stored, or it would have two quotas.
        var spellings = new HashMap<InetAddress, QuotaEntity>();
        for (var entity : current.keySet()) {
            QuotaEntities.addressOf(entity).ifPresent(address -> spellings.put(address, entity));
        }
        var listed = new HashMap<QuotaEntity, QuotaEntity>();
        setup.quotas()
                .forEach((entity, quota) -> {
                    var stored =
                            current.containsKey(entity)
                                    ? entity
                                    : QuotaEntities.addressOf(entity)
                                            .map(spellings::get)
                                            .orElse(entity);
                    listed.put(stored, entity);
                    set(entity, stored, quota.limits(), current.getOrDefault(stored, Map.of()));
                });
        current.forEach((stored, limits) ->
                limits.forEach((key, value) ->
                        pruneIfUnlisted(listed.getOrDefault(stored, stored), stored, key, value)));
    }

    private Target targetOf(QuotaEntity entity) {
        var listed = setup.quotas().get(entity);
        return new Target(
                EntryType.QUOTA,
                QuotaEntities.describe(entity),
                listed == null ? null : listed.location());
    }

    private void set(
            QuotaEntity entity,
            QuotaEntity stored,
            Map<QuotaKey, Double> wanted,
            Map<QuotaKey, Double> current) {
        wanted.forEach((key, value) -> {
            var before = current.get(key);
            if (!value.equals(before)) {
                plan.add(
                        targetOf(entity),
                        Change.Verb.SET,
                        "%s of %s to %s%s"
                                .formatted(
                                        key,
                                        QuotaEntities.describe(entity),
                                        QuotaValues.format(key, value),
                                        before == null
                                                ? ""
                                                : " (from %s)"
                                                        .formatted(
                                                                QuotaValues.format(key, before))),
                        new Operation.AlterQuota(stored, key, value));
            }
        });
    }

    private void pruneIfUnlisted(
            QuotaEntity entity, QuotaEntity stored, QuotaKey key, double value) {
        var listed = setup.quotas().get(entity);
        if (listed != null && listed.limits().containsKey(key)) {
            return;
        }
        var owner = Setup.QuotaOwner.of(entity);
        var object =
                "the quota %s=%s of %s"
                        .formatted(
                                key,
                                QuotaValues.format(key, value),
                                QuotaEntities.describe(entity));
        var removal = new Operation.AlterQuota(stored, key, null);
        if (listed != null
                || (owner.kind() == Kind.USER
                        && setup.users().containsKey(Setup.USER_PREFIX + owner.name()))) {
            plan.prune(targetOf(entity), Change.Verb.REMOVE, object, removal);
        } else if (setup.ownership().owns(owner.kind(), owner.name())) {
            plan.pruneUnlisted(
                    owner.kind(),
                    owner.name(),
                    targetOf(entity),
                    Change.Verb.REMOVE,
                    object,
                    removal);
        }
    }
}
