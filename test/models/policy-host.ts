/** Runs a routing policy on a rig, with attempts whose results the test decides. */
import { CallError, ms } from '../../sim/index.ts';
import { Rig } from './rig.ts';

export const FAILURES = {
  reset: new CallError('reset', 'reset', 'reset', false),
  refused: new CallError('reset', 'refused', 'refused', true),
  timeout: new CallError('timeout', 'timeout', 'timeout', false),
  deadline: new CallError('timeout', 'deadline', 'deadline', true),
  rejected: new CallError('rejected', 'full', 'full', true),
  bulkhead: new CallError('rejected', 'bulkhead-full', 'bulkhead-full', true),
};

/** `create` gets the targets a, b and c. `failing` maps their ids to the names of `FAILURES`. */
export function hosting(create, id = 'caller') {
  const rig = new Rig();
  const targets = [...'abc'].map((name) => rig.stub(name).ref);
  const caller = rig.stub(id).ref;
  const policy = create(targets);
  const state = policy.init();
  const failing = {};
  /** Starts a call whose attempts take `delay`. Its `tried` lists their targets. */
  const start = (scope, delay = 0) => {
    const tried = [];
    const result = rig.spawn(id, (ctx) => {
      const attempt = function* ({ route: { target } }) {
        tried.push(target.id);
        yield* ctx.sleep(ms(delay));
        if (failing[target.id] !== undefined) throw FAILURES[failing[target.id]];
      };
      const host = { ctx, read: () => state, update: (recipe) => recipe(state), named: (name) => name };
      return policy.around(attempt, { attempt: 0, key: '', ...scope }, host);
    });
    return Object.assign(result, { tried });
  };
  /** Returns the targets of a call's attempts, with `!` if it fails. */
  const call = (scope) => {
    const { tried, error } = start(scope);
    return tried.join('') + (error === undefined ? '' : '!');
  };
  const calls = (count, scope) => Array.from({ length: count }, () => call(scope)).join(' ');
  return { rig, caller, targets, failing, start, call, calls };
}
