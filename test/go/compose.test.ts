/** The machines that the Go services of a Compose file become. */
import { expect, test } from '@jest/globals';
import * as fc from 'fast-check';
import { readPlan } from '../../cli/compose/read-plan.ts';
import { recipeOf } from '../../compose/go/go-make.ts';
import { startOf } from '../../programs/node/project/program.ts';
import { simulate } from '../programs/simulate.ts';
import { withGo } from '../support/go.ts';
import { temporaryFolders } from '../support/folders.ts';

const project = temporaryFolders('go');
const MAIN = 'package main\n\nfunc main() {}\n';
const SERVER = 'package main\n\nimport "net/http"\n\nfunc main() { http.ListenAndServe(":7070", nil) }\n';
const MODULE = {
  'go.mod': 'module example.com/shop/v2\n\ngo 1.24\n',
  'main.go': MAIN,
  'cmd/api/main.go': SERVER,
  'cmd/migrate/main.go': MAIN,
  Makefile:
    'OUT ?= bin\nBIN := $(OUT)/api\nbuild: # all\n\t@go build \\\n\t-o $(BIN) ./cmd/api\nrun: build\n\t./$(BIN) $(ARGS)',
  '.air.toml': '[build]\n  cmd = "make build"\n  bin = "bin/api"\n  full_bin = ""\n  args_bin = ["-v"]',
  'start.sh': '#!/bin/sh\nset -e\n./wait-for.sh db:5432 -- "$@"',
};
const BUILDER = 'FROM golang:1.24 AS build\nWORKDIR /src\nCOPY . .\n';
const API = "api: { build: ., ports: ['7070:7070'] }";

function plan(files, ...services) {
  const compose = ['services:', "db: { image: 'postgres:15', ports: ['5432:5432'] }", ...services].join('\n  ');
  const folder = project({ ...MODULE, ...files, 'compose.yaml': compose });
  const { entries, setup, notes } = readPlan([`${folder}/compose.yaml`], folder);
  return { folder, entries, setup, notes, ...Object.fromEntries(entries.map(({ name, options }) => [name, options])) };
}

test('a Go service becomes a machine with load, beside its database', () => {
  const { entries, api, users } = plan(
    { Dockerfile: 'FROM golang\nCOPY . .\nRUN go build -o /api .\nCMD ["/api"]' },
    API,
  );
  expect(entries.map(({ factory }) => factory)).toEqual(['postgres', undefined, 'httpLoad']);
  expect(api.main).toBe('.');
  expect(users.url).toContain('api:7070');
});

test.each([
  [
    'RUN go build\nFROM scratch\nCOPY --from=0 /src/shop /\nENTRYPOINT ["/shop"]\nCMD ["a"]',
    { main: '.', args: ['a'] },
  ],
  ['ARG T=x\nRUN A=0 go build -ldflags "-s -w" -tags "netgo $T" -o x cmd/api/*.go\nCMD ./x', { tags: ['x'] }],
  ['RUN go install ./...\nFROM alpine\nCOPY --from=build /go/bin/* /bin/\nCMD api', {}],
  ['RUN go build -o out/ example.com/shop/v2/cmd/api && mv out/api /x\nCMD ./start.sh /x b', { args: ['b'] }],
  ['RUN <<EOF\ncd cmd/api\ngo build -o /x\nEOF\nCMD /x', {}],
  ['FROM golang\nRUN --mount=type=cache,target=/c --mount=type=bind,target=. go build -o /x ./cmd/api\nCMD /x', {}],
  ['RUN make OUT=/out\nFROM alpine\nCOPY --from=build /out /opt\nCMD /opt/api', {}],
  ['CMD make run ARGS=-q', { args: ['-q'] }],
  ['RUN make\nCMD ./wait-for-postgres.sh db ./bin/api', {}],
  ['CMD go tool air', { args: ['-v'] }],
  ['CMD CompileDaemon --build="go build -o x ./cmd/api" --command=./x', {}],
  [
    'CMD reflex -s -- go run cmd/api/main.go -tags y',
    { main: 'cmd/api/main.go', args: ['-tags', 'y'], tags: undefined },
  ],
  ['ENV DSN="TimeZone=Asia/Tokyo"\nCMD go run ./cmd/api', { tags: ['timetzdata'] }],
])('the package is found in %j', (rest, expected) => {
  const { api, notes } = plan({ Dockerfile: BUILDER + rest }, API);
  expect(api).toMatchObject({ main: 'cmd/api', ...expected });
  expect(notes.filter((note) => /assumed|left out/.test(note))).toEqual([]);
});

test('an image or an executable that is built elsewhere is matched by its name, and others are left out', () => {
  const files = {
    'ops/api.Dockerfile': `${BUILDER}CMD go run ./cmd/api`,
    Dockerfile: 'FROM alpine\nCOPY bin/ /\nCMD /api',
  };
  const { a, b, c, d } = plan(
    files,
    'a: { image: me/api }',
    'b: { build: . }',
    'c: { image: me/x }',
    'd: { build: ., command: /x }',
  );
  expect([a.main, b.main, c, d]).toEqual(['cmd/api', 'cmd/api', undefined, undefined]);
});

const SQL = { 'sql/2_a.up.sql': '', 'sql/2_a.down.sql': '', 'sql/10_b.up.sql': '', 'queries/1.sql': '' };

test.each([
  "{ image: migrate/migrate, volumes: ['.:/m'], command: -path /m/sql -database x up }",
  "{ image: ghcr.io/kukymbr/goose-docker, volumes: ['./sql:/migrations'] }",
  '{ build: ., command: goose -dir sql postgres x up }',
  "{ build: ., command: '/src/migrate -source file://sql up' }",
])('the migrations of %s are applied in order', (service) => {
  const { db, m } = plan({ ...SQL, Dockerfile: `${BUILDER}CMD make run` }, API, `m: ${service}`);
  expect([db.migrations, m]).toEqual([['sql/2_a.up.sql', 'sql/10_b.up.sql'], undefined]);
});

test("the project's own migration program is a set-up step", () => {
  const { setup } = plan({ Dockerfile: `${BUILDER}RUN go install ./cmd/...\nCMD migrate up && api` }, API);
  expect(setup).toMatchObject([{ options: { main: 'cmd/migrate', args: ['up'] } }]);
});

test("with only a database, the module's server runs, after the migrations that it does not apply itself", () => {
  const files = { 'db/migrations/1_a.sql': '' };
  const { app, users, db } = plan(files);
  expect([app.main, db.migrations]).toEqual(['cmd/api', ['db/migrations/1_a.sql']]);
  expect(users.url).toContain('app:7070');
  expect(plan({ ...files, 'cmd/api/db.go': 'import "github.com/pressly/goose/v3"' }).db.migrations).toBeUndefined();
});

test('any Makefile is read, also with cycles', async () => {
  const parts = fc.constantFrom(...'a|b|:|=|:=|+=|$(a)|${b}|$$|$@|\n|\n\t| |\\|#|;|include a'.split('|'));
  const texts = fc.array(parts, { size: 'large' }).map((all) => all.join(''));
  const ends = (text) => recipeOf(`${text}\n\nz: a b z\n\tend`, ['z'], {}, () => text).at(-1) === 'end';
  await fc.assert(fc.property(texts, ends), { seed: 1 });
});

test.each([
  [{ main: '.', mounts: { etc: 'cmd' } }, 'a.mounts.etc'],
  [{ main: '.', mounts: { '/etc/a': 'none' } }, 'a.mounts./etc/a'],
  [{ main: '.', tags: 'x' }, 'a.tags'],
  [{ main: 'a.wasm', tags: ['x'] }, 'a.tags'],
  [{ main: 'a.js', tags: [] }, 'a.tags'],
])('%j is rejected', (options, field) => {
  expect(() => startOf(options, 'a', project(MODULE))).toThrow(expect.objectContaining({ field }));
});

withGo(
  'a program has its tags, and the files of its image and volumes at their paths',
  async () => {
    const { folder, api } = plan(
      {
        'main.go': `//go:build prod\n\npackage main\nimport "os"
          func main() { for _, path := range os.Args[1:] { text, _ := os.ReadFile(path); println(string(text)) } }`,
        'conf/prod.txt': 'prod',
        'conf/dev.txt': 'dev',
        Dockerfile: `${BUILDER}RUN go build -tags=prod -o /x .\nFROM alpine\nWORKDIR /srv\nENV GOMAXPROCS=4
          COPY --from=build /x /src/conf/dev.txt ./\nCOPY conf/prod.txt /etc/a.txt\nCOPY --from=build /src/conf c
          CMD ./x dev.txt /etc/a.txt /srv/c/prod.txt c/dev.txt`,
      },
      "api: { build: ., volumes: ['./conf/prod.txt:/srv/c/dev.txt'] }",
    );
    expect((await simulate(folder, { api })).lines()).toEqual(['dev', 'prod', 'prod', 'prod']);
  },
  300_000,
);
