package io.moldau.cli;

import io.moldau.broker.access.AclValidation;
import io.moldau.broker.access.Authorizer;
import io.moldau.broker.access.HostPattern;
import io.moldau.broker.access.Question;
import io.moldau.broker.access.Verdict;
import io.moldau.broker.config.Authorizers;
import io.moldau.cli.text.Table;
import io.moldau.metadata.AccessRules;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Set;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AccessControlEntryFilter;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePatternFilter;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(
        name = "acls",
        description = {
            "Manage ACLs, explain authorization results and list recent denials.",
            "ACLs are enforced only by nodes that set authorizer.class.name."
        },
        subcommands = {
            AclsCommand.ListRules.class,
            AclsCommand.Allow.class,
            AclsCommand.Deny.class,
            AclsCommand.Remove.class,
            AclsCommand.Explain.class,
            DenialsCommand.class
        })
final class AclsCommand extends CommandGroup {

    @Command(name = "list", description = "List all ACLs, or those that match the options.")
    static final class ListRules extends AdminCommand {
        @Mixin private AclOptions.Resources resources;

        @Option(names = "--principal", description = "only the ACLs of this principal, as User:NAME")
        private String principal;

        @Override
        protected void run(Admin admin) throws Exception {
            var filter =
                    new AclBindingFilter(
                            resources.isGiven() ? resources.about() : ResourcePatternFilter.ANY,
                            new AccessControlEntryFilter(
                                    principal == null ? null : AclOptions.principal(principal),
                                    null,
                                    AclOperation.ANY,
                                    AclPermissionType.ANY));
            var table =
                    new Table(
                            "resource",
                            "name",
                            "pattern",
                            "principal",
                            "permission",
                            "operation",
                            "host");
            var rules = inOrder(admin.describeAcls(filter).values().get());
            for (var rule : rules) {
                table.row(
                        AclOptions.word(rule.pattern().resourceType()),
                        rule.pattern().name(),
                        AclOptions.word(rule.pattern().patternType()),
                        rule.entry().principal(),
                        AclOptions.word(rule.entry().permissionType()),
                        AclOptions.word(rule.entry().operation()),
                        rule.entry().host());
            }
            print(table, "There are no matching ACLs.");
            warnOfIneffective(admin, rules);
        }

        /// Older versions accepted ACLs that the built-in authorizer can never match.
        private void warnOfIneffective(Admin admin, List<AclBinding> rules) throws Exception {
            var problems =
                    rules.stream()
                            .flatMap(rule -> AclValidation.problem(rule).stream())
                            .distinct()
                            .toList();
            if (!problems.isEmpty() && !mayUsePlugin(admin)) {
                problems.forEach(problem ->
                        session().err().println("moldau: An ACL has no effect. " + problem));
            }
        }

        private static boolean mayUsePlugin(Admin admin) throws Exception {
            var nodes = admin.describeCluster().nodes().get();
            return NodeSecurity.read(admin, nodes).authorizers().values().stream()
                    .anyMatch(Authorizers::isPlugin);
        }
    }

    private static List<AclBinding> inOrder(Collection<AclBinding> rules) {
        var all = new ArrayList<>(rules);
        all.sort(
                Comparator.comparing((AclBinding rule) -> rule.pattern().resourceType())
                        .thenComparing(rule -> rule.pattern().name())
                        .thenComparing(rule -> rule.entry().principal())
                        .thenComparing(rule -> rule.entry().operation()));
        return all;
    }

    @Command(
            name = "allow",
            description =
                    "Add an allow ACL: moldau acls allow --principal edu --operation Read --topic t")
    static final class Allow extends AdminCommand {
        @Mixin private AclOptions.Rule rule;

        @Override
        protected void run(Admin admin) throws Exception {
            add(admin, rule.bindings(AclPermissionType.ALLOW));
            done("Allowed %s.".formatted(rule.sentence()));
        }
    }

    @Command(name = "deny", description = "Add a deny ACL, which takes precedence over allow ACLs.")
    static final class Deny extends AdminCommand {
        @Mixin private AclOptions.Rule rule;

        @Override
        protected void run(Admin admin) throws Exception {
            add(admin, rule.bindings(AclPermissionType.DENY));
            done("Denied %s.".formatted(rule.sentence()));
        }
    }

    private static void add(Admin admin, List<AclBinding> rules) throws Exception {
        admin.createAcls(rules).all().get();
    }

    @Command(name = "remove", description = "Remove the matching allow and deny ACLs.")
    static final class Remove extends AdminCommand {
        @Mixin private AclOptions.Rule rule;

        @Override
        protected void run(Admin admin) throws Exception {
            var removed = admin.deleteAcls(rule.filters()).all().get();
            if (removed.isEmpty()) {
                throw CliException.failure("There is no ACL for %s.".formatted(rule.sentence()));
            }
            done(
                    "Removed %s %s for %s."
                            .formatted(
                                    removed.size(),
                                    removed.size() == 1 ? "ACL" : "ACLs",
                                    rule.sentence()));
        }
    }

    @Command(
            name = "explain",
            description = "Show whether a principal is authorized for an operation, and which ACL decides.")
    static final class Explain extends AdminCommand {
        @Mixin private AclOptions.Rule asked;

        @Override
        protected void run(Admin admin) throws Exception {
            if (!HostPattern.isValid(asked.host())) {
                throw CliException.usage(
                        "--host must be an IP address or a CIDR range, not '%s'."
                                .formatted(asked.host()));
            }
            var authorizer = authorizer(admin);
            var objects = new ArrayList<>();
            for (var operation : asked.operations()) {
                var question =
                        new Question(asked.principal(), asked.host(), operation, asked.resource());
                var verdict = authorizer.verdict(question);
                if (asJson()) {
                    objects.add(asObject(question, verdict));
                } else {
                    tell(question, verdict);
                }
            }
            if (asJson()) {
                printJson(objects);
            }
        }

        private void tell(Question question, Verdict verdict) {
            var explanation = new AclExplanation(question, verdict);
            done(explanation.sentence());
            if (!explanation.remedy().isEmpty()) {
                done("  " + explanation.remedy());
            }
        }

        private static Object asObject(Question question, Verdict verdict) {
            var explanation = new AclExplanation(question, verdict);
            var object = new LinkedHashMap<String, Object>();
            object.put("principal", question.principal());
            object.put("operation", AclOptions.word(question.operation()));
            object.put("resource", AclOptions.word(question.resource().type()));
            object.put("name", question.resource().name());
            object.put("allowed", verdict.isAllowed());
            object.put("why", explanation.why());
            object.put("remedy", explanation.remedy().isEmpty() ? null : explanation.remedy());
            return object;
        }

        /// Builds a local instance of the nodes' authorizer from the cluster's ACLs and settings.
        private Authorizer authorizer(Admin admin) throws Exception {
            var node = admin.describeCluster().nodes().get().iterator().next();
            var settings = settings(admin, node);
            var className = value(settings, Authorizers.SETTING);
            if (Authorizers.isPlugin(className)) {
                throw CliException.failure(
                        "Node %s uses the authorizer plug-in %s, whose decisions cannot be predicted from ACLs. 'moldau acls denials' lists what it denied."
                                .formatted(node.id(), className));
            }
            var rules = AccessRules.EMPTY;
            for (var rule : admin.describeAcls(AclBindingFilter.ANY).values().get()) {
                rules = rules.plus(rule);
            }
            var all = rules;
            warnOfOtherHosts(all);
            var superUsers = new HashSet<>(Authorizer.superUsers(value(settings, "super.users")));
            superUsers.addAll(admins(admin, node));
            return new Authorizer(
                    () -> all,
                    superUsers::contains,
                    Boolean.parseBoolean(value(settings, "allow.everyone.if.no.acl.found")));
        }

        /// An ACL for some of the requested hosts can change the result for those hosts.
        private void warnOfOtherHosts(AccessRules rules) {
            var resource = asked.resource();
            var applicable =
                    new ResourcePatternFilter(resource.type(), resource.name(), PatternType.MATCH);
            var hosts =
                    rules.inOrder().stream()
                            .filter(rule -> applicable.matches(rule.pattern()))
                            .map(AclBinding::entry)
                            .filter(entry ->
                                    entry.principal().equals(asked.principal())
                                            || entry.principal().equals("User:*"))
                            .map(AccessControlEntry::host)
                            .filter(host ->
                                    HostPattern.isValid(host)
                                            && !HostPattern.matches(host, asked.host()))
                            .filter(host -> HostPattern.matches(asked.host(), host))
                            .distinct()
                            .toList();
            if (!hosts.isEmpty()) {
                session()
                        .err()
                        .println(
                                "moldau: Further ACLs apply to clients from %s; give the client's address with --host."
                                        .formatted(String.join(", ", hosts)));
            }
        }

        /// Returns the admin users, which bypass ACLs. The Kafka protocol does not expose them, so
        /// they are read from the admin endpoint.
        private List<String> admins(Admin admin, Node node) throws Exception {
            try {
                return OperatorPorts.lines(admin, node, "/admins").stream()
                        .map(AclOptions::principal)
                        .toList();
            } catch (CliException unreachable) {
                session()
                        .err()
                        .println(
                                "moldau: Cannot list the admin users, which bypass ACLs, so the result ignores them. "
                                        + unreachable.getMessage());
                return List.of();
            }
        }

        private static Config settings(Admin admin, Node node) throws Exception {
            var resource = new ConfigResource(ConfigResource.Type.BROKER, node.idString());
            return admin.describeConfigs(Set.of(resource)).all().get().get(resource);
        }

        private static String value(Config settings, String name) {
            var entry = settings.get(name);
            return entry == null || entry.value() == null ? "" : entry.value();
        }
    }
}
