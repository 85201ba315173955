// The optional modules. These tests also need the launcher in HOLDFAST_BIN.
import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { once } from 'node:events';
import * as net from 'node:net';
import { describe, test } from 'node:test';
import { promisify } from 'node:util';
import { context, propagation, trace } from '@opentelemetry/api';
import { AsyncLocalStorageContextManager } from '@opentelemetry/context-async-hooks';
import { W3CTraceContextPropagator } from '@opentelemetry/core';
import { InMemorySpanExporter, SimpleSpanProcessor, TracerProvider } from '@opentelemetry/sdk-trace';
import { AvroSerializer } from 'holdfast-client/avro';
import { JsonSchemaSerializer } from 'holdfast-client/json-schema';
import { tracing } from 'holdfast-client/opentelemetry';
import { ProtobufSerializer } from 'holdfast-client/protobuf';
import { collect, connect, newTopic, program, unique, until } from './cluster.mjs';

async function holdfast(input, ...args) {
  const running = promisify(execFile)(process.env.HOLDFAST_BIN, args);
  running.child.stdin.end(input);
  return (await running).stdout;
}

const avro = (name, ...fields) => ({ type: 'record', name, fields });
const [ID, ITEM] = [{ name: 'id', type: 'int' }, { name: 'item', type: 'string' }];

const FORMATS = [
  [AvroSerializer, { schema: avro('Sale', ID, ITEM) }, []],
  [JsonSchemaSerializer, { schema: { type: 'object', properties: { id: { type: 'integer' } } } }, []],
  [ProtobufSerializer, {
    schema: `syntax = "proto3"; package shop; import "google/protobuf/timestamp.proto";
      message Day { google.protobuf.Timestamp start = 1; }
      message Shop { enum Kind { A = 0; } message Sale { int32 id = 1; string item = 2; } }`,
    message: 'Shop.Sale',
  }, ['--schema-message', 'shop.Shop.Sale']],
];

describe('serializers', { concurrency: true }, () => {
  test('ProtobufSerializer takes the outermost message with a name, and refuses a choice', async (t) => {
    const { client, topic } = await newTopic(t);
    const schema = `syntax = "proto3";
      message Order { message Item { int32 id = 2; } message Note {} }
      message Item { int32 id = 1; message Note {} }`;
    const serialize = (message, value) => new ProtobufSerializer(client, topic, { schema, message }).serialize(value);

    assert.deepEqual([...(await serialize('Item', { id: 7 })).subarray(5)], [2, 2, 8, 7]);
    assert.deepEqual([...(await serialize('Order.Item', { id: 7 })).subarray(5)], [4, 0, 0, 16, 7]);
    await assert.rejects(serialize('Note', {}), /Order.Note, Item.Note/);
  });

  for (const [Serializer, options, flags] of FORMATS) {
    test(`${Serializer.name} agrees with the command line`, async (t) => {
      const { client, topic } = await newTopic(t);
      const [writer, reader] = [new Serializer(client, topic, options), new Serializer(client, topic)];
      const sales = [{ id: 1, item: 'lamp' }, { id: 2, item: 'desk' }];

      await assert.rejects(new Serializer(client, topic, { ...options, register: false }).serialize(sales[0]), { reason: 'SCHEMA_NOT_FOUND' });
      await assert.rejects(writer.serialize({ id: 'one', item: 'lamp' }), /does not match its schema.*id/);
      await client.producer(topic).send({ value: await writer.serialize(sales[0]) });
      const [printed] = await Promise.all([
        holdfast('', 'consume', topic, '--decode', '-o', 'json', '-n', '1'),
        holdfast(JSON.stringify(sales[1]), 'produce', topic, '--schema', writer.subject, ...flags),
      ]);

      assert.deepEqual(JSON.parse(printed).value_json, sales[0]);
      for (const { offset, value } of await collect(client.reader(topic), 2)) assert.deepEqual({ ...await reader.deserialize(value) }, sales[offset]);
      await assert.rejects(reader.deserialize(Buffer.from('plain')), /has no schema/);
      assert.equal(await reader.deserialize(null), null);
    });

    test(`${Serializer.name} writes an object that the program uses again`, async (t) => {
      const [serializer, sale] = [new Serializer(connect(t), unique(), options), { item: 'lamp' }];

      for (const ids of [[1, 2], [3, 4]]) {
        const written = await Promise.all(ids.map((id) => serializer.serialize(Object.assign(sale, { id }))));

        assert.deepEqual(await Promise.all(written.map(async (bytes) => (await serializer.deserialize(bytes)).id)), ids);
      }
    });
  }

  test('Avro converts an old record to the schema of the reader', async (t) => {
    const [client, topic] = [connect(t), unique()];
    const old = await new AvroSerializer(client, topic, { schema: avro('Sale', ID) }).serialize({ id: 1 });

    const sale = await new AvroSerializer(client, topic, { schema: avro('Sale', ID, { ...ITEM, default: 'none' }) }).deserialize(old);

    assert.deepEqual({ ...sale }, { id: 1, item: 'none' });
    await assert.rejects(new JsonSchemaSerializer(client, topic).deserialize(old), /use another serializer/);
  });

  test('Avro writes plain bytes without their length', async (t) => {
    const serializer = new AvroSerializer(connect(t), unique(), { schema: { type: 'bytes' } });

    const written = await serializer.serialize(Buffer.from('abc'));

    assert.deepEqual([`${written.subarray(5)}`, `${await serializer.deserialize(written)}`], ['abc', 'abc']);
  });

  test('resolve references', async (t) => {
    const client = connect(t);
    for (const [Serializer, name, inner, outer] of [
      [AvroSerializer, 'Sale', avro('Sale', ID), avro('Refund', { name: 'sale', type: 'Sale' })],
      [JsonSchemaSerializer, 'sale.json', { required: ['id'] }, { properties: { sale: { $ref: 'sale.json' } } }],
      [ProtobufSerializer, 'sale.proto', 'syntax = "proto3"; message Sale { int32 id = 1; }',
        'syntax = "proto3"; import "sale.proto"; message Refund { Sale sale = 1; }'],
    ]) {
      const sales = new Serializer(client, unique(), { schema: inner, isKey: true });
      await sales.serialize({ id: 1 });
      const refunds = new Serializer(client, unique(), { schema: outer, references: [{ name, subject: sales.subject }] });

      assert.equal((await refunds.deserialize(await refunds.serialize({ sale: { id: 7 } }))).sale.id, 7);
    }
  });
});

test('the span of a handler has that of the sender as its parent', async (t) => {
  const exporter = new InMemorySpanExporter();
  context.setGlobalContextManager(new AsyncLocalStorageContextManager());
  propagation.setGlobalPropagator(new W3CTraceContextPropagator());
  trace.setGlobalTracerProvider(new TracerProvider({ spanProcessors: [new SimpleSpanProcessor({ exporter })] }));
  const [{ topic }, client] = [await newTopic(t), connect(t, { hooks: tracing() })];
  const [subscription, transactions, worker] = [await client.subscribe(`${topic}.live`), await client.transactions(topic), client.worker(topic, 'g')];

  const sender = await trace.getTracer('test').startActiveSpan('send', async (span) => {
    await client.publish(`${topic}.live`, '');
    await client.producer(topic).send({ headers: { traceparent: 'stale' } });
    await transactions.run((transaction) => transaction.send(topic, {}));
    await (await client.prepare(topic, 'g', {})).commit();
    return span.spanContext().spanId;
  });
  for await (const message of subscription) client.handle(message, subscription.stop);
  await worker.run(async ({ offset }) => offset === 2 && worker.stop());

  assert.deepEqual(exporter.getFinishedSpans().map(({ parentSpanContext }) => parentSpanContext?.spanId), Array(4).fill(sender));
});

test('the core loads no optional library, and a missing one is named', async (t) => {
  const running = program(t, `import Module from 'node:module';
    const require = Module.createRequire(process.cwd() + '/');
    console.log(Object.keys(require.cache).filter((file) => /avsc|ajv|opentelemetry/.test(file)));
    const load = Module._load;
    Module._load = (name, ...rest) => load(name === 'avsc' ? 'missing' : name, ...rest);
    require('holdfast-client/avro');`);

  await running.ended;

  assert.match(running.output, /^\[]$/m);
  assert.match(running.output, /Error: run npm install avsc/);
});

describe('startNode', { concurrency: true }, () => {
  const CODE = `import { startNode } from 'holdfast-client/testing';
    Object.assign(process.env, { HOLDFAST_USER: 'anna', HOLDFAST_CERTIFICATES: '/missing' });
    const node = await startNode();
    console.log((await node.client.topics.create('t')).name, node.address);
    process.stdin.resume();`;

  test('ignores the variables of the user, and stops its node when the test process is killed', async (t) => {
    const running = program(t, CODE);
    await until(() => running.output);
    const [, port] = /^t 127.0.0.1:(\d+)\n$/.exec(running.output) ?? assert.fail(running.output);

    running.child.kill('SIGKILL');

    await until(() => {
      const socket = net.connect(port, '127.0.0.1');
      return once(socket, 'connect').then(() => !socket.destroy(), () => true);
    });
  });

  test('says how to find the launcher', async (t) => {
    const running = program(t, CODE, { HOLDFAST_BIN: '/missing/holdfast' });

    assert.equal(await running.ended, 1);
    assert.match(running.output, /Error: set HOLDFAST_BIN/);
  });
});
