/** The fleet's validation: signatures, results, and error messages without secrets. */
import { describe, expect, test } from '@jest/globals';
import * as fc from 'fast-check';
import { fleetAddress } from '../../cli/fleet/address.ts';
import { codeOf, differences } from '../../cli/search/base/code-digest.ts';
import { readResponse, readTask, type FleetTask } from '../../cli/fleet/messages.ts';
import { Signer } from '../../cli/fleet/signature.ts';
import { classifyBrokerError } from '../../cli/fleet/broker-errors.ts';
import { profileNamed, searchSchedules } from '../../sim/index.ts';
import { bundledScenarios } from '../../scenarios/index.ts';

describe('a signed message', () => {
  test('is accepted only with the same secret and context', async () => {
    await fc.assert(
      fc.property(fc.jsonValue(), fc.string(), fc.string(), (value, secret, place) => {
        const sealed = new Signer(secret).close(place, value);
        expect(new Signer(secret).open(place, sealed)).toEqual(JSON.parse(JSON.stringify(value)));
        expect(new Signer(`${secret}.`).open(place, sealed)).toBeUndefined();
        expect(new Signer(secret).open(`${place}.`, sealed)).toBeUndefined();
      }),
    );
  });

  test('is rejected after any change', () => {
    const seal = new Signer('secret');
    const sealed = seal.close('here', { runs: 3 });
    for (let i = 0; i < sealed.length; i++) {
      const other = sealed[i] === 'x' ? 'y' : 'x';
      expect(seal.open('here', sealed.slice(0, i) + other + sealed.slice(i + 1))).toBeUndefined();
    }
    for (const none of [undefined, null, 5, '', '.', 'text']) expect(seal.open('here', none)).toBeUndefined();
  });
});

describe('a result', () => {
  const scenario = bundledScenarios.find(({ name }) => name === 'split-brain') ?? bundledScenarios[0];
  const seeding = { seed: 'x', strategy: 'alternate' } as const;
  const options = { ...seeding, profile: profileNamed('crashes'), from: 4, count: 2 };
  const outcomes = scenario === undefined ? [] : [...searchSchedules(scenario, options)];
  const task: FleetTask = { kind: 'schedules', indices: [4, 5], patience: 1_000 };
  const answer = { worker: 'a', threads: 2, result: { kind: 'schedules', done: { outcomes, took: 3 } } };
  const changed = (change: object): unknown => ({
    ...answer,
    result: { kind: 'schedules', done: { outcomes: [outcomes[0], { ...outcomes[1], ...change }], took: 3 } },
  });

  test('is returned unchanged', () => {
    const came: unknown = JSON.parse(JSON.stringify(answer));
    expect(JSON.stringify(readResponse(came, task, seeding))).toBe(JSON.stringify(answer));
  });

  test.each([
    ['schedules that were not requested', { index: 6 }],
    ['another seed', { seed: 'y/5' }],
    ['the seed that another strategy gives', { seed: 'x/5' }],
    ['a status that there is not', { status: 'fine' }],
    ['invalid faults', { violated: ['a'], ways: [''], schedule: [{ kind: 'flood' }] }],
    ['a violation without its way', { violated: ['a'], ways: [] }],
    ['invalid numbers', { events: 'many' }],
    ['an extra field', { extra: 1 }],
  ])('is rejected with %s', (_what, change) => {
    expect(readResponse(changed(change), task, seeding)).toBeUndefined();
  });

  test('is rejected if it is incomplete or for another kind of task', () => {
    const short = { ...answer, result: { kind: 'schedules', done: { outcomes: outcomes.slice(1), took: 3 } } };
    expect(readResponse(short, task, seeding)).toBeUndefined();
    expect(readResponse(answer, { kind: 'repeat', index: 4 }, seeding)).toBeUndefined();
  });

  test('belongs to a task, which is validated too', () => {
    expect(readTask(task)).toEqual(task);
    for (const bad of [
      { ...task, indices: [] },
      { ...task, indices: [-1] },
      { ...task, kind: 'run' },
      { ...task, code: '' },
    ])
      expect(readTask(bad)).toBeUndefined();
  });
});

describe('no secret is revealed', () => {
  test.each([
    [{}, 'Set ORRERY_FLEET_URL'],
    [{ ORRERY_FLEET_URL: 'hidden' }, 'ORRERY_FLEET_URL is not a broker address'],
    [{ ORRERY_FLEET_URL: 'http://user:hidden@hidden' }, 'ORRERY_FLEET_URL is not a broker address'],
    [{ ORRERY_FLEET_URL: 'redis://hidden/hidden' }, 'must be a database number'],
  ])('by an invalid address: %j', (env, message) => {
    expect(() => fleetAddress(env)).toThrow(message);
    expect(() => fleetAddress(env)).not.toThrow('hidden');
  });

  test.each([
    ['ECONNREFUSED', 'connect ECONNREFUSED hidden:6379', 'connection refused', false],
    [undefined, 'WRONGPASS invalid username-password pair', 'wrong user name or password', true],
    ['CERT_HAS_EXPIRED', 'certificate of hidden has expired', 'NODE_EXTRA_CA_CERTS', false],
    ['28P01', 'no role "hidden"', 'wrong user name or password', true],
    [undefined, 'what hidden is this?', 'unknown error', false],
  ])('by a broker error: %s, %s', (code, message, text, isFinal) => {
    const trouble = classifyBrokerError(Object.assign(new Error(message), code === undefined ? {} : { code }));
    expect(trouble).toEqual({ text: expect.stringContaining(text), isFinal });
    expect(trouble?.text).not.toContain('hidden');
  });

  test('when an address is parsed', () => {
    const { place, secret } = fleetAddress({
      ORRERY_FLEET_URL: 'rediss://me@broker:7000/2',
      ORRERY_FLEET_PASSWORD: 'a b/%',
    });
    const tls = { servername: 'broker' };
    const connection = { host: 'broker', port: 7_000, db: 2, username: 'me', password: 'a b/%', tls };
    expect({ place, secret }).toEqual({ place: { kind: 'redis', connection }, secret: 'a b/%' });
  });
});

test('differences between two machines’ code are named', () => {
  const [one] = bundledScenarios;
  if (one === undefined) throw new Error('there are scenarios');
  const code = codeOf({ scenario: one });
  expect(differences(code, codeOf({ scenario: one }))).toEqual([]);
  expect(differences(code, { ...codeOf({ scenario: one, code: 'abc' }), v8: '1' })).toEqual([
    'scenario file',
    'major version of V8 (node --version)',
  ]);
});
