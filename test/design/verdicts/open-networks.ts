/**
 * Generated open queueing networks, compared with Jackson's formulas and Little's law.
 *
 * Each station is a server with exponential service times and one or more cores, or several such servers behind a random load balancer.
 * In steady state each behaves as an independent M/M/c queue (Jackson, 1957; for fixed routes, Kelly, 1975).
 */
import { expect, test } from '@jest/globals';
import * as fc from 'fast-check';
import { stringify } from 'yaml';
import { summariseRun } from '../../../reports/index.ts';
import { mmck } from '../../models/closed-forms.ts';
import { runDesign } from '../../support/run-design.ts';

const LOAD_SECONDS = 20;
const HOP_US = 100;
/** A measurement may be this many standard errors from theory. By chance, that happens less than once in a million. */
const ERRORS = 5;

const station = fc.record({
  cores: fc.constantFrom(1, 2, 4),
  copies: fc.constantFrom(1, 1, 2),
  utilisation: fc.integer({ min: 15, max: 60 }).map((percent) => percent / 100),
  calls: fc.uniqueArray(fc.nat(3), { maxLength: 2 }),
});
const networks = fc.record({
  stations: fc.array(station, { minLength: 1, maxLength: 4 }),
  groups: fc.array(fc.record({ rate: fc.integer({ min: 80, max: 200 }), entry: fc.nat(1) }), {
    minLength: 1,
    maxLength: 2,
  }),
  seed: fc.noBias(fc.nat()),
});

/** Solves the traffic equations, and chooses each service time to give the station its utilisation. */
function solve({ stations, groups }) {
  const solved = stations.map((one, i) => ({
    ...one,
    rate: 0,
    calls: one.calls.filter((to) => to > i && to < stations.length),
  }));
  for (const { rate, entry } of groups) solved[entry % solved.length].rate += rate;
  for (const one of solved) {
    for (const to of one.calls) solved[to].rate += one.rate;
    one.workUs = Math.round((1e6 * one.utilisation * one.cores * one.copies) / Math.max(1, one.rate));
  }
  const latencyUs = ({ cores, copies, utilisation, workUs, calls }) =>
    2 * HOP_US * (copies > 1 ? 2 : 1) +
    workUs * mmck(cores, utilisation).sojourn +
    calls.reduce((sum, to) => sum + latencyUs(solved[to]), 0);
  return solved.map((one) => ({ ...one, latencyUs: latencyUs(one) }));
}

function textOf(stations, groups) {
  const call = (to) => [stations[to].copies > 1 ? `balancer${to}` : `station${to}`, { timeout: '20s' }];
  const components = {};
  for (const [i, { rate, entry }] of groups.entries())
    components[`group${i}`] = {
      type: 'clients',
      rate: `${rate}/s`,
      calls: Object.fromEntries([call(entry % stations.length)]),
    };
  for (const [i, { cores, copies, workUs, calls }] of stations.entries()) {
    if (copies > 1)
      components[`balancer${i}`] = { type: 'load balancer', policy: 'random', timeout: '20s', calls: `station${i}` };
    components[`station${i}`] = {
      type: 'server',
      cores,
      instances: copies,
      'service time': `exponential ${workUs}us`,
      calls: Object.fromEntries(calls.map(call)),
    };
  }
  return stringify({
    question: 'Does it agree with theory?',
    duration: `${LOAD_SECONDS + 2}s`,
    network: { latency: `${HOP_US}us` },
    components,
  });
}

export function testOpenNetworks(designs) {
  test("throughput, utilisation and mean latency agree with Jackson's formulas and Little's law", async () => {
    const deviations = { throughput: [], utilisation: [], latency: [] };
    const property = fc.property(networks, (network) => {
      const stations = solve(network);
      const text = textOf(stations, network.groups);
      const { clients, components } = summariseRun(runDesign(text, { seed: String(network.seed), traffic: true }));
      const compare = (metric, measured, theory, relativeError) => {
        const deviation = (measured / theory - 1) / relativeError;
        expect({ text, metric, measured, theory, isClose: Math.abs(deviation) < ERRORS }).toMatchObject({
          isClose: true,
        });
        return deviation;
      };
      // A station that a request visits several times sees only as many independent arrivals as there are requests.
      const fewest = LOAD_SECONDS * Math.min(...network.groups.map(({ rate }) => rate));
      const own = { throughput: [], utilisation: [], latency: [] };
      for (const [i, { rate, utilisation, copies }] of stations.entries()) {
        if (rate === 0) continue;
        const { throughputPerSecond, utilisation: busy, queue } = components.find(({ name }) => name === `station${i}`);
        own.throughput.push(compare('throughput', throughputPerSecond, rate, Math.sqrt(1 / fewest)));
        own.utilisation.push(compare('utilisation', busy, utilisation, Math.sqrt(2 / fewest)));
        // Little's law holds for each run, apart from the requests that are queued when the load ends.
        const byLittle = ((throughputPerSecond / copies) * queue.delay.meanUs) / 1e6;
        expect(Math.abs(queue.meanLength - byLittle)).toBeLessThanOrEqual(0.05 * byLittle + 0.02);
      }
      // The mean sojourn time of M/M/1 has a relative variance of less than 4 / (1 - ρ)² for each request.
      const busiest = Math.max(...stations.map(({ utilisation }) => utilisation));
      for (const [i, { entry }] of network.groups.entries()) {
        const { meanUs } = clients.find(({ name }) => name === `group${i}`).latency;
        own.latency.push(
          compare(
            'latency',
            meanUs,
            stations[entry % stations.length].latencyUs,
            2 / (1 - busiest) / Math.sqrt(fewest),
          ),
        );
      }
      for (const [metric, [first]] of Object.entries(own)) deviations[metric].push(first);
    });
    await fc.assert(property, { numRuns: designs, endOnFailure: true });
    // A bias that is too small to see in one design shows in the mean over all.
    for (const [metric, all] of Object.entries(deviations)) {
      const bias = all.reduce((sum, one) => sum + one, 0) / Math.sqrt(all.length);
      expect({ metric, bias, isUnbiased: Math.abs(bias) < ERRORS }).toMatchObject({ isUnbiased: true });
    }
  });
}
