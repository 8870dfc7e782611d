import { describe, expect, test } from '@jest/globals';
import { mergeSpans } from '../../../learn/read/index.ts';
import { checkSpanCount } from '../../../learn/read/limits.ts';
import { EPOCH, FORMATS, SAMPLE, jaeger, otlp, otlpAttributes, read, span, zipkin } from './writers.ts';

const readJson = (value) => read(JSON.stringify(value));
const withAttributes = (name, values, extra = {}) =>
  readJson(otlp([span(1, { name, kind: 'client', extra: { attributes: otlpAttributes(values), ...extra } })])).spans[0];
const errorAt = (field, value) => expect.objectContaining({ name: 'ConfigError', field, ...(value && { value }) });

describe('attributes', () => {
  test.each([
    ['GET', { 'http.request.method': 'GET', 'http.route': '/u/:id', 'url.path': '/u/bob' }, 'GET /u/:id'],
    ['HTTP GET', { 'http.method': 'GET', 'http.target': '/v2/orders/17?page=3' }, 'GET /v2/orders/{id}'],
    ['get', { 'http.url': 'http://a:80/product/OLJCESPC7Z/7.png' }, 'GET /product/{id}/{id}.png'],
    ['get /u/{name}', { 'http.method': 'GET', 'http.path': '/u/bob' }, 'GET /u/{name}'],
    ['GET /c/123e4567-e89b-12d3-a456-426614174000/oauth2', {}, 'GET /c/{id}/oauth2'],
    ['x', { 'rpc.service': 'shop.Cart', 'rpc.method': 'Get' }, 'shop.Cart/Get'],
    ['x', { 'db.operation.name': 'SELECT', 'db.collection.name': 'users' }, 'SELECT users'],
    [
      'x',
      { 'db.statement': "SELECT a1 FROM t2 WHERE n='O''B' AND i IN (1, 2)" },
      'SELECT a1 FROM t2 WHERE n=? AND i IN (?)',
    ],
    ['x', { 'db.query.text': 'GET cart:alice' }, 'GET'],
    ['insert into t values (1), (2)', {}, 'insert into t values (?)'],
    ['process order 17', {}, 'process order {id}'],
    ['step2', {}, 'step2'],
  ])('%s with %j has the operation %s', (name, values, operation) => {
    expect(withAttributes(name, values).operation).toBe(operation);
  });

  test.each([
    [{ 'peer.service': 'cart', 'server.address': 'a' }, { peer: 'cart' }],
    [{ 'server.address': 'a', 'server.port': 81 }, { peer: 'a:81' }],
    [{ 'net.peer.name': 'a', 'net.peer.port': 81 }, { peer: 'a:81' }],
    [{ 'http.url': 'https://user:secret@a:81/x' }, { peer: 'a:81' }],
    [{ 'db.system': 'Redis' }, { system: 'redis' }],
    [
      { 'messaging.system': 'kafka', 'messaging.destination.name': 'q' },
      { system: 'kafka', destination: 'q' },
    ],
    [{ 'http.status_code': 404 }, { isError: false, hasResponse: true }],
    [{ 'http.response.status_code': 503 }, { isError: true, hasResponse: true }],
    [
      { 'http.status_code': 0, 'error.type': 'timeout' },
      { isError: true, hasResponse: false },
    ],
    [{ 'rpc.grpc.status_code': 0 }, { isError: false, hasResponse: true }],
    [{ 'rpc.grpc.status_code': 4 }, { isError: true, hasResponse: false }],
    [{ 'sampler.type': 'probabilistic', 'sampler.param': '0.001' }, { sampling: 0.001 }],
    [{ 'sampler.type': 'ratelimiting', 'sampler.param': '0.5' }, { sampling: undefined }],
    [{ SampleRate: 20 }, { sampling: 0.05 }],
    [{ SampleRate: 0 }, { sampling: undefined }],
  ])('%j gives %j', (values, expected) => {
    expect(withAttributes('x', values)).toMatchObject(expected);
  });

  test('the trace state has the sampling threshold, and a link its span', () => {
    const extra = { traceState: 'a=b,ot=rv:1;th:c', links: [{ traceId: 'AB', spanId: 'CD' }] };
    expect(withAttributes('x', {}, extra)).toMatchObject({ sampling: 0.25, link: { trace: 'ab', id: 'cd' } });
  });

  test.each([
    [{ 'service.instance.id': 'i', 'host.name': 'h' }, 'i'],
    [{ 'host.name': 'h', 'process.pid': 7 }, 'h:7'],
    [{}, ''],
  ])('the resource %j is the instance "%s"', (values, instance) => {
    const document = otlp([span(1)]);
    document.resourceSpans[0].resource.attributes = otlpAttributes({ 'service.name': 'a', ...values });
    expect(readJson(document).spans[0].instance).toBe(instance);
  });
});

describe('a Jaeger or Zipkin span without a kind', () => {
  test.each([
    [{ 'otel.scope.name': 'express' }, 'internal'],
    [{ 'otel.library.name': 'express' }, 'internal'],
    [{ 'telemetry.sdk.name': 'opentelemetry' }, 'internal'],
    [{ component: 'express' }, 'unknown'],
  ])('with the tags %j is %s', (tags, kind) => {
    const list = Object.entries(tags).map(([key, value]) => ({ key, type: 'string', value }));
    expect(readJson(jaeger([span(1, { extra: { tags: list } })])).spans[0].kind).toBe(kind);
    expect(readJson(zipkin([span(1, { extra: { kind: undefined, tags } })])).spans[0].kind).toBe(kind);
  });
});

describe('ids', () => {
  test("Jaeger's FOLLOWS_FROM is a parent in the same trace, and a link to another", () => {
    const follows = (id, traceID) =>
      span(id, { extra: { references: [{ refType: 'FOLLOWS_FROM', traceID, spanID: 'b' }] } });
    expect(readJson(jaeger([follows(1, span(1).trace), follows(2, 'cc')])).spans).toMatchObject([
      { parent: 'b', follows: true, link: undefined },
      { parent: undefined, follows: false, link: { trace: 'cc', id: 'b' } },
    ]);
  });

  const client = span(2, { parent: span(1).id, kind: 'client', name: 'client' });
  const server = { ...client, kind: 'server', service: 'cart', name: 'server' };
  const child = span(3, { parent: client.id, kind: 'client', service: 'cart', name: 'child' });
  const root = span(1, { name: 'root' });

  test.each([
    ['in one file', [[child, server, client, root]]],
    [
      'in two files',
      [
        [root, client],
        [server, child],
      ],
    ],
    ['in overlapping files', [[root, client, server, child], [server, child], [client]]],
  ])('a client and a server with one id are split %s', (_name, files) => {
    const { spans } = mergeSpans(
      files.flatMap((file) => readJson(zipkin(file)).spans),
      '',
    );
    const edges = spans.map(({ name, parent }) => `${name} < ${spans.find(({ id }) => id === parent)?.name}`);
    expect(edges.toSorted()).toEqual(['child < server', 'client < root', 'root < undefined', 'server < client']);
  });

  test('Zipkin 1 has a client and a server in one span', () => {
    const at = (value, offset, serviceName) => ({ value, timestamp: EPOCH + offset, endpoint: { serviceName } });
    const annotations = [at('cs', 0, 'a'), at('sr', 2, 'b'), at('ss', 7, 'b'), at('cr', 9, 'a')];
    expect(readJson([{ traceId: '1', id: '2', name: 'x', annotations }]).spans).toMatchObject([
      { id: '2', service: 'a', kind: 'client', start: EPOCH, end: EPOCH + 9 },
      { parent: '2', service: 'b', kind: 'server', start: EPOCH + 2, end: EPOCH + 7 },
    ]);
  });
});

describe('incomplete input', () => {
  test('skipped spans are counted by their cause', () => {
    const open = (id) => span(id, { extra: { endTimeUnixNano: '0' } });
    const spans = [span(1), span(1), span(1, { name: 'other' }), open(2), open(3), span(4, { end: EPOCH })];
    const result = readJson(otlp(spans));
    expect(result.spans).toMatchObject([span(1)]);
    expect(result.warnings).toEqual(
      [/2 spans without an end/, /1 span with a negative/, /1 duplicate/, /1 span with the id/].map(
        expect.stringMatching,
      ),
    );
  });

  test('a last line that is cut anywhere is skipped', () => {
    const [whole, last] = [SAMPLE.slice(0, 2), SAMPLE.slice(2)].map(FORMATS.otlp);
    for (let length = 1; length < last.length; length++) {
      const { spans, warnings } = read(`${whole}\n${last.slice(0, length)}`);
      expect([spans.length, warnings]).toEqual([2, [expect.stringContaining('line 2')]]);
    }
  });

  test('a cut line before the last one, or a cut only document, is an error', () => {
    const line = FORMATS.otlp([span(1)]);
    for (let length = 1; length < line.length; length++) {
      expect(() => read(`${line}\n${line.slice(0, length)}\n${line}\n`)).toThrow(
        errorAt(expect.stringMatching(/^file:[23]/)),
      );
      expect(() => read(line.slice(0, length))).toThrow(errorAt('file:1'));
    }
  });

  test('an error names the line, the span, the field and the value', () => {
    const text = [span(1), span(2, { extra: { startTimeUnixNano: 'noon' } })].map((s) => FORMATS.otlp([s])).join('\n');
    expect(() => read(text)).toThrow(errorAt(`file:2: span ${span(2).id}: startTimeUnixNano`, 'noon'));
  });

  test.each(['', ' \n', '{"name":"shop"}', '[1]', 'a,b\n1,2\n'])('%j is not a recording', (text) => {
    expect(() => read(text)).toThrow(errorAt('file'));
  });

  test('nesting, the length of a span and the number of spans are limited', () => {
    expect(() => read('['.repeat(1000))).toThrow(/100 levels/);
    expect(() => read(`{"spans":["${'a'.repeat(20_000_001)}`)).toThrow(/20,000,000/);
    expect(() => checkSpanCount(2_000_001, 'file')).toThrow(/2,000,000/);
  });
});

describe('a table', () => {
  const table = (headers, ...rows) =>
    read(`trace_id,span_id,parent_id,service,${headers}\n${rows.map((row, id) => `t,${id + 1},,a,${row}\n`).join('')}`);

  test.each([
    ['start,end', '1700000000.5,1700000000.504', 500_000, 2],
    ['start,duration', '1700000000500,4', 500_000, 2],
    ['start,duration', '1700000000500,4000', 500_000, 2],
    ['start,duration', '1700000000500000,4000', 500_000, 2],
    ['start_ns,duration', '"1,700,000,000,000,000,000",4 ms', 0, 0],
    ['Timestamp,Duration', '2023-11-14 22:13:20.000001999,4000000', 1, 2],
    ['start,durationMs', '2023-11-15T03:43:20+05:30,4', 0, 0],
  ])('reads %s from %s', (headers, row, offset, assumptions) => {
    const { spans, warnings } = table(headers, row);
    expect(spans).toMatchObject([{ start: EPOCH + offset, end: EPOCH + offset + 4000 }]);
    expect(warnings).toHaveLength(assumptions);
  });

  test.each([
    ['start,end', '12,15', 'start'],
    ['start,end', '01/02/2024 10:00:00,', 'start'],
    ['start,end', '2023-02-29T00:00:00Z,', 'start'],
    ['start_ns,end_ns', '1.7E+18,1.7E+18', 'start_ns'],
    ['start_s,end_s', '1700000000000,1700000000001', 'start_s'],
    ['start_ms,duration_ms', '5,"1,234"', 'duration_ms'],
    ['start_ms,duration_ms', '5,1,5', 'row'],
    ['start_ms,duration_ms', '5', 'row'],
  ])('rejects %s with %s', (headers, row, field) => {
    expect(() => table(headers, row)).toThrow(errorAt(`file:2: ${field}`));
  });

  test('may have an index column, pods, ids from 0, repeated headers and a cut last row', () => {
    const header = '\tTraceID\tSpanID\tParentID\tPodName\thttp.status_code\tstart_ms\tend_ms\n';
    const rows = ['0\tt\t0\troot\tweb-ui-579b9bff58-t2dbm\t200\t1\t9\n', '1\tt\t1\t0.0\tdb-0\t500\t2\t3\n'];
    const { spans, warnings } = read(`${header}${rows.join(header)}2\tu\t1\t0\tdb-0\t\t2\t3\n3\tu\t2`, 1);
    expect(spans).toMatchObject([
      { service: 'web-ui', instance: 'web-ui-579b9bff58-t2dbm', parent: undefined, isError: false, end: 9000 },
      { service: 'db', parent: '0', isError: true },
      { trace: 'u', parent: undefined },
    ]);
    expect(warnings).toEqual([expect.stringContaining('line 6')]);
  });
});
