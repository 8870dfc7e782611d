import { chmodSync, existsSync, readdirSync, readFileSync, rmSync, symlinkSync } from 'node:fs';
import { truncateSync, utimesSync, writeFileSync } from 'node:fs';
import { delimiter, join } from 'node:path';
import { describe, expect, test } from '@jest/globals';
import { Heartbeat, watch } from '../../harness/threads/watchdog.ts';
import { goBinaryFor, isGoPackage } from '../../programs/wasi/go/build.ts';
import { cachePath, pruneCache, withLock } from '../../programs/wasi/go/cache.ts';
import { exemptWith, untimed } from '../../programs/os/base/untimed.ts';
import { ConfigError } from '../../sim/index.ts';
import { attempt } from '../support/attempt-command.ts';
import { goEnv, withEnv, withGo } from '../support/go.ts';
import { temporaryFolders } from '../support/folders.ts';

const project = temporaryFolders('go');
const SLOW = 300_000;
const MODULE = 'module example.com/app\n\ngo 1.24\n';
const main = (body, imports = '') => `package main\n${imports}\nfunc main() { ${body} }\n`;
const APP = {
  'go.mod': MODULE,
  'cmd/app/main.go': main('println(text.Word, text.Page)', 'import "example.com/app/text"'),
  'text/text.go': 'package text\nimport _ "embed"\nvar Word = "word-one"\n//go:embed page.txt\nvar Page string\n',
  'text/page.txt': 'page-one',
};

const build = (path, env = {}) => withEnv({ GOPROXY: 'off', ...env }, () => goBinaryFor(path, 'main'));
const has = (binary, text) => readFileSync(binary).includes(text);

function failureOf(path, env = {}) {
  try {
    return build(path, env);
  } catch (error) {
    expect(error).toBeInstanceOf(ConfigError);
    return error.expected;
  }
}

/** Returns a folder whose `go` is a shell script. */
function goThat(script) {
  const folder = project({ go: `#!/bin/sh\n${script}\n` });
  chmodSync(join(folder, 'go'), 0o755);
  return folder;
}

test('a Go package is a .go file or a folder that has one', () => {
  const folder = project(APP);
  const paths = ['cmd/app', 'cmd/app/main.go', 'cmd', 'go.mod', 'absent.go'];
  expect(paths.map((path) => isGoPackage(join(folder, path)))).toEqual([true, true, false, false, false]);
});

describe('the cache', () => {
  withGo(
    'a repeat does not run Go, and each kind of edit is noticed',
    () => {
      const folder = project(APP);
      const calls = join(folder, 'calls');
      const spy = goThat(`echo "$1" >> "${calls}"; exec "${goEnv('GOROOT')}/bin/go" "$@"`);
      const built = () => build(join(folder, 'cmd/app'), { PATH: spy + delimiter + process.env.PATH });
      const first = built();
      rmSync(calls);
      writeFileSync(join(folder, 'cmd/app/main_test.go'), 'package main\n');
      writeFileSync(join(folder, 'cmd/app/report.html'), '');
      expect(built()).toBe(first);
      expect(existsSync(calls)).toBe(false);

      for (const [name, text, expected] of [
        ['text/text.go', APP['text/text.go'].replace('word-one', 'word-two'), 'word-two'],
        ['text/page.txt', 'page-two', 'page-two'],
        ['text/more.go', 'package text\nfunc init() { println("added-file") }\n', 'added-file'],
      ]) {
        writeFileSync(join(folder, name), text);
        expect([has(first, expected), has(built(), expected)]).toEqual([false, true]);
      }
      rmSync(built());
      expect(has(built(), 'added-file')).toBe(true);
    },
    SLOW,
  );

  withGo(
    'the binary is the same in another folder, and with a toolchain in the module cache',
    () => {
      const modules = project({});
      symlinkSync(goEnv('GOROOT'), join(modules, 'toolchain'));
      const downloaded = { GOMODCACHE: modules, GOROOT: join(modules, 'toolchain') };
      expect(build(join(project(APP), 'cmd/app'), downloaded)).toBe(build(join(project(APP), 'cmd/app')));
    },
    SLOW,
  );

  test('pruning removes old entries, and the least recently used ones beyond the limit', () => {
    withEnv({ XDG_CACHE_HOME: project({}) }, () => {
      for (const [name, hours, megabytes] of [
        ['new', 0, 200],
        ['recent', 1, 200],
        ['large', 2, 200],
      ] as const) {
        writeFileSync(cachePath(name), '');
        truncateSync(cachePath(name), megabytes * 2 ** 20);
        utimesSync(cachePath(name), new Date(), new Date(Date.now() - hours * 3_600_000));
      }
      pruneCache();
      expect(readdirSync(cachePath(''))).toEqual(['new', 'recent']);
      utimesSync(cachePath('recent'), 0, 0);
      pruneCache();
      expect(readdirSync(cachePath(''))).toEqual(['new']);
    });
  });

  test('the lock of a process that has ended is taken over', () => {
    withEnv({ XDG_CACHE_HOME: project({}) }, () => {
      writeFileSync(cachePath('a.lock'), String(2 ** 30));
      expect(withLock('a', () => readFileSync(cachePath('a.lock'), 'utf8'))).toBe(String(process.pid));
      expect(readdirSync(cachePath(''))).toEqual([]);
    });
  });
});

describe('timeouts', () => {
  test('the watchdog waits while the heartbeat is paused', async () => {
    const running = new Heartbeat();
    const building = new Heartbeat();
    for (const pulse of [running, building]) pulse.beat();
    exemptWith((work) => building.paused(work));
    const copy = untimed(() => new Uint8Array(building.buffer).slice());
    expect(building.isPaused).toBe(false);
    new Uint8Array(building.buffer).set(copy);
    const stops = [];
    const first = await new Promise((done) => {
      for (const pulse of [building, running])
        stops.push(
          watch(
            pulse,
            () => 1,
            () => done(pulse),
          ),
        );
    });
    for (const stop of stops) stop();
    expect(first).toBe(running);
  });
});

describe('a failed build names its cause', () => {
  const DEPENDENT = {
    'go.mod': `${MODULE}require example.com/dep v1.2.3\nreplace example.com/dep => ./dep\n`,
    'main.go': main('dep.Open()', 'import "example.com/dep"'),
    'dep/go.mod': 'module example.com/dep\n',
  };
  const CGO = 'package dep\nimport "C"\nfunc Open() {}\n';

  withGo.each([
    ['a compile error', { 'main.go': main('missing()') }, /that compiles.*main\.go:3:\d+: undefined: missing/s],
    ['a syntax error', { 'main.go': 'package main\nimport (' }, /main\.go:2/],
    ['a library', { 'main.go': 'package store\n' }, /main package.*store/],
    ['a missing module', { 'main.go': main('', 'import _ "example.com/gone"') }, /go mod tidy.*example\.com\/gone/s],
    ['only cgo', { ...DEPENDENT, 'dep/c.go': CGO }, /cgo.*example\.com\/dep v1\.2\.3/],
    ['partly cgo', { ...DEPENDENT, 'dep/c.go': CGO, 'dep/doc.go': 'package dep\n' }, /cgo.*example\.com\/dep v1\.2\.3/],
    [
      'a missing system call',
      { ...DEPENDENT, 'dep/a.go': 'package dep\nimport "syscall"\nfunc Open() { syscall.Setsid() }\n' },
      /wasip1.*example\.com\/dep v1\.2\.3.*lacks syscall\.Setsid/,
    ],
    [
      'a dependency for Windows only',
      { ...DEPENDENT, 'dep/a_windows.go': 'package dep\nfunc Open() {}\n' },
      /wasip1.*example\.com\/dep v1\.2\.3.*no files.*a_windows\.go/,
    ],
    [
      'a method for macOS only',
      {
        'main.go': main('T{}.tune()', 'type T struct{}'),
        'tune.go': '//go:build darwin\npackage main\nfunc (T) tune() {}\n',
      },
      /wasip1.*lacks tune.*tune\.go.*go:build darwin/,
    ],
    [
      'a file for Linux that needs its kernel',
      { ...DEPENDENT, 'dep/a_linux.go': 'package dep\nimport "syscall"\nfunc Open() { syscall.EpollCreate1(0) }\n' },
      /lacks syscall\.EpollCreate1.*a_linux\.go.*a_linux\.go:3/s,
    ],
  ])(
    '%s',
    (_name, files, expected) => expect(failureOf(project({ 'go.mod': MODULE, ...files }))).toMatch(expected),
    SLOW,
  );

  withGo('no go.mod', () => expect(failureOf(project({ 'main.go': main('') }))).toContain('go mod init'));

  test('no Go, an old Go, and a Go with other internals', () => {
    const path = join(project(APP), 'cmd/app');
    const fake = (version) => ({ PATH: goThat(`echo '{"GOVERSION": "${version}", "GOROOT": "${project({})}"}'`) });
    expect(failureOf(path, { PATH: project({}) })).toMatch(/no "go" on PATH/);
    expect(failureOf(path, fake('go1.20.4'))).toMatch(/or later.*go1\.20\.4/);
    expect(failureOf(path, fake('go1.99.0'))).toMatch(/internals.*go1\.99\.0/);
  });
});

withGo(
  'files for Linux supply what wasip1 lacks, with their own imports, and fallbacks stay',
  () => {
    const folder = project({
      'app/go.mod': `${MODULE}require (\nexample.com/jobs v1.0.0\ngolang.org/x/sys v0.1.0\n)\nreplace example.com/jobs => ../modules/jobs\nreplace golang.org/x/sys => ../modules/sys\n`,
      'app/main.go': main('jobs.Pool{}.Drain(); jobs.Watch(); tune()', 'import "example.com/jobs"'),
      'app/tune_linux.go': 'package main\nimport "example.com/app/knob"\nfunc tune() { println(knob.Name) }\n',
      'app/knob/knob.go': '//go:build unix\npackage knob\nconst Name = "knob-one"\n',
      'modules/jobs/go.mod': 'module example.com/jobs\n',
      'modules/jobs/pool.go': 'package jobs\ntype Pool struct{}\n',
      'modules/jobs/drain.go':
        '//go:build freebsd || linux\npackage jobs\nimport "golang.org/x/sys/unix"\nfunc (Pool) Drain() { println("for-unix", unix.Signal(unix.SIGTSTP), unix.O_DSYNC) }\n',
      'modules/jobs/drain_windows.go': 'package jobs\nfunc (Pool) Drain() {}\n',
      'modules/jobs/watch_linux.go': 'package jobs\nimport "syscall"\nfunc Watch() { syscall.InotifyInit() }\n',
      'modules/jobs/watch.go': '//go:build !linux\npackage jobs\nfunc Watch() { println("for-others") }\n',
      'modules/sys/go.mod': 'module golang.org/x/sys\n',
      'modules/sys/unix/map_linux.go': 'package unix\nfunc Mmap() {}\n',
    });
    const built = () => build(join(folder, 'app'), { GOMODCACHE: join(folder, 'modules') });
    for (const text of ['for-unix', 'for-others', 'knob-one']) expect(has(built(), text)).toBe(true);
    writeFileSync(join(folder, 'app/knob/knob.go'), 'package knob\nconst Name = "knob-two"\n');
    expect(has(built(), 'knob-two')).toBe(true);
  },
  SLOW,
);

withGo.each(['module', 'workspace'])(
  'a dependency in the module cache gets its additions, in a %s',
  (kind) => {
    const built = () => {
      const folder = project({
        'app/go.mod': `${MODULE}require example.com/bolt v1.0.0\nreplace example.com/bolt => ../modules/bolt\n`,
        'app/main.go': main('println(bolt.Limit)', 'import "example.com/bolt"'),
        'modules/bolt/go.mod': 'module example.com/bolt\n',
        'modules/bolt/db.go': 'package bolt\nconst Limit = maxMapSize\n',
        'modules/bolt/db_amd64.go': 'package bolt\nconst maxMapSize = 1 << 40\n',
        ...(kind === 'workspace' && { 'go.work': 'go 1.24\nuse ./app\n' }),
      });
      const before = readdirSync(folder, { recursive: true });
      const binary = build(join(folder, 'app'), { GOMODCACHE: join(folder, 'modules') });
      expect(readdirSync(folder, { recursive: true })).toEqual(before);
      return binary;
    };
    expect(built()).toBe(built());
  },
  SLOW,
);

withGo(
  'orrery go build writes the binary with the given tags, and keeps it if a later build fails',
  async () => {
    const folder = project({
      'go.mod': MODULE,
      'main.go': main(''),
      'extra.go': '//go:build extra\npackage main\nfunc init() { println("tagged-file") }\n',
    });
    const file = join(folder, 'out/app.wasm');
    expect((await attempt(['go', 'build', folder, '-o', file, '--tags', 'extra'])).code).toBe(0);
    expect([has(file, 'tagged-file'), has(build(folder), 'tagged-file')]).toEqual([true, false]);
    writeFileSync(join(folder, 'main.go'), main('missing()'));
    for (const args of [['build', folder, '-o', file], ['build', folder, '-o', join(folder, 'main.go')], ['run']])
      expect((await attempt(['go', ...args])).code).toBe(2);
    expect(has(file, 'tagged-file')).toBe(true);
  },
  SLOW,
);
