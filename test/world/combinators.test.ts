import { expect, test } from '@jest/globals';
import * as fc from 'fast-check';
import { reject } from '../../sim/world/calls/call-error.ts';
import { AllOp, AnyOp, QuorumOp, RaceOp } from '../../sim/world/flows/combine.ts';
import { FlowList } from '../../sim/world/flows/flow.ts';
import { Op } from '../../sim/world/flows/op.ts';

class ManualOp extends Op {
  start() {}
}

const successes = (seen) => seen.filter(({ ok }) => ok).map(({ index }) => index);
const failureOf = ({ index, definite }) => ({ code: `error-${index}`, definite });
const hadNoEffect = (seen, count) => seen.filter(({ ok, definite }) => !ok && definite).length === count;

/** Each model returns the outcome once the parts in `seen` have settled, or undefined while it is open. */
const MODELS = {
  all(seen, count) {
    const failed = seen.find(({ ok }) => !ok);
    if (failed) return failureOf(failed);
    return seen.length === count ? { value: successes(seen).toSorted() } : undefined;
  },
  race: ([first]) => first && (first.ok ? { value: first.index } : failureOf(first)),
  any(seen, count) {
    if (successes(seen).length > 0) return { value: successes(seen)[0] };
    return seen.length === count ? { code: 'all-failed', definite: hadNoEffect(seen, count) } : undefined;
  },
  quorum(seen, count, needed) {
    if (successes(seen).length === needed) return { value: successes(seen) };
    const possible = successes(seen).length + count - seen.length;
    return possible < needed ? { code: 'no-quorum', definite: hadNoEffect(seen, count) } : undefined;
  },
};

const plans = fc
  .array(fc.record({ ok: fc.boolean(), definite: fc.boolean(), at: fc.nat(9) }), { maxLength: 4 })
  .map((parts) => parts.map((part, index) => ({ ...part, index })).toSorted((a, b) => a.at - b.at));

test.each([
  ['all', (parts) => new AllOp(parts)],
  ['race', (parts) => new RaceOp(parts)],
  ['any', (parts) => new AnyOp(parts)],
  ['quorum', (parts, needed) => new QuorumOp(needed, parts)],
])('%s settles once, as early as possible, and cancels the rest', async (name, combine) => {
  await fc.assert(
    fc.property(plans, fc.nat(4), fc.boolean(), (plan, needed, isReentrant) => {
      const parts = plan.map(() => new ManualOp());
      const outcomes = [];
      const opSettled = ({ succeeded, value, error }) => {
        outcomes.push(succeeded ? { value } : { code: error.code, definite: error.definite });
        // The waiting flow continues before the other parts are cancelled, so it can settle one.
        if (isReentrant) parts.find((part) => part.waiting)?.succeed(-1);
      };
      combine(parts, needed).begin({ node: { life: 0 }, opSettled });
      const seen = [];
      const expected = () => MODELS[name](seen, plan.length, needed);
      for (const part of plan) {
        if (expected()) break;
        expect(outcomes).toHaveLength(0);
        seen.push(part);
        if (part.ok) parts[part.index].succeed(part.index);
        else parts[part.index].fail(reject(`error-${part.index}`, '', undefined, part.definite));
      }
      expect(outcomes).toEqual(expected() ? [expected()] : []);
      expect(parts.some((part) => part.waiting || part.isNew)).toBe(false);
    }),
  );
});

test('the list of a node’s flows behaves like an ordered set', async () => {
  await fc.assert(
    fc.property(fc.array(fc.nat(4)), (removals) => {
      const flows = [0, 1, 2, 3, 4].map((id) => ({ id }));
      const list = new FlowList();
      for (const flow of flows) list.add(flow);
      for (const id of removals) list.remove(flows[id]);
      const left = [...flows.keys()].filter((id) => !removals.includes(id));
      expect([list.count, list.drop().map(({ id }) => id), list.count]).toEqual([left.length, left, 0]);
    }),
  );
});
