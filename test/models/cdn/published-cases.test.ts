/**
 * Runs the cases of github.com/http-tests/cache-tests and compares the results of eight products, if the folder of
 * external cases is present.
 */
import { existsSync, readFileSync } from 'node:fs';
import { expect, test } from '@jest/globals';
import { cdnProducts } from '../../../models/index.ts';
import { casesFolder, describeIfPresent } from '../../support/shared.ts';
import { broken, type Step } from './cache-case.ts';

const path = `${casesFolder}cache-tests-dev.json`;

interface PublishedCase {
  readonly id: string;
  readonly kind: 'required' | 'optimal' | 'check';
  readonly requests: readonly Step[];
  readonly results: Readonly<Record<string, string>>;
}

const cases = (): readonly PublishedCase[] =>
  existsSync(path) ? (JSON.parse(readFileSync(path, 'utf8')) as { tests: PublishedCase[] }).tests : [];

const VERDICTS: Readonly<Record<string, boolean>> = {
  pass: true,
  yes: true,
  fail: false,
  optional_fail: false,
  no: false,
};

/**
 * Varnish was tested without its default grace and with a keep period. Otherwise none of its responses would ever be
 * stale.
 */
const SET = { varnish: { defaultTtl: 0, staleWhileRevalidate: 0, keep: '60s' } } as const;

describeIfPresent(path, '[A3a] published cases of HTTP caching', () => {
  test.each(cases().map(({ id, requests }) => [id, requests] as const))('%s', (_id, requests) => {
    expect(broken(requests)).toEqual([]);
  });

  const { cloudFront: _untested, trafficServer, ...others } = cdnProducts;
  test.each(Object.entries({ ...others, trafficserver: trafficServer }))(
    '%s passes and fails the same cases as in the published results',
    (name, product) => {
      const own = { ...product, timeout: '1s', ...(name === 'varnish' ? SET.varnish : {}) } as const;
      const judged = cases().filter(({ results }) => VERDICTS[results[name] ?? ''] !== undefined);
      const found = judged.map(({ id, requests }) => [id, broken(requests, own).length === 0]);
      expect(found).toEqual(judged.map(({ id, results }) => [id, VERDICTS[results[name] as string]]));
    },
  );
});
