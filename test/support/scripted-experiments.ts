/**
 * A scenario whose experiments have scripted results, to test how a search coordinates them. It needs a program in
 * app.cjs, and prints a line for each task. The variable FIXED lists the proofs that hold, and HARMLESS names one with a
 * harmless difference. The batches with the seeds STUCK and ENDLESS never end, without and with progress.
 */
export const SCRIPTED_EXPERIMENTS = `import { always, defineScenario, holds, s } from 'orrery';
import { machines } from 'orrery/programs';

const { FIXED = '', HARMLESS, STUCK, ENDLESS } = process.env;
const CHECKS = { race: 'concurrent requests behave as if one came first', cache: 'a cache agrees with its source' };
const EMPTY = { batches: [], executions: 0, tested: [], untested: [], suspects: [] };
const suspect = (cause, name = cause, oracle = 'race') =>
  ({ oracle, cause, site: 'app.cjs ' + cause, data: [cause], violation: { code: 'outdated-read', data: cause }, message: name, ignore: [cause], proof: { stage: 'proof', plan: { name, case: { oracle } } } });
const harmless = (cause) => ({ ...suspect(cause), isHarmless: true, code: 'log-table' });
const BATCHES = [
  ['race', 'POST /orders', [suspect('stock'), suspect('coupon', 'coupon leak'), suspect('limit', 'limit 1'), suspect('limit', 'limit 2')]],
  ['race', 'POST /coupons', [suspect('stock', 'stock again'), suspect('coupon'), suspect('limit', 'limit 3'), suspect('limit', 'limit 4')]],
  ['cache', 'PUT /prices', [{ ...suspect('price', 'price', 'cache'), isAccepted: true }, harmless('audit'), harmless('audit'), harmless('stock')]],
  ['fault', 'POST /refunds'],
];
const REPEATABLE = ['stock', 'coupon', 'price', 'limit 4'].filter((name) => !FIXED.split(',').includes(name));

function reportOf({ stage, plan }) {
  if (stage === 'survey') {
    const batches = BATCHES.map(([oracle, route], k) => ({ oracle, routes: [route], task: { stage: 'batch', plan: { k } } }));
    return { ...EMPTY, batches, writes: BATCHES.map(([, route]) => route), untested: [{ subject: 'kafka', isData: true, reason: 'it is too large' }] };
  }
  const [, route, suspects] = BATCHES[plan.k];
  if (suspects === undefined) throw new Error('out of tea');
  return { ...EMPTY, executions: 10, tested: [route], suspects: suspects.map((one) => ({ ...one, route })) };
}

const sleep = (time) => Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, time);

export default defineScenario({
  name: 'lab', question: 'What do the experiments find?', recovery: false, expect: holds(), duration: '20s',
  build({ world }) {
    const task = world.experiment;
    if (task) console.error(['task:', task.stage, world.seed, task.plan.name ?? []].flat().join(' '));
    const finish = () => {
      if (task?.stage !== 'proof') return [];
      const { name, case: { oracle } } = task.plan;
      const verdict = { check: CHECKS[oracle], kind: 'always', status: 'held', message: name };
      const witness = { sentence: name, at: 0, operations: [], subject: name };
      if (name === HARMLESS) return [{ ...verdict, witness: { ...witness, facts: { harmless: { message: name, ignore: ['log'] } } } }];
      return [REPEATABLE.includes(name) ? { ...verdict, status: 'violated', witness } : verdict];
    };
    const actor = {
      role: 'client',
      init: () => ({}),
      start() {
        if (task === undefined) return;
        const isEndless = world.seed === STUCK || world.seed === ENDLESS;
        const step = () => {
          if (!isEndless) return void (world.queue.isClosed = true);
          sleep(100);
          world.at(world.now + (world.seed === STUCK ? 1 : s(1)), { fire: step });
        };
        world.at(s(1), { fire: step });
      },
      [Symbol.for('orrery.experiments')]: () => (task.stage === 'proof' ? undefined : reportOf(task)),
      [Symbol.for('orrery.defaultChecks')]: { finish, warnings: [], routeWarnings: [], search: {} },
    };
    const built = machines(world, { app: { main: 'app.cjs' } });
    // The verdict of a later node replaces that of the programs.
    world.node(world.refs('load', 1)[0], { actor });
    return built;
  },
  checks: () => [always('nothing breaks', () => true)],
});`;
