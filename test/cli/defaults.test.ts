/** Commands in their shortest form. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from '@jest/globals';
import { attempt } from '../support/attempt-command.ts';
import { temporaryFolder } from '../support/folders.ts';

const folder = temporaryFolder('defaults');

const USERS = 'users: { type: clients, rate: 20/s, calls: api }';

function capacity(clients, checks, ...flags) {
  const file = join(folder, 'shop.yaml');
  const components = `${clients}, api: { type: server, service time: 20ms }`;
  writeFileSync(file, `question: How many?\nduration: 6s\ncomponents: { ${components} }\nchecks: { ${checks} }`);
  return attempt(['capacity', file, '--seed', '1', '-n', '1', '--precision', '0.2', '--json', ...flags]);
}

test.each([
  ['p99: 100ms, recovery: within 1s', [], ['p99 <= 100ms']],
  ['p99: 1s', ['-p', 'checks.p99=60ms'], ['p99 <= 60ms']],
  ['p99: 1ms, availability: 99%', ['-p', 'checks.p99=none'], ['availability >= 99%']],
  ['latency: "p50 <= 30ms, p99 <= 1s"', [], ['p50 <= 30ms', 'p99 <= 1s']],
  ['latency: p99 <= 100ms in every 2s', [], ['p99 <= 100ms in every 2s']],
  ['queue delay: p99 <= 50ms for api', [], ['p99 queue delay <= 50ms for api']],
])('capacity of a design with { %s } and %j is that for the SLOs %j @slow', async (checks, flags, slos) => {
  const inferred = await capacity(USERS, checks, ...flags);
  const given = await capacity(USERS, checks, ...flags, '--load=users.rate', ...slos.map((slo) => `--slo=${slo}`));
  expect(inferred).toMatchObject({ code: 0, err: expect.stringMatching(/users\.rate[^]*--slo/) });
  const results = ({ out }) => JSON.parse(out).probes.map(({ load, figures, missed }) => [load, figures, missed]);
  expect(results(inferred)).toEqual(results(given));
});

test('capacity varies the number of closed-loop users @slow', async () => {
  const { out } = await capacity('staff: { type: clients, users: 10, calls: api }', 'p99: 100ms');
  expect(JSON.parse(out).load).toBe('staff.users');
});

test('capacity guesses neither between client groups nor an SLO', async () => {
  const result = await capacity(`${USERS}, ${USERS.replace('users', 'bots')}`, 'recovery: within 1s');
  expect(result).toMatchObject({ code: 2, err: expect.stringMatching(/--load.*users\.rate.*bots\.rate.*--slo/) });
});

test.each(['run', 'search', 'capacity', 'weak-points'])(
  '%s suggests three matches for an unknown name',
  async (name) => {
    const { scenarios } = JSON.parse((await attempt(['list', '--bundled', '--json', 'clock', 'skew'])).out);
    const { code, err } = await attempt([name, '--bundled', 'clock-skew']);
    expect(code).toBe(2);
    expect(err.match(/(?<=^ +)\S+/gm)).toEqual(scenarios.slice(0, 3).map((one) => one.name));
  },
);

test('a command for designs takes a classic design by name', async () => {
  const { out } = await attempt(['explain', 'examples/classics/url-shortener.yaml']);
  expect(await attempt(['explain', 'url-shortener'])).toMatchObject({ code: 0, out });
});

test.each(['replay', 'logs'])('%s defaults to the latest repro @slow', async (name) => {
  const out = join(folder, name);
  expect((await attempt([name, '--out', out])).code).toBe(2);
  await attempt(['run', '--bundled', 'double-charge', '-r', 'html', '--out', out]);
  expect((await attempt([name, '--out', out])).code).toBe(0);
});
