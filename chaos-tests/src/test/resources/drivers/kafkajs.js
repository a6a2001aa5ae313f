// The driver for kafkajs. Commands: see package io.moldau.chaos.clients.
'use strict'

const readline = require('readline')
const { CompressionCodecs, CompressionTypes, Kafka, logLevel } = require('kafkajs')

const FILLER = '|' + 'the quick brown fox jumps over the lazy dog, '.repeat(3)
const TYPES = {
  none: CompressionTypes.None,
  gzip: CompressionTypes.GZIP,
  snappy: CompressionTypes.Snappy,
  lz4: CompressionTypes.LZ4,
  zstd: CompressionTypes.ZSTD,
}

// kafkajs includes only gzip; the other codecs are registered as its documentation describes.
registerCodec(CompressionTypes.Snappy, () => require('kafkajs-snappy'))
registerCodec(CompressionTypes.LZ4, () => {
  const lz4 = require('lz4-napi')
  return () => ({ compress: e => lz4.compressFrame(e.buffer), decompress: b => lz4.decompressFrame(b) })
})
registerCodec(CompressionTypes.ZSTD, () => {
  const zstd = require('@mongodb-js/zstd')
  return () => ({ compress: e => zstd.compress(e.buffer), decompress: b => zstd.decompress(b) })
})

function registerCodec(type, codec) {
  try {
    CompressionCodecs[type] = codec()
  } catch (e) {
    process.stderr.write(`cannot load codec: ${e.message}\n`)
  }
}

function emit(event, ...fields) {
  process.stdout.write([event, Date.now(), ...fields].join('\t') + '\n')
}

const kafka = new Kafka({ brokers: [process.argv[2]], logLevel: logLevel.WARN })
let consumer
let assigned = ''

async function produce(topic, codec, from, count) {
  const producer = kafka.producer({ idempotent: true, maxInFlightRequests: 1 })
  await producer.connect()
  try {
    for (let start = from; start < from + count; start += 1000) {
      const messages = []
      for (let i = start; i < Math.min(start + 1000, from + count); i++) {
        messages.push({ key: `k${i % 100}`, value: `${i}${FILLER}` })
      }
      await producer.send({ topic, messages, compression: TYPES[codec], acks: -1 })
    }
    emit('produced', count)
  } catch (e) {
    emit(/not implemented/i.test(e.message) ? 'cannot' : 'failed', e.message)
  } finally {
    await producer.disconnect()
  }
}

async function transactionalProducer(topic) {
  const producer = kafka.producer({ transactionalId: topic, idempotent: true, maxInFlightRequests: 1 })
  await producer.connect()
  return producer
}

async function transact(topic, group) {
  const producer = await transactionalProducer(topic)
  const send = async (from, offset) => {
    const transaction = await producer.transaction()
    const messages = []
    for (let i = from; i < from + 10; i++) messages.push({ key: `k${i % 100}`, value: `${i}${FILLER}` })
    await transaction.send({ topic, messages })
    const partitions = [{ partition: 0, offset: String(offset) }]
    await transaction.sendOffsets({ consumerGroupId: group, topics: [{ topic, partitions }] })
    return transaction
  }
  await (await send(0, 5)).commit()
  await (await send(10, 9)).abort()
  const last = await send(20, 7)
  const successor = await transactionalProducer(topic)
  await (await successor.transaction()).abort()
  try {
    await last.commit()
    emit('failed', 'a fenced producer committed its transaction')
  } catch (e) {
    emit('produced', 10)
  } finally {
    await successor.disconnect()
    await producer.disconnect()
  }
}

async function join(groupId, topics) {
  consumer = kafka.consumer({ groupId, heartbeatInterval: 300, sessionTimeout: 30000, maxWaitTimeInMs: 200 })
  consumer.on(consumer.events.GROUP_JOIN, ({ payload }) => {
    const names = Object.entries(payload.memberAssignment).flatMap(([t, ps]) => ps.map(p => `${t}-${p}`))
    assigned = names.sort().join(',')
    emit('assigned', assigned)
  })
  consumer.on(consumer.events.REBALANCING, () => emit('revoked', assigned))
  consumer.on(consumer.events.CRASH, ({ payload }) => emit('failed', payload.error.message))
  await consumer.connect()
  await consumer.subscribe({ topics, fromBeginning: true })
  await consumer.run({
    autoCommit: false,
    eachBatch: async ({ batch, resolveOffset, heartbeat, isRunning, isStale }) => {
      if (!isRunning() || isStale()) return
      for (const m of batch.messages) {
        emit('record', batch.topic, batch.partition, m.offset, m.key, m.value.toString().split('|')[0])
        resolveOffset(m.offset)
      }
      const offset = (BigInt(batch.lastOffset()) + 1n).toString()
      await consumer.commitOffsets([{ topic: batch.topic, partition: batch.partition, offset }])
      emit('committed', batch.topic, batch.partition, offset)
      await heartbeat()
    },
  })
}

async function execute(words) {
  try {
    if (words[0] === 'produce') await produce(words[1], words[2], Number(words[3]), Number(words[4]))
    else if (words[0] === 'transact') await transact(words[1], words[2])
    else if (words[0] === 'join') await join(words[1], words[2].split(','))
    else if (words[0] === 'leave') {
      await consumer.disconnect()
      emit('left')
    }
  } catch (e) {
    emit('failed', e.message)
  }
}

;(async () => {
  for await (const line of readline.createInterface({ input: process.stdin })) await execute(line.split(' '))
  process.exit(0)
})()
