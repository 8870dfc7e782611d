/** A document on stdout is not mixed with the output of the user's code. */
import { expect, test } from '@jest/globals';
import { runOrrery } from '../support/command.ts';
import { temporaryFolders } from '../support/folders.ts';

const newFolder = temporaryFolders('stdout');

const FILES = {
  'orrery.config.mjs': "console.log('NOISE of the configuration'); export default {};",
  'orrery.known.yaml': '- { scenario: shop, warning: host-async, subject: a promise, reason: It only logs. }',
  'shop.orrery.mjs': `import { always, count, defineActor, defineScenario, holds } from 'orrery';
console.log('NOISE on loading');
process.on('exit', () => console.log('NOISE on exit'));
const start = () => void Promise.resolve().then(() => console.log('NOISE after the run'));
const actor = defineActor({ role: 'shop', init: () => ({}), start });
export default defineScenario({
  name: 'shop', question: 'Does it hold?', duration: '20s', params: { size: count(1) }, expect: holds(),
  build({ world }) {
    process.stdout.write('NOISE of build\\n');
    world.node('shop', { actor });
  },
  checks: () => [always('nothing breaks', () => true)],
});`,
};

const orrery = (command, files = {}) => runOrrery(command.split(' '), { cwd: newFolder({ ...FILES, ...files }) });

test.each([
  ['run shop --json', /^\{[^]*\}\n$/],
  ['run shop -r junit', /^<\?xml/],
  ['search shop --schedules 2 --seed 1 --jobs 1 --json', /^\{[^]*\}\n$/],
  ['sweep shop -g size=1,2 -n 2 -r csv', /^\S*size/],
  ['export shop --format perfetto', /^[[{]/],
  ['list --json', /^[[{]/],
])('%s prints only its document @slow', (command, start) => {
  const { stdout, stderr } = orrery(command);
  expect(stdout).toMatch(start);
  expect(stdout).not.toContain('NOISE');
  expect(stderr).toContain('NOISE');
});

test('a reporter of the configuration reserves stdout too @slow', () => {
  const configuration = "console.log('NOISE'); export default { reporters: ['json'] };";
  expect(JSON.parse(orrery('run shop', { 'orrery.config.mjs': configuration }).stdout).runs).toHaveLength(1);
});

test.each([
  ['run shop', 'NOISE on loading'],
  ['run --json --help', '--reporter'],
])('the stdout of %s is for people, and has %s @slow', (command, text) => {
  expect(orrery(command).stdout).toContain(text);
});
