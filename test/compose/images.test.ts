/** A program gets the folders and secrets of its container, and a project that Docker cannot start gets a note. */
import { chmodSync, existsSync } from 'node:fs';
import { describe, expect, test } from '@jest/globals';
import { readPlan } from '../../cli/compose/read-plan.ts';
import { scenarioText } from '../../compose/scenario-text.ts';
import { projects } from '../cli/compose/project.ts';

const project = projects();
const START = 'CMD ["node", "server.js"]';

function read({
  base = 'node:22-alpine',
  lines = 'COPY . .',
  start = START,
  api = '',
  rest = '',
  mode = 0o755,
  files,
}) {
  const folder = project({
    Dockerfile: `FROM ${base}\nWORKDIR /app\n${lines}\n${start}`,
    'compose.yaml': `services:\n  api: { build: ., restart: always, ports: ['3000:3000'], ${api} }\n${rest}`,
    ...files,
  });
  if (existsSync(`${folder}/entry.sh`)) chmodSync(`${folder}/entry.sh`, mode);
  const plan = readPlan([`${folder}/compose.yaml`], folder);
  return { ...plan, folder, volumes: plan.options.containers.api.volumes ?? {} };
}

describe('the folders of an image', () => {
  test.each([
    ['RUN mkdir -p -m 700 uploads /var/cache/shop', ['/app/uploads', '/var/cache/shop']],
    ['ARG DIR=/srv\nRUN apk add git && cd / && mkdir $DIR/a $DIR/a/b', ['/srv/a/b']],
    ['VOLUME /data /logs\nVOLUME ["/more"]', ['/data', '/logs', '/more']],
    ['RUN mkdir /scratch\nRUN rm -rf /scratch', []],
    ['RUN mkdir -p /app /tmp /etc/apt/keyrings node_modules', []],
    ['RUN mkdir /made /left\nFROM node:22\nWORKDIR /app\nCOPY --from=0 /made /data', ['/data']],
  ])('%j', (lines, folders) => {
    expect(Object.keys(read({ lines: `${lines}\nCOPY . .` }).volumes)).toEqual(folders);
  });

  test('are shared inside a shared volume, and hidden by a bind mount', () => {
    const { volumes } = read({
      lines: 'COPY . .\nRUN mkdir -p /data/in /app/uploads',
      api: "scale: 2, volumes: ['data:/data', '.:/app:ro']",
      rest: 'volumes: { data: }',
    });
    expect(volumes['/data/in']).toEqual({ shared: 'data/in' });
    expect(volumes['/app/uploads']).toBeUndefined();
  });
});

test('an entry script reads a secret, whose value stays out of the scenario', () => {
  const value = 'q7Zr2mVx9TkLp4Wd';
  const plan = read({
    start: 'CMD ["sh", "entry.sh"]',
    api: 'secrets: [token]',
    rest: 'secrets: { token: { file: token.txt } }',
    files: {
      'token.txt': `${value}\n`,
      'entry.sh': '[ -f /run/secrets/token ] && export X=$(cat /run/secrets/token)\nexec node server.js',
    },
  });
  expect(plan.entries.find(({ name }) => name === 'api').options.env.X).toBe(value);
  expect(scenarioText(plan, plan.folder)).not.toContain(value);
});

const script = (text) => ({ start: 'ENTRYPOINT ["./entry.sh"]', files: { 'entry.sh': text } });
const SH = script('#!/bin/sh\nexec node server.js\n');
const BASH = script('#!/bin/bash\nexec node server.js\n');
const CRLF = script('#!/bin/sh\r\nexec node server.js\r\n');
const CURL = { api: "healthcheck: { test: 'curl -f http://localhost:3000' }" };
const SOURCES = {
  'server.js': "require('./lib/db');\n// require('./old');\napp.set('views', './views');",
  'lib/db.js': '',
  'old.js': '',
  'views/home.ejs': '',
};
const database = (env) => ({ rest: `  db: { image: 'postgres:16', environment: { ${env} } }` });
const second = (port) => ({ rest: `  other: { build: ., ports: ['${port}'] }` });

test.each([
  [
    /no COPY .* lib\/db.js.*views/,
    { lines: 'COPY package.json server.js ./', files: SOURCES },
    { lines: 'COPY package.json server.js ./\nCOPY lib lib\nCOPY views views', files: SOURCES },
  ],
  [
    /dockerignore excludes lib\/db.js/,
    { files: { ...SOURCES, '.dockerignore': 'lib' } },
    { files: { ...SOURCES, '.dockerignore': 'lib' }, api: "volumes: ['.:/app']" },
  ],
  [/hides server.js/, { api: "volumes: ['./empty:/app']" }, { api: "volumes: ['./empty:/app/data']" }],
  [/CRLF/, CRLF, { ...CRLF, lines: 'COPY . .\nRUN dos2unix entry.sh' }],
  [/Bash/, BASH, { ...BASH, lines: 'COPY . .\nRUN apk add bash' }],
  [/Bash/, BASH, { ...BASH, base: 'node:22-slim' }],
  [/curl/, CURL, { ...CURL, base: 'node:22' }],
  [/curl/, { ...CURL, base: 'node:22-slim' }, { ...CURL, lines: 'COPY . .\nRUN apk add curl' }],
  [/USER node/, { lines: 'COPY . .\nUSER node' }, { lines: 'COPY . .\nUSER node\nUSER root' }],
  [/POSTGRES_PASSWORD/, database(''), database('POSTGRES_HOST_AUTH_METHOD: trust')],
  [/port 3000/, second('127.0.0.1:3000:80'), second('3000:80/udp')],
  [
    /not declared/,
    { api: "volumes: ['data:/a']" },
    { api: "volumes: ['data:/a']", rest: 'volumes: { data: { name: b } }' },
  ],
  [/copies gone.json/, { lines: 'COPY . .\nCOPY gone.json .' }, { lines: 'COPY . .\nCOPY gone.json* dist ./' }],
  ...(process.platform === 'win32'
    ? []
    : [
        [/not executable/, { ...SH, mode: 0o644 }, SH],
        [/not executable/, { ...SH, mode: 0o644 }, { ...SH, mode: 0o644, lines: 'COPY --chmod=755 . .' }],
        [/not executable/, { ...SH, mode: 0o644 }, { ...SH, mode: 0o644, start: 'CMD ["sh", "entry.sh"]' }],
      ]),
])('%s is noted only for the project that Docker cannot run', (cause, broken, correct) => {
  const failuresOf = (given) => read(given).notes.filter((note) => /Docker|Compose rejects/.test(note));
  expect(failuresOf(broken)).toEqual([expect.stringMatching(cause)]);
  expect(failuresOf(correct)).toEqual([]);
});
