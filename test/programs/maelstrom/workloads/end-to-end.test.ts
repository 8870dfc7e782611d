import { execFileSync } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import { NODE_FLAGS } from '../../../../programs/node/realm/internals.ts';

/** For each workload, a check that nodes without shared state violate. */
const CASES = [
  ['echo', 'payloads are echoed'],
  ['unique-ids', 'ids are unique'],
  ['broadcast', 'no value is lost'],
  ['g-set', 'no value is lost'],
  ['g-counter', 'final reads return the sum'],
  ['pn-counter', 'final reads return the sum'],
  ['lin-kv', 'linearizable'],
  ['kafka', 'sends and polls agree on offsets'],
  ['txn-rw-register', 'strict serializable'],
  ['txn-list-append', 'strict serializable'],
];

function runNodes(store) {
  const pathOf = (file) => fileURLToPath(new URL(file, import.meta.url));
  const flags = [...NODE_FLAGS, '--conditions=orrery-source', '--import', pathOf('../../../runner/typescript.mjs')];
  const runs = JSON.stringify(CASES.map(([workload]) => [store, workload]));
  return JSON.parse(execFileSync(process.execPath, [...flags, pathOf('run-nodes.ts'), runs], { encoding: 'utf8' }));
}

test('nodes that keep their state in lin-kv pass every workload @slow', () => {
  expect(runNodes('lin-kv')).toEqual(CASES.map(() => []));
});

test('nodes that keep their state in memory, or change the payload, fail every workload @slow', () => {
  expect(runNodes('memory')).toEqual(
    CASES.map(([, check]) => expect.arrayContaining([expect.objectContaining({ check, status: 'violated' })])),
  );
});
