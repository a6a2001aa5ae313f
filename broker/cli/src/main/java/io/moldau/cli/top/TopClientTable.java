package io.moldau.cli.top;

import static io.moldau.cli.top.ColumnUnit.BYTES;
import static io.moldau.cli.top.ColumnUnit.COUNT;
import static io.moldau.cli.top.ColumnUnit.PERCENT;
import static io.moldau.cli.top.ColumnUnit.PER_SECOND;
import static io.moldau.cli.top.ColumnUnit.TEXT;

import io.moldau.broker.admin.model.ClusterModel.ClientUsage;
import java.util.List;

/// Builds the table of the clients that use the most thread time and memory of each node.
final class TopClientTable {
    private TopClientTable() {}

    static TopTable of(List<ClientUsage> clients) {
        return new TopTable.Builder<ClientUsage>()
                .column("clientId", "CLIENT", TEXT, ClientUsage::clientId)
                .column("node", "NODE", COUNT, ClientUsage::node)
                .identifiesRow()
                .tenths("threadPercent", "THREAD", PERCENT, ClientUsage::threadPercent)
                .sortsByDefault()
                .tenths("sharePercent", "SHARE", PERCENT, ClientUsage::sharePercent)
                .column("memoryBytes", "MEMORY", BYTES, ClientUsage::memoryBytes)
                .column("host", "HOST", TEXT, ClientUsage::host)
                .identifiesRow()
                .column("principal", "PRINCIPAL", TEXT, ClientUsage::principal)
                .identifiesRow()
                .column("connections", "CONNECTIONS", COUNT, ClientUsage::connections)
                .tenths("requestsPerSecond", "REQUESTS", PER_SECOND, ClientUsage::requestsPerSecond)
                .build("Heaviest clients", clients);
    }
}
