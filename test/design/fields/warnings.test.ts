import { describe, expect, test } from '@jest/globals';
import { parseDesign, scenarioOf } from '../../../design/index.ts';
import { run } from '../../../sim/index.ts';

const parse = (options: string) =>
  parseDesign(
    `question: x
duration: 1s
components:
  users: { type: clients, rate: 10/s, calls: api }
  api: { type: server, calls: { auth: { ${options} } } }
  auth: { type: server }
checks: { availability: 99% }`,
    'design',
  );
const warningsOf = (options: string, params = {}) =>
  run(scenarioOf(parse(options).design), { seed: '1', params }).warnings;
const PATH = 'components.api.calls.auth.backoff';

describe('an option without effect', () => {
  test('is a warning with a place, and the design runs', () => {
    expect(parse('backoff: 1s')).toMatchObject({ problems: [], warnings: [{ line: 5, path: PATH }] });
    expect(warningsOf('backoff: 1s')).toEqual([expect.stringContaining(`line 5, ${PATH}`)]);
  });

  test('is evaluated with the parameters of the run', () => {
    expect(warningsOf('backoff: 1s', { 'api.auth.retries': '2' })).toEqual([]);
    expect(warningsOf('', { 'api.auth.backoff': '1s' })).toEqual([expect.stringContaining(PATH)]);
  });

  test('is not reported if it serves another variant', () => {
    expect(warningsOf('backoff: 1s, retries: 0 | 2')).toEqual([]);
    expect(warningsOf('backoff: 1s | 2s, timeout: 1s | 2s')).toHaveLength(1);
  });

  test('is not reported beside errors', () => {
    expect(parse('backoff: 1s, retries: many')).toMatchObject({ problems: [{ line: 5 }], warnings: [] });
  });
});
