/** Generates Compose projects that mix the hard forms of the syntax. Each is a map from paths to texts. */
import * as fc from 'fast-check';

const one = fc.constantFrom;
const joined = (item, separator, minLength, maxLength) =>
  fc.array(item, { minLength, maxLength }).map((items) => items.join(separator));
const list = (item, maxLength = 3) => joined(item, ', ', 0, maxLength).map((items) => `[${items}]`);
const concat = (...parts) =>
  fc.tuple(...parts.map((part) => (typeof part === 'string' ? fc.constant(part) : part))).map((all) => all.join(''));
const quoted = (text) => text.map((value) => JSON.stringify(value));
/** Most projects must be valid, or little would be compared. */
const rarely = (usual, rare, weight = 150) => fc.oneof({ arbitrary: usual, weight }, { arbitrary: rare, weight: 1 });
const mapOf = (key, value, maxLength = 3) =>
  fc
    .uniqueArray(fc.tuple(key, value), { selector: ([name]) => name, maxLength })
    .map((pairs) => `{ ${pairs.map((pair) => pair.join(': ')).join(', ')} }`);
const record = (fields, requiredKeys = []) =>
  fc.record(fields, { requiredKeys }).map(
    (chosen) =>
      `{ ${Object.entries(chosen)
        .map((pair) => pair.join(': '))
        .join(', ')} }`,
  );

const name = one('A', 'B', 'C', 'D', 'e_1');
const variable = rarely(name, one('PWD', 'COMPOSE_PROJECT_NAME', 'UNSET'), 5);
const plain = one('x', 'db:5432', ' ', '#', ' #c', '=', '-', 'é', '😀', '$$', '$ ', '$1', '{a}', '}', '/', '?', '\t');

const { template } = fc.letrec((tie) => ({
  template: joined(tie('part'), '', 0, 3),
  part: fc.oneof(
    { maxDepth: 3 },
    plain,
    concat('$', variable),
    concat('${', variable, '}'),
    concat('${', variable, one(':-', '-', ':+', '+'), tie('template'), '}'),
    rarely(
      plain,
      one('${', '${}', '${A:}', '${A B}', '${1}', '${A:?x}', '${A?}', '${A/a/b}', '${A:-{}}', '${A-{{a}}}', '${A-{}'),
      60,
    ),
  ),
}));

const escape = one(
  ...String.raw`\n \t \r \\ \" \' \$ \$A \\$A \a \c \d \0101 \0 \018 \0400 \x41 \\n`.split(' '),
  '\n',
  '\\\n',
);
const inQuotes = (other) => joined(fc.oneof(template, escape, fc.constant(other)), '', 0, 3);
const tail = rarely(one('', '', ' ', ' # c', '#c', ' D=1'), one('x', '"', ' !'));
const statement = rarely(
  fc.oneof(
    concat(
      one('', '', '', '  ', '\t', 'export ', 'export\t '),
      rarely(name, one('a.b', 'a-b', 'a[0]', 'é', '1', 'export'), 8),
      one('=', '=', '=', ' = ', ': ', ':', '\t=\u00a0'),
      fc.oneof(
        concat(template, one('', '', ' ', '\\n', "'", ' "a"', '\t# c', '\u00a0', '`a`')),
        concat('"', inQuotes("'"), '"', tail),
        concat("'", inQuotes('"'), "'", tail),
      ),
    ),
    fc.oneof(name, one('', '# A=1', '  # "', 'export B', 'C\t')),
  ),
  one('A B=1', 'A="open', '@=1', 'A # c', 'A ', 'A="x" y z'),
);
const rawStatement = fc.oneof(
  concat(
    one('', ' '),
    name,
    '=',
    fc.oneof(
      template,
      inQuotes('"').map((text) => `"${text.replaceAll('\n', '')}" `),
    ),
  ),
  name,
  one('', '# c'),
);
// Compose misreads a bare name at the very end of a file, so each file ends with a line break.
const fileOf = (line) =>
  fc
    .tuple(one('', '', '', '\ufeff'), fc.array(line, { maxLength: 5 }), one('\n', '\n', '\r\n'))
    .map(([mark, lines, end]) => mark + lines.map((text) => text + end).join(''));
const envFile = fileOf(statement);

const scalar = fc.oneof(
  one(
    ...`0 -0 +1 007 089 0o17 0x1F -0x1f 0b101 0X1f 1_000 1_ 1.0 1.10 .5 -.5 5. 1e3 1E+6 1e-7 0.0001 0.00001 999999.5
      1234567.5 9007199254740993 9223372036854775807 -9223372036854775809 18446744073709551615 18446744073709551616
      1e400 1:30 1.2.3 0x 0o8 +_1 ._5 .5_0 true True FALSE yes No on null Null ~ 2024-02-29 2023-02-29 2024-1-2
      2024-01-02T03:04:05Z 2024-01-02T03:04:05.250-02:30 2024-01-02T03:04:05`.split(/\s+/),
    '2024-01-02 03:04:05',
    '!!str 010',
    '!!float 1',
    '"010"',
    '',
  ),
  fc.stringMatching(/^[-+]?[0-9][0-9_.ex]{0,8}$/),
  fc.bigInt({ min: -(2n ** 66n), max: 2n ** 66n }).map(String),
);
const tagged = (value) => rarely(value, fc.oneof(concat('!override ', value), one('!reset null', '!reset []')), 5);
const variables = fc.oneof(
  mapOf(name, rarely(fc.oneof(scalar, quoted(template)), one('!reset null', '!override x', '!override 010'), 8)),
  list(quoted(fc.oneof(name, concat(name, '=', template)))),
);

const word = rarely(
  one(
    ...String.raw`node a.js --x=1 "" '' "a\"b" 'a\' a\tb "\n" \\ $$A $$(a) # é a"b"c && ; | > 2>&1 2a>b <a`.split(' '),
    '"a b"',
    "'a \"b'",
    'a\\ b',
    '`a b`',
    '`a "b"`',
    '$$(a \\b)',
    '"a && (b)"',
    '${A:-a b}',
  ),
  one('"', "'", '(a)', ')', '\\', '`'),
);
const command = fc.oneof(
  quoted(joined(word, ' ', 0, 4)),
  quoted(joined(word, '\n', 0, 3)),
  list(quoted(word)),
  one('null'),
);
const flag = one('true', 'false', '"true"', '"False"', 'yes', '"off"', '"${UNSET:-true}"');
const port = fc.oneof(
  one('80', '"80"', '3000:3000', '22:22', '0x50'),
  quoted(
    rarely(
      concat(
        one('', '', '127.0.0.1:', '[::1]:', '0.0.0.0:'),
        one('8080:80', '8081:80', ':81', '8000-8001:80-81', '8000-8005:80', ':90-92', '${UNSET:-9}:9'),
        one('', '', '/tcp', '/udp', '/UDP'),
      ),
      one('a:b', '1-3:1-2', '70000', ':', '80:', '80/http'),
    ),
  ),
  record(
    {
      target: one('80', '"81"'),
      published: one('8080', '"8081"', '"1-2"'),
      protocol: one('tcp', 'udp'),
      host_ip: one('127.0.0.1'),
    },
    ['target'],
  ),
);
const target = one('/app', '/app/', '/data', '/a/../data', '/a//b');
const cleanTarget = one('/app', '/data', '/long/');
const path = one('.', './', './src', '../up', '.hidden', '/var/log', '${PWD}', '$PWD/src', '${PWD}/../up', './a b');
const volume = fc.oneof(
  quoted(target),
  quoted(
    concat(
      fc.oneof(path, one('data', 'named')),
      ':',
      target,
      one('', '', ':ro', ':rw', ':ro,z', ':ro,rw', ':cached', ':nocopy'),
    ),
  ),
  record({ type: one('bind'), source: quoted(fc.oneof(path, one('src'))), target: cleanTarget, read_only: flag }, [
    'type',
    'source',
    'target',
  ]),
  record(
    {
      type: one('volume'),
      source: one('data'),
      target: cleanTarget,
      volume: record({ nocopy: flag, subpath: one('a') }),
    },
    ['type', 'target'],
  ),
  record({ type: one('tmpfs'), target: cleanTarget }, ['type', 'target']),
);
const envFileEntry = fc.oneof(
  one('a.env', './a.env', 'b.env'),
  one(
    '{ path: raw.env, format: raw }',
    '{ path: none.env, required: false }',
    '{ path: none.env, required: "no" }',
    '{ path: b.env }',
  ),
);
const condition = one('service_started', 'service_healthy', 'service_completed_successfully');
const mountedFile = fc.oneof(
  one('one', 'two'),
  record({ source: one('one', 'two'), target: one('/etc/a', 'one', '/one') }, ['source']),
);

const ATTRIBUTES = {
  environment: tagged(variables),
  env_file: tagged(fc.oneof(one('a.env', 'b.env'), list(envFileEntry))),
  command: tagged(command),
  entrypoint: command,
  ports: tagged(list(port)),
  volumes: tagged(list(volume)),
  build: tagged(
    fc.oneof(
      one('.', './api', '..'),
      record({ context: one('.', 'api'), target: one('dev', 'prod'), args: variables }),
    ),
  ),
  depends_on: tagged(
    fc.oneof(
      list(one('db', 'kv'), 1),
      mapOf(one('db', 'kv'), tagged(record({ condition, required: flag }, ['condition']))),
    ),
  ),
  healthcheck: tagged(
    record({ test: one('[CMD, a]', 'a || b', '[NONE]'), retries: tagged(one('2', '"3"', '010')), disable: flag }),
  ),
  profiles: tagged(list(one('dev', 'test'), 1)),
  networks: fc.oneof(
    one('[front]', '[back, front]'),
    mapOf(one('front', 'back'), one('null', '{ aliases: [a] }', '{ aliases: [b] }')),
  ),
  deploy: record({ replicas: one('1', '2', '"${UNSET:-3}"') }),
  working_dir: tagged(one('/app', '"/${UNSET-srv}"')),
  restart: one('no', '"no"', 'always', 'on-failure:3'),
  init: flag,
  tmpfs: one('/tmp', '[/run, /tmp]'),
  secrets: list(mountedFile, 2),
  configs: list(mountedFile, 2),
};

const attributes = fc
  .shuffledSubarray([...Object.keys(ATTRIBUTES), 'environment ', 'env_file '], { maxLength: 6 })
  .chain((keys) =>
    fc.tuple(
      ...[...new Set(keys.map((key) => key.trim()))].map((key) => concat(`    ${key}: `, ATTRIBUTES[key], '\n')),
    ),
  )
  .map((lines) => lines.join(''));
const service = (title, ...more) =>
  concat(`  ${title}:\n    image: node\n`, one('', ...more.map((line) => `    ${line}\n`)), attributes);

const RESOURCES = `volumes: { data: null, named: { name: shared } }
networks: { front: null, back: null }
secrets: { one: { file: ./a.env }, two: { environment: A } }
configs: { one: { content: "x\${B:-b}" }, two: { file: b.env } }
`;
const FROM_BASE = 'extends: { file: base/common.yaml, service: app }';

export const composeCase = fc.record(
  {
    'compose.yaml': concat(
      one('', '', 'name: shop\n', 'name: "My.${UNSET:-Shop}"\n', 'version: "3.8"\n'),
      one(
        '',
        '',
        'include: [lib/compose.yaml]\n',
        'include: [{ path: [lib/compose.yaml, lib/more.yaml], env_file: b.env }]\n',
        'include: [{ path: lib/compose.yaml, project_directory: base }]\n',
      ),
      'x-shared: &shared\n    user: node\n',
      attributes,
      'services:\n  db: { image: postgres }\n  kv: { image: redis }\n',
      service('api', '<<: *shared', FROM_BASE),
      service('worker', '<<: *shared', 'extends: api', 'extends: { service: api }', FROM_BASE),
      RESOURCES,
    ),
    'compose.override.yaml': concat(
      'services:\n',
      service('api', FROM_BASE),
      fc.oneof(one('', '  worker: !reset null\n'), service('worker'), service('lib')),
    ),
    'prod.yaml': concat('services:\n', service('api'), one('', '---\nservices: { api: { environment: [A=last] } }\n')),
    'base/common.yaml': concat('services:\n', service('root'), service('app', 'extends: root')),
    'lib/compose.yaml': concat('services:\n', service('lib')),
    'lib/more.yaml': concat('services:\n', service('lib')),
    '.env': concat(
      envFile,
      one('', '', 'COMPOSE_PROFILES=dev\n', 'COMPOSE_PROFILES="dev, test"\n', 'COMPOSE_PROFILES=*\n'),
      one('', '', '', 'COMPOSE_PROJECT_NAME=given\n'),
      one(
        '',
        '',
        '',
        'COMPOSE_FILE=compose.yaml:prod.yaml\n',
        'COMPOSE_PATH_SEPARATOR=,\nCOMPOSE_FILE=./compose.yaml,prod.yaml,compose.override.yaml\n',
      ),
    ),
    'lib/.env': envFile,
    ...Object.fromEntries(
      ['', 'base/', 'lib/'].flatMap((folder) => [
        [`${folder}a.env`, envFile],
        [`${folder}b.env`, envFile],
        [`${folder}raw.env`, fileOf(rawStatement)],
      ]),
    ),
  },
  { noNullPrototype: true },
);
