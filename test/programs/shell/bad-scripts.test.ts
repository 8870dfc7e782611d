/** No text makes the evaluator hang or throw, and it reports each limit that it reaches. */
import { expect, test } from '@jest/globals';
import * as fc from 'fast-check';
import { invocationOf } from '../../../programs/node/project/command.ts';
import { currentHostFiles } from '../../../programs/node/project/file-view.ts';
import { CommandError } from '../../../programs/node/project/launchers.ts';
import { evaluate } from '../../../programs/node/shell/evaluate.ts';
import { lineOf, wordsOf } from '../../../programs/node/shell/words.ts';
import { temporaryProjects } from '../project.ts';
import { FILES, generatedCase, hostIn } from './generated-scripts.ts';

const folder = temporaryProjects()(FILES);
const numRuns = Number(process.env.ORRERY_SHELL_SCRIPTS ?? 300);
const evaluated = (text) =>
  evaluate(hostIn(folder, 'bash'), { words: ['sh', '-c', text], cwd: folder, env: { ROOT: folder }, parent: 'none' });

const TOKENS = [
  ...String.raw`node exec eval . set shift trap read local export cd test [ ] [[ ]] (( )) ( ) { } if then else fi for in do done`.split(
    ' ',
  ),
  ...String.raw`while case esac ;; f() f break return A= A=( $A "$@" $( $(( << <<< > < & && || | ! ' " \ * ? ~ # % - : / = =~ 1 -z`.split(
    ' ',
  ),
  ...'printf grep tr cut seq xargs cat sh -c env getopts wait constructor __proto__'.split(' '),
  ...['${', '`', '\n', ';', '\0', '\r', 'é'],
];
const token = fc.constantFrom(...TOKENS);
const garbage = fc
  .array(fc.tuple(token, fc.constantFrom('', ' ', ' ')), { size: 'medium' })
  .map((all) => all.flat().join(''));
const damaged = fc.tuple(fc.nat(), fc.nat(), fc.nat(6), token).map(([seed, at, length, added]) => {
  const { script } = generatedCase(seed, 'bash');
  const start = at % script.length;
  return script.slice(0, start) + added + script.slice(start + length);
});

test('any text is a program or an error about the command @slow', async () => {
  const files = currentHostFiles();
  const property = fc.property(fc.oneof(garbage, damaged), (text) => {
    expect(evaluated(text).work).toBeLessThan(1_000_000);
    try {
      expect(invocationOf(text, { files, cwd: folder, env: {} }).main).not.toContain('\0');
    } catch (error) {
      if (!(error instanceof CommandError)) throw error;
      expect(error.message).not.toContain('undefined');
    }
  });
  await fc.assert(property, { seed: 1, numRuns });
}, 600_000);

test('quoted words are read back unchanged', async () => {
  const word = fc.array(token).map((parts) => parts.join('').replaceAll('\0', ''));
  const property = fc.property(fc.array(word), (words) => {
    expect(wordsOf(lineOf(words))).toEqual(words);
    expect(evaluated(lineOf(['node', ...words])).launches[0].words).toEqual(['node', ...words]);
  });
  await fc.assert(property, { seed: 1 });
});

test.each([
  ['recursion', 'f() { f; f; }; f'],
  ['recursion in the background', 'f() { f | f & }; f'],
  ['recursive eval', `A='eval "$A"'; eval "$A"`],
  ['a growing value', 'A=x; while :; do A=$A$A; done'],
  ['growing arguments', 'set -- x; while :; do set -- "$@" "$@"; done'],
  ['nested loops', 'for a in $(seq 9999); do for b in $(seq 9999); do :; done; done'],
  ['braces', `node ${'{1..999}'.repeat(4)}`],
  ['nested groups', `${'( '.repeat(20_000)}node${' )'.repeat(20_000)}`],
  ['nested substitutions', `node ${'"$(echo '.repeat(3_000)}${')"'.repeat(3_000)}`],
  ['a long script', `#${'x'.repeat(1_000_000)}`],
  ['a restart loop', 'while true; do node a.js; done'],
])('%s is reported @slow', (_, text) => {
  expect(evaluated(text).problems).not.toEqual([]);
});

test('patterns do not backtrack, and a costly regular expression is an unknown condition', () => {
  const text = 'a'.repeat(200);
  const { launches, conditions } = evaluated(
    `case ${text} in ${'*a'.repeat(30)}b) node one;; esac; [[ ${text} =~ ^(a+)+b ]] && node two; node last`,
  );
  expect(launches.map(({ words }) => words[1])).toEqual(['last']);
  expect(conditions).toHaveLength(1);
});
