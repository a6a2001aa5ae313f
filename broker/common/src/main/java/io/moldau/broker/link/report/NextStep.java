package io.moldau.broker.link.report;

import static io.moldau.broker.text.ShellWords.quote;

import io.moldau.metadata.link.Pairs;
import io.moldau.proto.link.PairRole;
import org.jspecify.annotations.NullMarked;

/// The command that the operator of a pair needs next.
///
/// @param purpose a sentence that ends with a colon
@NullMarked
public record NextStep(String purpose, String command) {
    /// @param ownAddress the bootstrap servers of the cluster of `status`; empty if unknown
    public static NextStep of(PairStatus status, String ownAddress) {
        var link = status.progress().link();
        var own = new Cluster(link.getName(), ownAddress);
        var peer = new Cluster(link.getName(), link.getSettings().getBootstrapServers());
        if (status.progress().condition() == LinkCondition.SWITCHING && !status.hasLostContact()) {
            return (link.hasCutover() ? own : peer).run("To follow the switchover", "switchover");
        }
        if (status.hasPeerLeft() && status.hasLostContact()) {
            return Pairs.is(link, PairRole.PRIMARY)
                    ? own.run("To end the pair, unless you create a new standby", "delete")
                    : own.promote("To keep the topics as a separate cluster");
        }
        if (link.getPair().getContact().getLoginRejected() && !Pairs.is(link, PairRole.PROMOTING)) {
            return ofRejectedLogin(status, own);
        }
        return switch (link.getPair().getOwn().getRole()) {
            case PRIMARY -> ofPrimary(status, peer);
            case STANDBY, UNRECOGNIZED -> ofStandby(status, own);
            case PROMOTING -> own.promote("To follow the promotion");
            case FENCED ->
                    status.isPeer(PairRole.FENCED)
                            ? own.promote("If this cluster has the records to keep")
                            : own.run(
                                    "To save what only this cluster has, and make it the standby",
                                    "failback");
            case REJOINING -> own.run("To follow the failback", "failback");
        };
    }

    /// Only a repeated `create` also gives the primary the new password, and it replaces all
    /// options.
    private static NextStep ofRejectedLogin(PairStatus status, Cluster own) {
        var link = status.progress().link();
        var purpose = "The other cluster rejects the link's login. To store the current password";
        if (!Pairs.is(link, PairRole.STANDBY)) {
            return own.step(purpose, "link resume %s --source-config FILE".formatted(own.link));
        }
        var settings = link.getSettings();
        var words =
                new StringBuilder(
                        "link create %s --standby --from %s --source-config FILE"
                                .formatted(own.link, quote(settings.getBootstrapServers())));
        if (!status.ownAddress().isEmpty()) {
            words.append(" --standby-address ").append(quote(status.ownAddress()));
        }
        if (settings.getThrottleBytes() > 0) {
            words.append(" --throttle ").append(settings.getThrottleBytes());
        }
        if (settings.getAllowsWeakerProtection()) {
            words.append(" --allow-weaker-protection");
        }
        return own.step(purpose + " in both clusters", words.toString());
    }

    private static NextStep ofPrimary(PairStatus status, Cluster peer) {
        if (status.awaitsFailbackOfPeer()) {
            return peer.run("To make the other cluster the standby", "failback");
        }
        if (status.isPeer(PairRole.REJOINING)) {
            return peer.run("To follow the failback", "failback");
        }
        return isReady(status) && !status.hasStandbyProblem()
                ? peer.run("To make the standby the primary", "switchover")
                : peer.run("To see what the standby lacks", "status");
    }

    private static NextStep ofStandby(PairStatus status, Cluster own) {
        var progress = status.progress();
        if (status.hasLostContact()) {
            return own.promote("Only if the other cluster is lost, to make this one the primary");
        }
        if (progress.link().getPaused()) {
            return own.run("To continue copying", "resume");
        }
        if (Pairs.isFailingBack(progress.link()) && progress.failedTopics() == 0) {
            return own.run("To follow the failback", "failback");
        }
        var failed =
                progress.topics().stream().filter(each -> !each.getFailure().isEmpty()).findFirst();
        if (failed.isPresent()) {
            return own.step(
                    "To copy the failed topic again",
                    "topics delete " + quote(failed.get().getName()));
        }
        return isReady(status) && Pairs.mayCopy(progress.link()) && progress.problems().isEmpty()
                ? own.run("To make this cluster the primary", "switchover")
                : own.step(
                        "To wait until this cluster has caught up",
                        "link status %s --wait".formatted(own.link));
    }

    private static boolean isReady(PairStatus status) {
        return status.copyAgeMs() != null
                && !status.isStale()
                && !status.hasLostContact()
                && status.contactProblem() == null;
    }

    private record Cluster(String link, String address) {
        NextStep run(String purpose, String verb) {
            return step(purpose, "link %s %s".formatted(verb, link));
        }

        NextStep promote(String purpose) {
            return step(purpose, "link promote %s --force".formatted(link));
        }

        NextStep step(String purpose, String words) {
            return new NextStep(
                    purpose + ", run:",
                    "moldau %s -b %s"
                            .formatted(words, address.isEmpty() ? "HOST:PORT" : quote(address)));
        }
    }
}
