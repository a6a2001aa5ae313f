/// Imports the directories of a stopped Apache Kafka node.
///
/// `moldau import` reads the directories into an [io.moldau.broker.kafkaimport.ImportPlan], and
/// [io.moldau.broker.kafkaimport.ImportWriter] writes the new ones. At the first start,
/// [io.moldau.broker.kafkaimport.ImportLoader] agrees with the other nodes on the latest copy of
/// the metadata, transactions and groups, and loads them into the metadata quorum.
///
/// Kafka's files are opened only for reading. Kafka's generated record classes decode them.
package io.moldau.broker.kafkaimport;
