/** The files and the values that a command or `assertHolds` reads. */
import { readdirSync, readFileSync } from 'node:fs';
import { join, relative } from 'node:path';
import { pathToFileURL } from 'node:url';
import { expect, test } from '@jest/globals';
import { decoded, TextDecoding } from '../../harness/host/decode.ts';
import { messageOf, placeIn } from '../../harness/host/error-location.ts';
import {
  checkWritable,
  isUsageError,
  parseJson,
  readText,
  unreadable,
  writeAtomically,
} from '../../harness/host/files.ts';
import { checkOptionLimit } from '../../harness/host/option-limits.ts';
import { inPackage, scenarioFile } from '../../harness/host/package-paths.ts';
import { minimiseRunsFrom, parseWindow, requireInteger, seedFrom, timeFrom } from '../../harness/host/parse-values.ts';
import { commandFor, nameOnCommandLine } from '../../harness/load/command-text.ts';
import { acceptedWarnings, parseKnownFile, readKnownFindings } from '../../harness/load/known-file.ts';
import { findKnownFile } from '../../harness/load/known-path.ts';
import { isComposeFile, isDesign } from '../../harness/load/loaded-scenario.ts';
import { readRepro, reproPath } from '../../harness/load/read-repro.ts';
import { movedSource, sourceFor } from '../../harness/load/source-fields.ts';
import { changedUses, conflictingUses } from '../../harness/load/uses.ts';
import { projectSources } from '../../harness/pages/project-sources.ts';
import { ConfigError, reproOf, run } from '../../sim/index.ts';
import { temporaryFolders } from '../support/folders.ts';
import { toyScenario } from '../support/toy-scenario.ts';

const newFolder = temporaryFolders('harness');
const fileOf = (name, text) => join(newFolder({ [name]: text }), name);
const nested = (depth) => `${'['.repeat(depth)}null${']'.repeat(depth)}`;

test.each([
  ['a missing file', (folder) => readText(join(folder, 'none'), 'input'), /\(no such file\)/],
  ['a folder as a file', (folder) => readText(folder, 'input'), /it is a folder/],
  ['a file as a folder', (folder) => readText(join(folder, 'file/x'), 'input'), /a part of the path is a file/],
  ['an output below a file', (folder) => writeAtomically(join(folder, 'file/x'), ''), /a part of the path is a file/],
  ['a file as the output folder', (folder) => checkWritable(join(folder, 'file'), '--out'), /--out.*is a file/],
  ['a folder as an output file', (folder) => writeAtomically(join(folder, 'inner'), 'x'), /it is a folder/],
  ['a name that is too long', (folder) => readText(join(folder, 'x'.repeat(300)), 'input'), /ENAMETOOLONG|no such/],
  ['the last repro of an empty folder', (folder) => reproPath('last', folder), /last\.repro\.json/],
])('%s is an error that leaves no file behind', (_, act, message) => {
  const folder = newFolder({ file: '', 'inner/file': '' });
  expect(() => act(folder)).toThrow(message);
  expect(readdirSync(folder).sort()).toEqual(['file', 'inner']);
});

test('writing creates the missing folders, and replaces a file with a string or with parts', () => {
  const folder = join(newFolder(), 'a/b');
  checkWritable(folder, '--out');
  const written = ['old', ['n', Buffer.from('ew')], ''].map((text) => {
    writeAtomically(join(folder, 'file'), text);
    return readFileSync(join(folder, 'file'), 'utf8');
  });
  expect([written, readdirSync(folder)]).toEqual([['old', 'new', ''], ['file']]);
});

test('a character may span two chunks, and an invalid byte is reported with its line in the whole text', () => {
  const decoding = new TextDecoding('history.txt', 'history');
  const bytes = Buffer.concat([Buffer.from('1\n2\né\n4\n'), Buffer.from([0xff, 10, 10])]);
  expect(decoding.text(bytes.subarray(0, 5), false)).toBe('1\n2\n');
  expect(() => decoding.text(bytes.subarray(5), true)).toThrow(/line 5 /);
});

test.each([
  ['an empty seed', () => seedFrom('')],
  ['an empty window', () => parseWindow({ from: '1s', to: '1s' })],
  ['a time of zero', () => timeFrom('0s')],
  ['a time that no timer can wait', () => timeFrom(`${2 ** 31}ms`)],
  ['a budget of zero, even without shrinking', () => minimiseRunsFrom({ shrink: false, budget: 0 })],
  ['a fraction', () => requireInteger('--jobs', 1.5)],
  ['too many futures', () => checkOptionLimit('futures', 10_001)],
  ['JSON that is nested too deeply', () => parseJson(nested(201), 'file', 'input')],
])('%s is rejected', (_, parse) => {
  expect(parse).toThrow(ConfigError);
});

test.each([
  [() => parseWindow({ from: '1s' }), { from: 1e6 }],
  [() => parseWindow({ to: '2s' }), { to: 2e6 }],
  [() => parseWindow({ from: '1s', to: '2s' }), { from: 1e6, to: 2e6 }],
  [() => [timeFrom('2m'), timeFrom(undefined)], [120_000, undefined]],
  [() => [true, false].map((shrink) => minimiseRunsFrom({ shrink, budget: 7 })), [7, 0]],
  [() => [minimiseRunsFrom({ shrink: true }, 9), requireInteger('--futures', 0, 0)], [9, 0]],
  [() => checkOptionLimit('futures', 10_000), undefined],
  [() => JSON.stringify(parseJson(nested(200), 'file', 'input')), nested(200)],
])('the valid values %# are accepted', (parse, expected) => {
  expect(parse()).toStrictEqual(expected);
});

test('an integer that is too large is rejected with the upper limit, and a small one without it', () => {
  expect(() => requireInteger('--jobs', 2 ** 53)).toThrow(/at most/);
  expect(() => requireInteger('--jobs', 0)).toThrow(/at least 1(?! and)/);
});

test.each([
  ['compose.yaml', '', true],
  ['docker-compose.prod.YML', '', true],
  ['compose.json', 'services: { a: { image: x } }', false],
  ['compose.yaml', 'components: {}', false],
  ['stack.yaml', 'x-orrery: {}', true],
  ['stack.yaml', 'services: { a: { image: x } }', true],
  ['stack.yaml', 'services: {}', false],
  ['stack.yaml', 'image: x', false],
])('%s with %j is a Compose file: %s', (name, text, expected) => {
  expect([isComposeFile(fileOf(name, text)), isComposeFile(join(newFolder(), name))]).toEqual([expected, false]);
});

test('only a YAML file that is no Compose project is a design', () => {
  const sources = [{ file: 'a.YAML' }, { file: 'a.yaml', compose: {} }, { file: 'a.ts' }, {}];
  expect(sources.map(isDesign)).toEqual([true, false, false, false]);
});

test('a repro is read from its file or from a report, and other files are named for what they are', () => {
  const text = JSON.stringify(reproOf(run(toyScenario, { params: { gap: '1s' } })));
  const page = `<html><script type="application/json" id="orrery-repro">${text}</script>`;
  const { digest } = JSON.parse(text);
  expect([text, page].map((one) => readRepro(fileOf('input', one)).digest)).toEqual([digest, digest]);
  expect(() => readRepro(fileOf('input', ' <html>'))).toThrow(/HTML report that contains one/);
  expect(() => readRepro(fileOf('input', '{ "findings": [] }'))).toThrow(/search file/);
  for (const other of ['null', '1']) expect(() => readRepro(fileOf('input', other))).toThrow(ConfigError);
});

test('the nearest file of known findings applies, with either extension', () => {
  const folder = newFolder({ 'orrery.known.yaml': '', 'a/orrery.known.yml': '' });
  const found = ['a/b/one.ts', 'c/one.ts'].map((file) => relative(folder, findKnownFile(join(folder, file))));
  expect(found).toEqual([join('a', 'orrery.known.yml'), 'orrery.known.yaml']);
});

test('a change of a version is shown with its values, and only what both runs have used can conflict', () => {
  const before = { node: '20', gone: '1', same: '1' };
  const now = { node: '22', added: '2', same: '1' };
  expect(changedUses(before, now)).toEqual(['added (absent → 2)', 'gone (1 → absent)', 'node (20 → 22)']);
  expect(conflictingUses(before, now)).toEqual(['node (20 → 22)']);
});

test('an error is cited at the first frame of the user’s code, once', () => {
  const folder = newFolder();
  const frames = ['node_modules/p/index.js:1:1', 'src/mine.ts:12:3'].map((file) => `    at f (${join(folder, file)})`);
  const cause = Object.assign(new Error('boom'), { stack: ['Error: boom', ...frames].join('\n') });
  const errors = [new Error('boom', { cause }), new Error('mine.ts:12: boom', { cause }), new Error('boom')];
  expect(errors.map((error) => messageOf(error, folder))).toEqual([
    'src/mine.ts:12: boom',
    'src/mine.ts:12: boom',
    'boom',
  ]);
});

test.each(['.git/HEAD', 'package.json'])('a report shows only the code of the project, which has %s', (marker) => {
  const files = ['app/test/one.ts', 'app/src/a.mjs', 'app/.env', 'app/node_modules/p/a.js', 'other/a.ts'];
  const folder = newFolder({
    ...Object.fromEntries(files.map((file) => [file, 'code'])),
    [`app/${marker}`]: '',
    'app/large.js': 'x'.repeat(200_001),
  });
  for (const source of [{ file: join(folder, files[0]) }, { folder: join(folder, 'app/test') }]) {
    const read = projectSources(source);
    const shown = [...files, 'app/large.js', 'app/missing.ts'].flatMap((file) => read(join(folder, file)) ?? []);
    expect(shown).toEqual(['test/one.ts', 'src/a.mjs'].map((name) => ({ name, text: 'code' })));
  }
  expect(projectSources({})).toBeUndefined();
});

test('a bundled scenario is defined in the file with the longest part of its name', () => {
  expect(scenarioFile('wal-ack-before-fsync')).toBe(inPackage('scenarios/wal.ts'));
  expect(() => scenarioFile('unknown')).toThrow(/no file/);
});

test('a stored file names its source from its own folder, with only the fields that are known', () => {
  const sources = [{}, { file: 'a.ts' }, { file: 'a.ts', given: './a.ts', code: 'digest' }];
  expect(sources.map((one) => sourceFor(one, 'out'))).toStrictEqual([
    {},
    { file: '../a.ts' },
    { file: '../a.ts', given: './a.ts', code: 'digest' },
  ]);
});

test('UTF-16 without a byte order mark is rejected in both byte orders', () => {
  for (const bytes of [Buffer.from('{}', 'utf16le'), Buffer.from('{}', 'utf16le').swap16()])
    expect(() => decoded(bytes, 'file', 'input')).toThrow(/byte order mark/);
});

test('invalid UTF-16 is reported without a line, which is counted only for UTF-8', () => {
  const bytes = Buffer.from('\ufeffé\n', 'utf16le');
  expect(decoded(bytes, 'file', 'input')).toBe('é\n');
  expect(() => decoded(bytes.subarray(0, -1), 'file', 'input')).toThrow(/valid UTF-16/);
  expect(() => decoded(Buffer.from([10, 0xc3]), 'file', 'input')).toThrow(/line 2 /);
});

test('a file error has a plain reason instead of the system’s message, if its code is common', () => {
  const isRaw = (code) => unreadable('file', 'input', { code, message: 'raw' }).message.includes('raw');
  expect(['ENOENT', 'EACCES', 'EEXIST', 'EIO'].map(isRaw)).toEqual([false, false, false, true]);
});

test('only a rejected output or kind of page is an error of the command', () => {
  const errors = ['output', '--pages', 'seed'].map((field) => new ConfigError(field, 1, 'another'));
  expect([...errors, { field: 'output' }].map(isUsageError)).toEqual([true, true, false, false]);
});

test('a frame in a package is cited only on request, and one in Orrery or Node never', () => {
  const folder = newFolder();
  const files = ['node:internal/x', inPackage('dist/x.js'), join(folder, 'node_modules/p/x.js')];
  const stack = ['Error', ...files.map((file) => `    at f (${file}:3:1)`)].join('\n');
  expect(placeIn(stack, folder)).toBeUndefined();
  expect(placeIn(stack, folder, { packages: true })).toBe('node_modules/p/x.js:3');
});

test('a source is read by its URL too, up to the largest size, and without a project only from its own folder', () => {
  const folder = newFolder({ 'a/one.ts': 'x'.repeat(200_000), 'b/two.ts': '' });
  const read = projectSources({ file: join(folder, 'a/one.ts') });
  const names = ['a/one.ts', 'b/two.ts'].map((file) => read(pathToFileURL(join(folder, file)).href)?.name);
  expect(names).toEqual(['one.ts', undefined]);
});

test('a changed file is named without its digests', () => {
  const [a, b] = ['a', 'b'].map((digit) => digit.repeat(16));
  expect(changedUses({ edited: a, gone: a }, { edited: b })).toEqual(['edited', 'gone (present → absent)']);
});

test('a stored file of a bundled scenario moves unchanged, and `last` is the latest repro', () => {
  const folder = newFolder({ 'last.repro.json': '' });
  expect(movedSource({ seed: '1' }, 'a', 'b')).toStrictEqual({ seed: '1' });
  expect(['last', 'other'].map((file) => reproPath(file, folder))).toEqual([join(folder, 'last.repro.json'), 'other']);
});

test('a command names a scenario within its file only if that has several, and has faults only if there are some', () => {
  const one = { scenario: toyScenario, file: join(process.cwd(), 'a.ts') };
  expect(nameOnCommandLine({ ...one, namesInFile: ['toy', 'other'] })).toBe('a.ts#toy');
  expect(commandFor(one, { seed: '1', params: {} })).toBe('orrery run a.ts --seed 1');
});

const KNOWN = [
  '- { scenario: toy, warning: host-async, subject: mine, reason: r }',
  '- { scenario: other, warning: host-async, subject: theirs, reason: r }',
  '',
  '  - { scenario: toy, check: c, reason: r }',
];

test.each(['\n', '\r\n', '\r'])(
  'the findings and warnings of a known file with %j are read with their lines',
  (end) => {
    const { entries, warnings, placeOf } = parseKnownFile(`\ufeff${KNOWN.join(end)}`, 'known');
    expect([entries.length, warnings.length, placeOf(0)]).toEqual([1, 2, 'known:4']);
    expect(() => parseKnownFile([KNOWN[3], '- { subject: x }'].join(end), 'known')).toThrow(/known:2/);
  },
);

test('a known file may be empty, but is otherwise a list', () => {
  expect(parseKnownFile('# none\n', 'known')).toMatchObject({ entries: [], warnings: [] });
  expect(() => parseKnownFile('scenario: toy', 'known')).toThrow(ConfigError);
});

test('a scenario gets only its own entries of the known file', () => {
  const one = { scenario: toyScenario, file: join(newFolder({ 'orrery.known.yaml': KNOWN.join('\n') }), 'a.ts') };
  expect(acceptedWarnings(one)).toMatchObject([{ code: 'host-async', subject: 'mine' }]);
  expect(readKnownFindings(one, []).entries).toMatchObject([{ check: 'c', count: 0 }]);
  expect(acceptedWarnings({ ...one, file: join(newFolder(), 'a.ts') })).toEqual([]);
});

test.each(['utf8', 'utf16le'])('%s is decoded wherever its chunks end, and its errors name the file', (encoding) => {
  const bytes = Buffer.from('\ufeffé€\n', encoding);
  for (let end = 3; end < bytes.length; end++) {
    const decoding = new TextDecoding('history.txt', 'input');
    expect(decoding.text(bytes.subarray(0, end), false) + decoding.text(bytes.subarray(end), true)).toBe('é€\n');
  }
  const error = expect.objectContaining({ field: 'input', value: 'history.txt' });
  expect(() => decoded(bytes.subarray(0, -3), 'history.txt', 'input')).toThrow(error);
});
