package io.moldau.broker.link.source;

import io.moldau.broker.link.common.TopicAcls;
import io.moldau.broker.link.report.Findings;
import io.moldau.broker.quota.value.QuotaEntities;
import io.moldau.metadata.QuotaEntity;
import io.moldau.metadata.QuotaKey;
import java.util.HashSet;
import java.util.Map;
import org.apache.kafka.common.acl.AclBinding;
import org.jspecify.annotations.NullMarked;

/// Reports the differences of ACLs and quotas, however the source's were read.
@NullMarked
public final class AccessFindings {
    private AccessFindings() {}

    public static String sideOf(boolean isHere) {
        return isHere ? "this cluster" : "the source";
    }

    /// Reports an ACL that only one cluster has.
    public static void reportAcl(AclBinding acl, boolean isHere, Findings findings) {
        findings.differs(
                isHere ? "only-here" : "only-source",
                acl.entry().principal().replaceFirst("^User:", ""),
                "only %s has %s".formatted(sideOf(isHere), TopicAcls.describe(acl)));
    }

    public static void compareQuotas(
            Map<QuotaEntity, ? extends Map<QuotaKey, Double>> here,
            Map<QuotaEntity, Map<QuotaKey, Double>> there,
            Findings findings) {
        var entities = new HashSet<>(there.keySet());
        entities.addAll(here.keySet());
        for (var entity : entities) {
            findings.compared();
            var name = QuotaEntities.describe(entity);
            if (!here.containsKey(entity) || !there.containsKey(entity)) {
                findings.differs(
                        here.containsKey(entity) ? "only-here" : "only-source",
                        name,
                        "only %s has a quota for %s"
                                .formatted(sideOf(here.containsKey(entity)), name));
            } else if (!there.get(entity).equals(here.get(entity))) {
                findings.differs(
                        "values", name, "the quotas for %s have different values".formatted(name));
            }
        }
    }
}
