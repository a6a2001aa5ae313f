package io.moldau.metadata.machine;

import io.moldau.metadata.BalancerCommand;
import io.moldau.metadata.MetadataCommand;
import io.moldau.metadata.Role;
import io.moldau.proto.backup.BackupChange;
import io.moldau.proto.link.LinkChange;
import io.moldau.proto.tiering.TieringChange;
import org.jspecify.annotations.NullMarked;

/// The role in which each command must be submitted. No `switch` here has a `default`, so a new
/// command does not compile until it is listed. docs/internals/roles.md has the reasons.
///
/// The result decides whether a command is applied, so a change for an existing command needs a
/// feature level.
@NullMarked
public enum RequiredRole {
    /// A client, an operator or any node may ask for it. A node that submits it as the work of a
    /// role passes that role all the same.
    NONE,
    /// The command names the epoch, attempt or version for which it is valid, and its decision
    /// rejects any other.
    OWN_EPOCH,
    /// See [MetadataCommand.GroupCommand].
    GROUP_COORDINATOR,
    CONTROLLER,
    LINK_CONTROLLER,
    LINK_CONTROLLER_OR_LEADER,
    FIRST_BROKER,
    PARTITION_LEADER,
    TRANSACTION_COORDINATOR,
    /// A partition's leader and a group's coordinator add themselves to a transaction of version 2,
    /// and a leader aborts one for an operator.
    TRANSACTION_PARTICIPANT;

    boolean accepts(Role role) {
        return switch (this) {
            case NONE, OWN_EPOCH, GROUP_COORDINATOR -> true;
            case CONTROLLER -> role instanceof Role.Controller;
            case LINK_CONTROLLER -> role instanceof Role.LinkController;
            case LINK_CONTROLLER_OR_LEADER ->
                    LINK_CONTROLLER.accepts(role) || PARTITION_LEADER.accepts(role);
            case FIRST_BROKER -> role instanceof Role.FirstBroker;
            case PARTITION_LEADER -> role instanceof Role.PartitionLeader;
            case TRANSACTION_COORDINATOR -> role instanceof Role.TransactionCoordinator;
            case TRANSACTION_PARTICIPANT ->
                    TRANSACTION_COORDINATOR.accepts(role)
                            || PARTITION_LEADER.accepts(role)
                            || role instanceof Role.GroupCoordinator;
        };
    }

    public static RequiredRole of(MetadataCommand command) {
        return switch (command) {
            case MetadataCommand.GroupCommand _ -> GROUP_COORDINATOR;
            case MetadataCommand.InitProducerId _, MetadataCommand.ExpireTransactionalIds _ ->
                    TRANSACTION_COORDINATOR;
            case MetadataCommand.AddPartitionsToTxn _, MetadataCommand.EndTransaction _ ->
                    TRANSACTION_PARTICIPANT;
            case MetadataCommand.ConfirmTxnMarkers _ -> PARTITION_LEADER;
            case MetadataCommand.UnfenceNode _,
                    MetadataCommand.FenceNode _,
                    MetadataCommand.BeginControlledShutdown _,
                    MetadataCommand.SetImpairments _,
                    MetadataCommand.EndComparisons _,
                    MetadataCommand.RequireFeatureLevel _,
                    MetadataCommand.DropExpiredOffsets _,
                    MetadataCommand.RemoveExpiredTokens _ ->
                    CONTROLLER;
            case MetadataCommand.LoadRestoredMetadata _ -> FIRST_BROKER;
            case MetadataCommand.RegisterNode _,
                    MetadataCommand.AllocateProducerIds _,
                    MetadataCommand.AlterPartition _,
                    MetadataCommand.AlterPartitionBatch _,
                    MetadataCommand.LeaveIsr _,
                    MetadataCommand.ReportLogs _,
                    MetadataCommand.SaveSharePartitions _ ->
                    OWN_EPOCH;
            case MetadataCommand.SetClusterId _,
                    MetadataCommand.RaiseFeatureLevel _,
                    MetadataCommand.UnregisterNode _,
                    MetadataCommand.SetObserverOnly _,
                    MetadataCommand.CreateTopic _,
                    MetadataCommand.DeleteTopic _,
                    MetadataCommand.TrashTopic _,
                    MetadataCommand.RestoreTopic _,
                    MetadataCommand.PurgeTopic _,
                    MetadataCommand.CreatePartitions _,
                    MetadataCommand.AlterConfigs _,
                    MetadataCommand.ElectLeaders _,
                    MetadataCommand.AlterReassignments _,
                    MetadataCommand.ImportFromKafka _,
                    MetadataCommand.AlterUser _,
                    MetadataCommand.EnsureUser _,
                    MetadataCommand.IssueToken _,
                    MetadataCommand.SetTokenExpiry _,
                    MetadataCommand.CreateAcl _,
                    MetadataCommand.DeleteAcl _,
                    MetadataCommand.KeepAdministrator _,
                    MetadataCommand.AlterQuotas _ ->
                    NONE;
            case MetadataCommand.ChangeBalancer(var change) -> of(change);
            case MetadataCommand.ChangeLink(var change) -> of(change.getKindCase());
            case MetadataCommand.ChangeTiering(var change) -> of(change.getKindCase());
            case MetadataCommand.ChangeRegistry(var change) ->
                    change.hasRestore() ? FIRST_BROKER : NONE;
            case MetadataCommand.ChangeBackups(var change) -> of(change.getKindCase());
        };
    }

    private static RequiredRole of(BalancerCommand change) {
        return switch (change) {
            case BalancerCommand.MoveReplicas _ -> CONTROLLER;
            case BalancerCommand.SetPaused _,
                    BalancerCommand.StartDrain _,
                    BalancerCommand.CancelDrain _,
                    BalancerCommand.SetPinned _,
                    BalancerCommand.SetReplicationFactor _ ->
                    NONE;
        };
    }

    private static RequiredRole of(LinkChange.KindCase kind) {
        return switch (kind) {
            case REPORT, END_CUTOVER, SET_FENCED, CREATE_TOPIC, BEGIN_WRITE, FENCES_CHECKED_MS ->
                    LINK_CONTROLLER;
            case STORE_CUT, CUT_PROBLEM -> LINK_CONTROLLER;
            case REQUEST_CUT -> NONE;
            case FAIL_TOPIC -> LINK_CONTROLLER_OR_LEADER;
            case REPORT_UNWRITTEN -> PARTITION_LEADER;
            case RAISE_LEADER_EPOCH, REPORT_PROMOTION, REPORT_PROGRESS, REPORT_REWINDS, PAIR ->
                    OWN_EPOCH;
            case CREATE,
                    ALTER,
                    DELETE,
                    TRACK_COPIES,
                    BEGIN_CUTOVER,
                    FORCE_PROMOTION,
                    REVERSE,
                    SAVE_COMPARISON,
                    END_WRITE,
                    KIND_NOT_SET ->
                    NONE;
        };
    }

    private static RequiredRole of(TieringChange.KindCase kind) {
        return switch (kind) {
            case FORGET_PREFIX -> FIRST_BROKER;
            case LOG, STORE, SET_MARKER -> OWN_EPOCH;
            case KIND_NOT_SET -> NONE;
        };
    }

    private static RequiredRole of(BackupChange.KindCase kind) {
        return switch (kind) {
            case BEGIN, PUBLISH, FORGET, SETTLE, ADOPT, PUBLISH_TOPICS, END_INHERITANCE ->
                    FIRST_BROKER;
            case REPORT, COMPLETE, REPORT_RESTORE, VERIFY, REPORT_KEYS -> OWN_EPOCH;
            case REQUEST,
                    FAIL,
                    DELETE,
                    BEGIN_RESTORE,
                    END_RESTORE,
                    REJECT_RESTORE,
                    RECHECK,
                    KIND_NOT_SET ->
                    NONE;
        };
    }
}
