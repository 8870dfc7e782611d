/** The Dockerfile reader gives what Docker would build, or names the instruction that it cannot evaluate. */
import { describe, expect, test } from '@jest/globals';
import * as fc from 'fast-check';
import { stageOfService } from '../../project/compose/project-files.ts';
import { stageOf } from '../../project/dockerfile/stages.ts';

const built = (lines, { args = {}, target = '' } = {}) =>
  stageOf({ file: 'Dockerfile', text: [lines].flat().join('\n'), context: 'shop', args, target });

const envOf = (...lines) => {
  const { env, problems } = built(['FROM node:22', ...lines]);
  expect(problems).toEqual([]);
  return env;
};

describe('ENV', () => {
  test.each([
    ['${SET:+on}', 'on'],
    ['${EMPTY:+on}', ''],
    ['${EMPTY+on}', 'on'],
    ['${EMPTY:-${SET}x}', 'v1.2.3x'],
    ['${EMPTY-x}', ''],
    ['${SET#v}', '1.2.3'],
    ['${SET##*.}', '3'],
    ['${SET%.*}', 'v1.2'],
    ['${SET%%.?*}', 'v1'],
    ['${SET/./_}', 'v1_2.3'],
    ['${SET//./_}', 'v1_2_3'],
    ["'$SET'", '$SET'],
    ['\\$SET', '$SET'],
    ['"a\\nb \\"c\\""', 'a\\nb "c"'],
    ['a\\ b#c', 'a b#c'],
    ['"it\'s $SET"', "it's v1.2.3"],
  ])('%s is %s', (written, value) => {
    expect(envOf('ARG SET=v1.2.3 EMPTY=', `ENV X=${written}`)).toEqual({ X: value });
  });

  test('without = keeps its spaces', () => {
    expect(envOf('ENV GREETING  hello   "big" world ')).toEqual({ GREETING: 'hello   big world' });
  });

  test('sees the values from before the instruction', () => {
    expect(envOf('ENV A=1', 'ENV A=2 B=$A')).toEqual({ A: '2', B: '1' });
  });

  test('continues past empty lines and comments', () => {
    expect(envOf('ENV A=1 \\ ', '', '  # B=2 \\', '  C=3')).toEqual({ A: '1', C: '3' });
  });

  test('follows the escape directive, unless a comment precedes it', () => {
    const rest = ['FROM node:22', 'ENV A=c:\\dir `', ' B=2'];
    expect(built(['# escape=`', ...rest]).env).toEqual({ A: 'c:\\dir', B: '2' });
    expect(built(['# shop', '# escape=`', ...rest]).problems).not.toEqual([]);
  });
});

describe('ARG', () => {
  test('reaches a child stage, but no other', () => {
    const lines = ['FROM node:22 AS one', 'ARG MODE=dev', 'FROM one AS child', 'ENV M=$MODE', 'FROM node:22 AS other'];
    const all = [...lines, 'ARG MODE', 'ENV M=${MODE:-prod}'];
    expect(['child', 'other'].map((target) => built(all, { target }).env.M)).toEqual(['dev', 'prod']);
  });

  test('before FROM counts in a stage only if it is declared again', () => {
    const lines = ['ARG BASE=node:20 PORT=1', 'FROM --platform=$BUILDPLATFORM ${BASE} AS Base', 'FROM base'];
    const stage = built([...lines, 'ENV A=${PORT:-none}', 'ARG PORT', 'ENV B=$PORT'], { args: { BASE: 'node:22' } });
    expect(stage).toMatchObject({ base: 'node:22', env: { A: 'none', B: '1' }, problems: [] });
  });

  test('replaces an earlier ENV in its own stage, and not in a child', () => {
    expect(envOf('ENV A=env', 'ARG A=arg', 'ENV B=$A').B).toBe('arg');
    expect(built(['FROM node:22 AS one', 'ENV A=env', 'ARG A=arg', 'FROM one', 'ENV B=$A']).env.B).toBe('env');
  });

  test('reaches RUN, and not the container', () => {
    const stage = built(['FROM golang:1.26', 'ARG TAGS=a', 'RUN go build'], { args: { TAGS: 'b' } });
    expect([stage.runs[0].env.TAGS, stage.env.TAGS]).toEqual(['b', undefined]);
  });
});

describe('the command', () => {
  const wordsOf = (...lines) => {
    const { entrypoint, command } = built(['FROM node:22 AS base', 'CMD ["dev"]', 'FROM base', ...lines]);
    return [...entrypoint, ...command];
  };

  test('loses an inherited CMD to a new ENTRYPOINT, but not its own', () => {
    expect(wordsOf('ENTRYPOINT ["api"]')).toEqual(['api']);
    expect(wordsOf('CMD ["serve"]', 'ENTRYPOINT ["api"]')).toEqual(['api', 'serve']);
  });

  test('is run by the SHELL unless it is a JSON list of strings', () => {
    expect(wordsOf("CMD ['api']")).toEqual(['sh', '-c', "['api']"]);
    expect(wordsOf('SHELL ["bash", "-ec"]', 'cmd api $PORT')).toEqual(['bash', '-ec', 'api $PORT']);
  });

  test('is not taken from a here-document', () => {
    expect(wordsOf('RUN <<-EOT cat', '\tCMD ["wrong"]', '\tEOT')).toEqual(['dev']);
  });
});

test('ONBUILD applies to the child stage', () => {
  const lines = ['FROM node:22 AS base', 'ONBUILD WORKDIR /srv', 'FROM base', 'WORKDIR api/../web'];
  expect([built(lines).workdir, built(lines, { target: 'base' }).workdir]).toEqual(['/srv/web', '/']);
});

test('HEALTHCHECK and STOPSIGNAL are read', () => {
  const lines = ['FROM node:22', 'HEALTHCHECK --start-period=5s \\', ' CMD node ok.js', 'STOPSIGNAL SIGINT'];
  expect(built(lines)).toMatchObject({
    healthcheck: { start_period: '5s', test: ['CMD-SHELL', 'node ok.js'] },
    stopSignal: 'SIGINT',
  });
});

test('COPY maps paths of the context and of other stages', () => {
  const lines = ['FROM node:22 AS b', 'FROM node:22', 'WORKDIR /app', 'COPY --chown=node ["a b", "../c", "./"]'];
  const { copies } = built([...lines, 'COPY --from=0 out /out', 'COPY --parents lib/x.js .']);
  expect(copies.map(({ from, source, target }) => [from?.base, source, target])).toEqual([
    [undefined, 'shop/a b', '/app'],
    [undefined, 'shop/c', '/app'],
    ['node:22', '/out', '/out'],
    [undefined, 'shop/lib/x.js', '/app/lib/x.js'],
  ]);
});

test.each([
  ['an unknown instruction', 'RUNN make'],
  ['an unclosed quote', 'ENV A="x'],
  ['a required variable', 'ENV A=${KEY:?}'],
  ['a variable of the base image', 'WORKDIR $HOME/app'],
  ['a download', 'ADD https://example.com/wait.sh /wait.sh'],
  ['an inline file', 'COPY <<EOF /start.sh\nnode api.js\nEOF'],
])('%s is a problem with its line, unless only another stage has it', (_name, line) => {
  expect(built(['FROM node:22', line]).problems).toEqual([expect.stringMatching(/^Dockerfile:2: /)]);
  expect(built(['FROM node:22', line, 'FROM node:22']).problems).toEqual([]);
});

test('an unknown target selects no stage', () => {
  const stage = built(['FROM node:22 AS dev', 'CMD ["api"]'], { target: 'prod' });
  expect(stage).toMatchObject({ base: '', command: [], problems: [expect.stringMatching(/prod.*dev/)] });
});

test('a value that doubles is rejected at its limit', () => {
  const { problems } = built(['FROM node:22', 'ENV A=ab', ...Array(40).fill('ENV A=$A$A')]);
  expect(problems[0]).toMatch(/1,000,000/);
});

test('the default name may be in lower case', () => {
  const files = { read: (path) => (path === 'shop/dockerfile' ? 'FROM node:22' : undefined) };
  expect(stageOfService({ build: { context: 'shop' } }, files).base).toBe('node:22');
});

describe('generated Dockerfiles', () => {
  const options = { seed: 1, numRuns: 300 };
  const pieces = [
    ...'"\'\\`${}:-+?#%/*= \n\t[],<',
    'A',
    'FROM ',
    'ENV ',
    'ARG ',
    'COPY ',
    'RUN ',
    'ONBUILD ',
    '<<A',
    '--',
  ];

  test('never throw', async () => {
    const text = fc.array(fc.constantFrom(...pieces), { maxLength: 60, size: 'max' });
    const isRead = (parts) => built(['FROM node:22', parts.join('')]).workdir.startsWith('/');
    await fc.assert(fc.property(text, isRead), options);
  });

  test('keep a quoted value, however the file is saved or its lines are continued', async () => {
    const value = fc.string({ unit: 'grapheme' }).filter((text) => !/[\r\n]/.test(text));
    const property = fc.property(
      value,
      fc.constantFrom('\n', '\r\n'),
      fc.constantFrom('', '\ufeff'),
      (text, end, mark) => {
        const lines = [`${mark}from node:22`, '\tENV \\', '', `  A="${text.replaceAll(/["$\\]/g, '\\$&')}" `];
        expect(built(lines.join(end))).toMatchObject({ env: { A: text }, problems: [] });
      },
    );
    await fc.assert(property, options);
  });
});
