package io.moldau.cli.balance;

import io.moldau.cli.common.AdminCommand;
import io.moldau.cli.common.CommandGroup;
import io.moldau.metadata.BalancerCommand.SetPaused;
import org.apache.kafka.clients.admin.Admin;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(
        name = "balance",
        description = "Show, preview, pause and resume the automatic moves of replicas.",
        subcommands = {
            BalanceCommand.ShowStatus.class,
            BalanceCommand.ShowPlan.class,
            BalanceCommand.Pause.class,
            BalanceCommand.Resume.class
        })
public final class BalanceCommand extends CommandGroup {
    @Command(
            name = "status",
            description =
                    "Show the load of each node, the moves in progress, and why nothing moves.")
    static final class ShowStatus extends AdminCommand {
        @Option(
                names = "--wait",
                description = "first show the progress until the moves have ended")
        private boolean wait;

        @Override
        protected void run(Admin admin) throws Exception {
            try (var balancer = new BalancerClient(client())) {
                if (wait) {
                    new MoveWaiter(balancer, session()).awaitIdle();
                }
                var report = new StatusReport(balancer.status(false));
                if (asJson()) {
                    printJson(report.asObject());
                } else {
                    report.printStatus(session());
                }
            }
        }
    }

    @Command(
            name = "plan",
            description = {
                "List the next moves and the load after them. Changes nothing.",
                "If the balancer is disabled or paused, lists the moves that it would make."
            })
    static final class ShowPlan extends AdminCommand {
        @Override
        protected void run(Admin admin) throws Exception {
            try (var balancer = new BalancerClient(client())) {
                var report = new StatusReport(balancer.status(true));
                if (asJson()) {
                    printJson(report.asObject());
                } else {
                    report.printPlan(session());
                }
            }
        }
    }

    @Command(
            name = "pause",
            description =
                    "Start no further moves, including those of drains. Running moves finish.")
    static final class Pause extends AdminCommand {
        @Override
        protected void run(Admin admin) throws Exception {
            try (var balancer = new BalancerClient(client())) {
                balancer.submit(new SetPaused(true));
            }
            printStatus("The balancer is paused; moves in progress will finish.");
        }
    }

    @Command(name = "resume", description = "End a pause.")
    static final class Resume extends AdminCommand {
        @Override
        protected void run(Admin admin) throws Exception {
            try (var balancer = new BalancerClient(client())) {
                balancer.submit(new SetPaused(false));
            }
            printStatus("The balancer is no longer paused.");
        }
    }
}
