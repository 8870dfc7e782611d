/** The terminal, Markdown and HTML show the same steps. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from '@jest/globals';
import { temporaryProjects } from '../programs/project.ts';
import { runOrrery } from '../support/command.ts';

const project = temporaryProjects();

const orrery = (cwd: string, ...args: string[]): string => runOrrery([...args, '--jobs', '1'], { cwd }).stdout;

const printedSteps = (output: string): string[] =>
  [...output.replaceAll(/\n {18,19}(?=\S)/g, ' ').matchAll(/^ +\d+\. +[\d.]+ s {2}(.*)$/gm)].map(([, text]) => text);

/** Each format marks up and escapes the text in its own way. */
const letters = (text: string): string => text.replace(/<[^>]*>|&#?\w+;/g, '').replace(/[^A-Za-z0-9]/g, '');

test.each(['quick', 'recorded'])('with --pages %s @slow', (kind) => {
  const cwd = project({ 'package.json': '{}' });
  const printed = printedSteps(orrery(cwd, 'run', 'split-brain', '-r', 'list', '-r', 'html', '--pages', kind));
  const read = (extension: string) =>
    readFileSync(join(cwd, `orrery-report/split-brain-split-brain.${extension}`), 'utf8');
  const { steps } = JSON.parse(read('json')).runs[0].result;
  expect(steps.filter((step) => step.kind === 'event')).not.toEqual([]);
  expect(printed).toEqual(steps.map(({ text }) => text));
  for (const text of printed)
    for (const extension of ['md', 'html']) expect(letters(read(extension))).toContain(letters(text));
  expect(printedSteps(orrery(cwd, 'run', 'split-brain')).length).toBe(printed.length);
});

/** A member that has waited too long for the token creates a new one. */
const TOKEN_RING = `import { always, defineActor, defineScenario, holds, partition } from 'orrery';
const take = (state, ctx) => {
  state.holds = true;
  ctx.setTimer('pass', 100_000);
};
const member = (next, isFirst) => defineActor({
  role: 'member',
  init: () => ({ holds: false }),
  start: (state, ctx) => void (isFirst && take(state, ctx)),
  on: { token: (state, _, ctx) => take(state, ctx) },
  timers: {
    pass(state, ctx) {
      state.holds = false;
      ctx.send(next, 'token', {});
      ctx.setTimer('missing', isFirst ? 550_000 : 500_000);
    },
    missing: take,
  },
});
export default defineScenario({
  name: 'tokens', question: 'Is there one token?', duration: '2s', expect: holds(),
  build: ({ world }) => ({
    members: [world.node('m1', { actor: member(world.ref('m2'), true) }), world.node('m2', { actor: member(world.ref('m1'), false) })],
  }),
  faults: () => [partition({ groups: [['m1'], ['m2']], at: '150ms', for: '100ms' })],
  checks: ({ members }) => [always('one holder', (view) => !members.every((one) => view.state(one)?.holds))],
});`;

test('the steps of a token ring name the lost token and both timers @slow', () => {
  const cwd = project({ 'tokens.ts': TOKEN_RING });
  const { steps } = JSON.parse(orrery(cwd, 'run', 'tokens.ts', '--json')).runs[0].result;
  expect(steps.slice(-4, -1).map(({ text, changes = [] }) => [text, ...changes].join())).toEqual([
    expect.stringMatching(/`token`.*lost/),
    expect.stringMatching(/m1.*`missing`.*holds: false → true/),
    expect.stringMatching(/m2.*`missing`.*holds: false → true/),
  ]);
  expect(steps.at(-1)).toMatchObject({ kind: 'violation', row: steps.at(-2).row });
});

const protocol = 'test/fixtures/protocols/vr.ts';

describe('Viewstamped Replication', () => {
  test('the steps of a shrunk failure show the votes of a wrong view change @slow', () => {
    const cwd = project({
      'vr.ts': readFileSync(protocol, 'utf8'),
      'vr.repro.json': readFileSync('test/cli/view-change.repro.json', 'utf8'),
    });
    // A vote may be shown where it is sent or where it arrives.
    const views = printedSteps(orrery(cwd, 'run', 'vr.ts', '--faults', 'vr.repro.json')).flatMap(
      (text) => /`doViewChange` \{.*?normalView: (\d+)/.exec(text)?.[1] ?? [],
    );
    expect(new Set(views).size).toBe(2);
  });
});
