package io.moldau.chaos.kubernetes;

import static org.awaitility.Awaitility.await;

import io.moldau.chaos.run.AcceptanceSupport;
import io.moldau.env.TestCertificateAuthority;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.UUID;

/// etcd, an API server and the controllers of StatefulSets and jobs, on loopback. There is no
/// scheduler and no kubelet, so pods are admitted and stay pending.
final class ControlPlane implements AutoCloseable {
    private final Path directory;
    private final Deque<Process> processes = new ArrayDeque<>();

    /// @param directory receives the logs and the `kubeconfig`
    ControlPlane(Path directory) {
        this.directory = directory;
    }

    void start() throws Exception {
        var etcd = "http://127.0.0.1:" + AcceptanceSupport.freePort();
        int port = AcceptanceSupport.freePort();
        var token = UUID.randomUUID();
        new TestCertificateAuthority(directory).pem("server");
        Files.writeString(directory.resolve("tokens.csv"), token + ",test,test,system:masters\n");
        Files.writeString(
                directory.resolve("kubeconfig"),
                """
                apiVersion: v1
                kind: Config
                clusters: [{name: test, cluster: {server: "https://127.0.0.1:%s", certificate-authority: ca.pem}}]
                users: [{name: test, user: {token: "%s"}}]
                contexts: [{name: test, context: {cluster: test, user: test}}]
                current-context: test
                """
                        .formatted(port, token));
        launch(
                "etcd",
                """
                --data-dir=etcd --listen-client-urls=%s --advertise-client-urls=%s
                --listen-peer-urls=http://127.0.0.1:%s
                """
                        .formatted(etcd, etcd, AcceptanceSupport.freePort()));
        // Kubernetes 1.35 enables PodTopologyLabelsAdmission by default.
        launch(
                "kube-apiserver",
                """
                --etcd-servers=%s --bind-address=127.0.0.1 --advertise-address=127.0.0.1 --secure-port=%s
                --endpoint-reconciler-type=none --service-cluster-ip-range=10.96.0.0/24
                --tls-cert-file=server.crt --tls-private-key-file=server.key
                --token-auth-file=tokens.csv --authorization-mode=RBAC --service-account-issuer=test
                --service-account-key-file=server.crt --service-account-signing-key-file=server.key
                --feature-gates=PodTopologyLabelsAdmission=true
                """
                        .formatted(etcd, port));
        var kubectl = Tool.kubernetes("kubectl", directory);
        await().atMost(Duration.ofMinutes(2))
                .pollInterval(Duration.ofSeconds(1))
                .failFast(
                        "see the logs in " + directory,
                        () -> !processes.stream().allMatch(Process::isAlive))
                .untilAsserted(() -> kubectl.run("get --raw /readyz").assertSuccess());
        launch(
                "kube-controller-manager",
                "--kubeconfig=kubeconfig --secure-port=0 --leader-elect=false --controllers=statefulset,job,serviceaccount,garbagecollector");
    }

    private void launch(String program, String arguments) throws Exception {
        processes.push(Tool.kubernetes(program, directory).start(arguments).process());
    }

    @Override
    public void close() {
        processes.forEach(process -> process.destroyForcibly().onExit().join());
        AcceptanceSupport.cleanDirectory(directory.resolve("etcd"));
    }
}
