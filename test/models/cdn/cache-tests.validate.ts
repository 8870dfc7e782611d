/**
 * Compares `cdnProducts` with all published results of github.com/http-tests/cache-tests (Mark Nottingham, BSD-3-Clause).
 * ORRERY_CACHE_TESTS names a checkout of commit b55b8bd. The doc comment of `cdnProducts` quotes these counts.
 */
import { execFileSync } from 'node:child_process';
import { expect, test } from '@jest/globals';
import { cdnProducts } from '../../../models/index.ts';
import { describeIfPresent } from '../../support/shared.ts';
import { broken, type Step } from './cache-case.ts';

const checkout = process.env['ORRERY_CACHE_TESTS'] ?? '$ORRERY_CACHE_TESTS';

/** Lists the cases that a product passed or failed, by the suite's own rules. Interim (1xx) responses cannot be simulated. */
const LIST_RESULTS = `
  import { readFileSync } from 'node:fs';
  import suites from './tests/index.mjs';
  import { determineTestResult, resultTypes as types } from './test-engine/lib/results.mjs';
  const results = JSON.parse(readFileSync('results/' + process.argv[1] + '.json'));
  const verdicts = new Map([[types.pass, true], [types.yes, true], [types.fail, false], [types.optional_fail, false], [types.no, false]]);
  const cases = suites.filter(({ id }) => id !== 'interim').flatMap(({ tests }) => tests).filter((test) => !test.browser_only);
  const all = cases.map(({ id, requests }) => ({ requests, passed: verdicts.get(determineTestResult(suites, id, results)) }));
  console.log(JSON.stringify(all.filter(({ passed }) => passed !== undefined)));`;

/** The suite runs Varnish with these parameters instead of its defaults. */
const VARNISH_AS_TESTED = { defaultTtl: 0, staleWhileRevalidate: 0, keep: '1h' } as const;

describeIfPresent(checkout, 'cdnProducts and the full results of the HTTP cache tests', () => {
  test.each<[keyof typeof cdnProducts, number, number]>([
    ['apache', 288, 316],
    ['caddy', 273, 305],
    ['fastly', 269, 291],
    ['haproxy', 231, 260],
    ['nginx', 269, 292],
    ['squid', 285, 321],
    ['trafficServer', 285, 326],
    ['varnish', 277, 299],
  ])('%s agrees with %d of %d results', (name, agreeing, total) => {
    const listed = execFileSync(process.execPath, ['--input-type=module', '-e', LIST_RESULTS, name.toLowerCase()], {
      cwd: checkout,
    });
    const cases = JSON.parse(String(listed)) as { readonly requests: Step[]; readonly passed: boolean }[];
    const options = { ...cdnProducts[name], ...(name === 'varnish' ? VARNISH_AS_TESTED : {}) };
    const agreed = cases.filter(({ requests, passed }) => (broken(requests, options).length === 0) === passed);
    expect([agreed.length, cases.length]).toEqual([agreeing, total]);
  });
});
