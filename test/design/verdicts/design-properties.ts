/** The properties that every generated design must have. `designs` is the number of designs for each property. */
import { expect, test } from '@jest/globals';
import * as fc from 'fast-check';
import { summariseRun } from '../../../reports/index.ts';
import { crash, run, topologyOf } from '../../../sim/index.ts';
import { applicableChecks, designText, subsystems } from './design-arbitrary.ts';
import { scenarioFrom } from '../../support/run-design.ts';
import { acceptingKeys } from '../../../harness/load/accepting.ts';

/** A canary at this load needs minutes to finish, so the runs do not wait for their releases. */
function runDesign(text, options = {}) {
  // The generator also puts settings where they have no effect.
  const scenario = acceptingKeys(scenarioFrom(text), ['ineffective-setting']);
  const steadyState = (built) => ({ ...scenario.steadyState(built), rollouts: [] });
  return run({ ...scenario, steadyState }, { seed: 'design', ...options });
}

/** The checks that do not hold, with their messages. */
const failures = ({ verdicts }) =>
  verdicts
    .filter(({ status }) => status !== 'held')
    .map(({ check, status, message }) => `${check}: ${status}: ${message}`);

/** The status of each check of the design, over all its scopes. */
function verdictsByCheck({ verdicts }) {
  const byCheck = {};
  for (const { check, status } of verdicts) (byCheck[check.replace(/ \(.*/, '')] ??= new Set()).add(status);
  return Object.fromEntries(
    Object.entries(byCheck).map(([check, found]) => [
      check,
      ['violated', 'undecided', 'held'].find((one) => found.has(one)),
    ]),
  );
}

/** Names that sort the other way round, are prefixes of each other, and contain spaces, dashes and capitals. */
const rename = (name) => `${['Shop', 'shop api', 'z-é'][name.length % 3]}${'x'.repeat(70 - Number(name.slice(1)))}`;

export function testGeneratedDesigns(designs) {
  const holds = async (...args) => {
    const predicate = args.pop();
    await fc.assert(fc.property(...args, predicate), { numRuns: designs, endOnFailure: true });
  };

  test('at light load and without faults, every applicable check holds and each request is counted once', async () => {
    await holds(subsystems('a'), (system) => {
      const text = designText([system]);
      const result = runDesign(text);
      expect({ text, failures: failures(result) }).toEqual({ text, failures: [] });
      expect(Object.keys(verdictsByCheck(result)).sort()).toEqual([...applicableChecks([system])].sort());
      // The load generators count what they inject, independently of the history that checks and summaries read.
      const injected = Object.entries(system.components)
        .filter(([, { type }]) => type === 'clients')
        .map(([name]) => [
          name,
          result.metrics.counters.find((one) => one.scope === name && one.name === 'offered').value,
        ]);
      const { clients } = summariseRun(result);
      expect(clients.map(({ name, requests }) => [name, requests.total])).toEqual(injected);
      expect(clients.map(({ name, requests }) => [name, requests.ok])).toEqual(injected);
    });
  });

  test('an independent subsystem, other names and a longer run change no verdict', async () => {
    await holds(subsystems('a'), subsystems('b'), (system, other) => {
      const checks = applicableChecks([system]).filter((check) => check !== 'reads' || other.isLinearizable);
      const verdicts = (all, options) => verdictsByCheck(runDesign(designText(all, { checks, ...options })));
      const expected = verdicts([system], {});
      const text = designText([system, other], { checks });
      expect({ text, verdicts: verdicts([system, other], {}) }).toEqual({ text, verdicts: expected });
      expect({ text, verdicts: verdicts([system], { rename }) }).toEqual({ text, verdicts: expected });
      expect({ text, verdicts: verdicts([system], { seconds: 11 }) }).toEqual({ text, verdicts: expected });
    });
  });

  test('with every server down for the whole run, no check holds', async () => {
    await holds(subsystems('a'), (system) => {
      const text = designText([system]);
      const servers = topologyOf(scenarioFrom(text), {}).nodes.filter(({ role }) => role !== 'client');
      const { verdicts } = runDesign(text, { faults: servers.map(({ id }) => crash({ node: id, at: 0 })) });
      expect(verdicts.length).toBeGreaterThan(0);
      expect({ text, held: verdicts.filter(({ status }) => status === 'held') }).toEqual({ text, held: [] });
    });
  });
}
