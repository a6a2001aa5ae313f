package io.moldau.broker.app;

import io.moldau.broker.admin.DiagnosticPages;
import io.moldau.broker.admin.Route;
import io.moldau.broker.api.Auditor;
import io.moldau.broker.api.HandlerDependencies;
import io.moldau.broker.api.RequestHandler;
import io.moldau.broker.api.security.Administrators;
import io.moldau.broker.api.security.SecurityHandlers;
import io.moldau.broker.config.definition.AccessSettings;
import io.moldau.broker.metrics.MetricSource;
import io.moldau.broker.metrics.SecurityMetrics;
import io.moldau.broker.security.CertificateValidity;
import io.moldau.broker.setting.SuperUsers;
import java.util.List;
import java.util.stream.Stream;

/// The authentication and authorization of clients, and the protection of the inter-node port.
record SecuritySubsystem(
        NodeContext node,
        ClientSecurity authentication,
        AuthorizationSetup authorization,
        InterNodePortView interNodePort,
        Auditor auditor,
        NodeCheck check)
        implements Subsystem {

    @Override
    public List<RequestHandler<?, ?>> handlers(
            HandlerDependencies shared, AuthorizationSetup access) {
        return SecurityHandlers.create(
                shared, authentication.tokens(), access.acls(), this::administrators);
    }

    private Administrators administrators() {
        var settings = node.settings().current();
        return new Administrators(
                authentication.listeners().stream().map(each -> each.get().logins()).toList(),
                authorization.builtIn().isPresent(),
                SuperUsers.parse(settings.getString(AccessSettings.SUPER_USERS)),
                settings.getBoolean(AccessSettings.ALLOW_EVERYONE_IF_NO_ACL_FOUND));
    }

    @Override
    public List<MetricSource> metrics() {
        return List.of(new SecurityMetrics(this::certificates, interNodePort::isUnprotected));
    }

    List<CertificateValidity> certificates() {
        return Stream.concat(
                        authentication.certificates().validities().stream(),
                        interNodePort.listenerCertificate().stream())
                .toList();
    }

    @Override
    public List<Route> routes() {
        return List.of(
                DiagnosticPages.adminUsers(() -> node.quorum().image().users().values()),
                DiagnosticPages.nodeChecks(node.nodeId(), () -> List.of(check.report())),
                DiagnosticPages.denials(node.nodeId(), authorization.denials()));
    }
}
