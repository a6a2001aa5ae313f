package io.moldau.chaos.differential;

/// The part of [DifferencesPage] that compares the schema registry with Confluent's.
final class RegistryDifferences {
    static final String TEXT =
            """

            ## Schema registry

            The [schema registry](../develop/schemas.md) differs from Confluent's, version 8.3.1, as follows. No build repeats this comparison.

            ### Requests

            | Moldau | Reason |
            |---|---|
            | Stores rule sets, which Confluent's community edition drops, but rejects rules that encrypt, `aliasForDeks` and `/dek-registry`. Sensitive metadata is not encrypted. | It has no key service. |
            | Rejects the editing of tags (`/tags`, `schemaTagsToAdd`) and `findTags`. | It does not rewrite a schema's text. Put the tags into the text or the metadata. |
            | Rejects the mode `FORWARD` and `/exporters`. | There is no other registry to pass requests to. Use `moldau schemas export`. |
            | Rejects batches of associations. | The single requests do the same. |
            | Lets an associated subject permanently lose an old version, and a topic in an association have a dot. | Serializers need only a version, and Kafka allows dots. |
            | Words its errors differently. The problems of an incompatible schema are not followed by the old schema and the level. | Each problem names the field, the rule and the version. Error codes are Confluent's. |
            | Reports its own version, and has none of Confluent's server settings, such as `response.http.headers.config`. | It is a part of the broker. For `schema.compatibility.level`, set the level of `:.__GLOBAL:`. |
            | Lets a subject with a configuration inherit `compatibility` and `normalize`, and returns only its own settings without `defaultToGlobal`. | Setting one value must not reset the level. |
            | Returns the level and the mode of `:.__GLOBAL:` for `GET /config` and `GET /mode` if the default context has none. Confluent's needs `defaultToGlobal`. | They are the ones that apply. |
            | Keeps soft deleted versions when their schema is registered again, or when the mode `IMPORT` begins. | Only a request that needs `Delete` removes a version. |
            | Never assigns an id again, even in a deleted context, and may continue in [a range of its own](../operate/schema-registry.md#ids). | Old records would be decoded with another schema. |
            | Rejects a reference to a soft deleted version, also with `validateNewSchemas=false`. Never fetches a `$ref`. | The schema must stay readable, and a node makes no requests for a client. |
            | Stores a text that it cannot parse, in the mode `IMPORT`. | Clients parse it themselves. |

            ### Lookups

            | Moldau | Reason |
            |---|---|
            | Finds more: with `normalize`, also a version that was registered without it; some normalized versions without it; with empty metadata, a version that has none. | The schemas are equal. |
            | Gives one id to Avro schemas whose attributes differ only in their order. | The schemas are equal. |
            | Returns the existing version for a registration without metadata, although that version has `confluent:version`. | Confluent adds a version each time that a serializer starts. |
            | Finds a version by its text alone, also after a later version or a setting such as `defaultMetadata` has brought other metadata or rules. | Confluent fails the lookup, or registers the old text as the latest version. |
            | Names the context of each reference in the response for a GUID, and gives one text two GUIDs if its references differ between contexts. | A GUID names no context, so a client could read the wrong reference. |
            | Lists no permanently deleted id for a GUID, and finds an id in the context of a qualified subject that lacks it. | The response names what can be read. |
            | Does not continue the lookup of a text or of `latest` in another context if the subject has another schema under that id in an earlier one. | Deserializers would read the record with that schema. |
            | Returns a version that a schema refers to, even if its subject has become an alias. | Clients would decode old records with another reference. |
            | Does not match [a Protobuf descriptor](../develop/protobuf.md) with a text in which a nested message has another index. | Java would read the record as another message. |
            | Stores its own canonical text of a new Protobuf schema, unless Confluent's Java client sends it. The GUID can then differ. | Imported schemas keep their texts and GUIDs. |
            | Has `json_name` on every field with `format=serialized`. | `protoc` writes descriptors so. |

            ### Validity and compatibility

            | Format | Only Moldau rejects | Reason |
            |---|---|---|
            | Avro | A new field whose default is no value of its type | Old data cannot be read. |
            | Protobuf | A type change of a field that enters or leaves a oneof, or whose oneof is renamed; the loss of such a field; two merged oneofs; packed numbers read as one; a field that becomes `required`; a message that becomes a group, or the reverse; an incompatible change behind `import public` | Old data is lost or misread. |
            | Protobuf | A file that does not link, such as one with a field number twice, an empty enum or an invalid default | Confluent's Java client cannot use it either. |
            | JSON Schema | Requiring a property that `properties` lacks; a first `type`; stricter `patternProperties`, or a typed property added beside them; a change after which `unevaluatedProperties` or `unevaluatedItems` forbids more | An old value becomes invalid. |
            | JSON Schema | Text after the end of the schema, other than closing punctuation | Confluent drops it, with any constraints in it. |

            | Format | Only Moldau accepts | Reason |
            |---|---|---|
            | Avro | Names with letters outside ASCII; an invalid namespace that the subject's latest version has | Existing subjects can evolve. |
            | Protobuf | A `required` number that becomes `optional`; a field that leaves a oneof which stays | All old data is read. |
            | Protobuf | The text of a file with an `edition` | Confluent's parser lacks editions. |
            | JSON Schema | The same constraints in another form, such as a flattened `allOf`; an `additionalItems` without effect; a property or an item that `unevaluatedProperties` or `unevaluatedItems` had forbidden | Every old value stays valid. |

            Both accept most branches of `oneOf` that overlap another, but not in exactly the same cases.
            """;

    private RegistryDifferences() {}
}
