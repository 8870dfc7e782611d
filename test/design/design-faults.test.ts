import { expect, test } from '@jest/globals';
import { run } from '../../sim/index.ts';
import { parseDesign, scenarioOf } from '../../design/index.ts';

function scheduleOf(fault: string): readonly Record<string, unknown>[] {
  const { design, problems } = parseDesign(
    `question: x
duration: 3s
components:
  users: { type: clients, rate: 5/s, calls: api }
  api: { type: server }
faults: [${fault}]
`,
    'design',
  );
  expect(problems).toEqual([]);
  return run(scenarioOf(design), { seed: '1' }).schedule;
}

test.each(['crash: api', 'slow: api, by: 2x', 'slow: api, by: 5ms', 'clock offset: api, by: 1s'])(
  '`permanent` is passed to the fault { %s }',
  (fault) => {
    expect(scheduleOf(`{ ${fault}, at: 2s, permanent: yes }`)[0]).toMatchObject({ stays: true });
    expect(scheduleOf(`{ ${fault}, at: 2s, permanent: no }`)[0]).not.toHaveProperty('stays');
  },
);

test('a bad version keeps `crash after` when it also has `by`', () => {
  expect(scheduleOf('{ bad version: api, error rate: 1%, by: 2x, crash after: 300ms, at: 2s }')[0]).toMatchObject({
    factor: 2,
    diesAfter: '300ms',
  });
});
