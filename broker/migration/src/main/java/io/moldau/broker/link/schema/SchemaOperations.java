package io.moldau.broker.link.schema;

import io.moldau.broker.link.common.LinkContext;
import io.moldau.broker.link.common.LinkException;
import io.moldau.metadata.link.Pairs;
import io.moldau.metadata.schema.command.CopiedSchemaDecisions;
import io.moldau.proto.link.PairChange;
import io.moldau.proto.link.PairRole;
import io.moldau.proto.link.PairSchemasChange;
import io.moldau.proto.link.PeerSchemaIds;
import io.moldau.proto.link.SchemasRequest;
import io.moldau.proto.link.SchemasResponse;
import java.util.Arrays;
import java.util.Set;
import org.jspecify.annotations.NullMarked;

/// Serves the requests of the other cluster of a pair for the registry.
@NullMarked
public record SchemaOperations(LinkContext link) {
    /// A response or a command ends with the entry that exceeds this size.
    static final int PAGE_BYTES = 512 << 10;

    public SchemasResponse handle(SchemasRequest request) throws LinkException {
        return switch (request.getKindCase()) {
            case SUMMARIZE -> summarize(request.getSummarize());
            case LIST -> list(request.getList());
            case READ -> read(request.getRead());
            case KEEP -> {
                var change = PairSchemasChange.newBuilder().setKeep(request.getKeep());
                link.apply(link.requireLink(), PairChange.newBuilder().setSchemas(change));
                yield SchemasResponse.getDefaultInstance();
            }
            case KIND_NOT_SET ->
                    throw new LinkException("This node does not support the request; upgrade it.");
        };
    }

    private SchemasResponse summarize(SchemasRequest.Summarize request) throws LinkException {
        if (request.hasIds() && Pairs.is(link.requireLink(), PairRole.PRIMARY)) {
            avoid(link, request.getIds());
        }
        var digests = RegistryDigests.of(link.store(), RegistryItems.of(link));
        var registry = digests.registry();
        var response = SchemasResponse.newBuilder().setIds(CopiedSchemaDecisions.idsOf(registry));
        if (digests.total() != request.getDigest()) {
            int count =
                    Math.clamp(
                            Integer.highestOneBit(registry.subjects().size()),
                            1,
                            RegistryDigests.BUCKETS_MAX);
            Arrays.stream(digests.buckets(count)).forEach(response::addBuckets);
        }
        return response.build();
    }

    /// Stores the peer's ranges of IDs, unless they are known.
    static void avoid(LinkContext link, PeerSchemaIds peer) throws LinkException {
        var current = link.requireLink();
        var image = link.image();
        var after =
                CopiedSchemaDecisions.avoiding(peer, current.getPair().getOwn().getRole(), image);
        if (!after.schemas().ranges().equals(image.schemas().ranges())) {
            var change = PairSchemasChange.newBuilder().setPeerIds(peer);
            link.apply(current, PairChange.newBuilder().setSchemas(change));
        }
    }

    private SchemasResponse list(SchemasRequest.ListItems request) throws LinkException {
        var items = RegistryItems.of(link);
        var registry = link.image().schemas();
        var buckets = Set.copyOf(request.getBucketsList());
        var response = SchemasResponse.newBuilder();
        long bytes = 0;
        for (var name :
                RegistryItems.namesIn(registry, buckets, request.getBucketCount())
                        .tailSet(request.getFrom())) {
            if (bytes > PAGE_BYTES) {
                return response.setNext(name).build();
            }
            var item = items.item(registry, name);
            response.addItems(item);
            bytes += item.getSerializedSize();
        }
        return response.build();
    }

    private SchemasResponse read(SchemasRequest.ReadSchemas request) {
        var registry = link.image().schemas();
        var response = SchemasResponse.newBuilder();
        long bytes = 0;
        int count = 0;
        while (count < request.getKeysCount() && bytes <= PAGE_BYTES) {
            var key = request.getKeys(count++);
            var schema = registry.schema(key.getContext(), key.getId());
            if (schema != null) {
                var proto = schema.toProto();
                response.addSchemas(proto);
                bytes += proto.getSerializedSize();
            }
        }
        return response.setKeysRead(count).build();
    }
}
