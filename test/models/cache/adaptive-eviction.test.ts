/** ARC, 2Q and W-TinyLFU against the pseudo-code of their papers, on plain arrays with the oldest key first. */
import { describe, expect, test } from '@jest/globals';
import * as fc from 'fast-check';
import { countOnce, emptySketch, estimateOf } from '../../../models/cache/frequency-sketch.ts';
import { arc, CacheShape, lfu, tinyLfu, twoQueue } from '../../../models/index.ts';
import { rejectedField, repeat } from '../rig.ts';

const take = (list, key) => list.includes(key) && list.splice(list.indexOf(key), 1).length > 0;

function referenceArc(c) {
  const [t1, t2, b1, b2] = repeat(4, () => []);
  let p = 0;
  const replace = (key) =>
    t1.length > 0 && (t1.length > p || (b2.includes(key) && t1.length === p) || t2.length === 0)
      ? b1.push(t1.shift())
      : b2.push(t2.shift());
  const access = (key) => {
    if (take(t1, key) || take(t2, key)) return t2.push(key);
    if (b1.includes(key) || b2.includes(key)) {
      p = b1.includes(key)
        ? Math.min(c, p + Math.max(1, b2.length / b1.length))
        : Math.max(0, p - Math.max(1, b1.length / b2.length));
      replace(key);
      return [take(b1, key), take(b2, key), t2.push(key)];
    }
    const total = [t1, t2, b1, b2].flat().length;
    if (t1.length === c) t1.shift();
    else if (total >= c) {
      if (t1.length + b1.length === c) b1.shift();
      else if (total === 2 * c) b2.shift();
      replace(key);
    }
    return t1.push(key);
  };
  return { access, lists: [t1, t2] };
}

function referenceTwoQueue(c) {
  const [fresh, ghosts, main] = repeat(3, () => []);
  const access = (key) => {
    if (fresh.includes(key)) return undefined;
    if (take(main, key)) return main.push(key);
    if (fresh.length + main.length === c) {
      if (fresh.length <= Math.max(1, Math.floor(c / 4)) && main.length > 0) main.shift();
      else if (ghosts.push(fresh.shift()) > Math.floor(c / 2)) ghosts.shift();
    }
    return (take(ghosts, key) ? main : fresh).push(key);
  };
  return { access, lists: [fresh, main] };
}

function referenceTinyLfu(c) {
  const [window, probation, guarded] = repeat(3, () => []);
  const sketch = emptySketch(c);
  const windowSize = Math.max(1, Math.floor(c * 0.3));
  const admit = (key) => {
    if (window.push(key) <= windowSize) return;
    const candidate = window.shift();
    if (probation.length + guarded.length < c - windowSize) return void probation.push(candidate);
    const main = probation.length > 0 ? probation : guarded;
    if (main.length === 0 || estimateOf(sketch, candidate) <= estimateOf(sketch, main[0])) return;
    main.shift();
    probation.push(candidate);
  };
  const access = (key) => {
    if (take(window, key)) window.push(key);
    else if (!take(probation, key) && !take(guarded, key)) admit(key);
    else if (guarded.push(key) > Math.floor((c - windowSize) * 0.6)) probation.push(guarded.shift());
    countOnce(sketch, key);
  };
  return { access, lists: [window, probation, guarded] };
}

function cacheOf(capacity, policy) {
  const shape = new CacheShape(capacity, policy);
  const table = shape.empty();
  const access = (key) => shape.lookup(table, key, 0) ?? shape.insert(table, key, { expires: Infinity });
  return { access, remove: (key) => shape.remove(table, key), keys: () => [...table.entries.keys()].sort().join('') };
}

test.each([
  ['ARC', arc(), referenceArc],
  ['2Q', twoQueue(), referenceTwoQueue],
  ['W-TinyLFU', tinyLfu({ windowShare: 0.3, protectedShare: 0.6 }), referenceTinyLfu],
])('%s holds the same keys as its reference after every access', async (_, policy, reference) => {
  const key = fc.tuple(fc.nat(19), fc.nat(19)).map((pair) => String.fromCharCode(97 + Math.min(...pair)));
  const agree = (capacity, keys) => {
    const cache = cacheOf(capacity, policy);
    const model = reference(capacity);
    return keys.every(
      (one) => (cache.access(one), model.access(one), cache.keys() === model.lists.flat().sort().join('')),
    );
  };
  await fc.assert(
    fc.property(fc.integer({ min: 1, max: 9 }), fc.array(fc.noBias(key), { maxLength: 300, size: 'max' }), agree),
    { numRuns: 60 },
  );
});

test.each([
  ['while-cached', 'bc'],
  ['for-ever', 'ac'],
])('LFU with counts %s keeps %s after a popular key has left and returned', (counts, keys) => {
  const cache = cacheOf(2, lfu({ counts }));
  [...'aaabb'].forEach(cache.access);
  cache.remove('a');
  [...'ac'].forEach(cache.access);
  expect(cache.keys()).toBe(keys);
});

test('a negative ghost queue is rejected', () =>
  expect(rejectedField(() => twoQueue({ outShare: -1 }))).toBe('twoQueue.outShare'));

describe('a frequency sketch', () => {
  test('never underestimates, and is exact for nearly all keys up to its capacity', () => {
    const sketch = emptySketch(256);
    for (let round = 0; round < 4; round++)
      for (let i = 0; i < 128; i++) if (i % 5 > round) countOnce(sketch, `key ${i}`);
    const errors = repeat(128, (i) => estimateOf(sketch, `key ${i}`) - (i % 5));
    expect([Math.min(...errors), errors.filter(Boolean).length < 3]).toEqual([0, true]);
  });

  test('saturates at 15, and halves at ten times its capacity', () => {
    const sketch = emptySketch(2);
    const estimates = repeat(20, () => (countOnce(sketch, 'k'), estimateOf(sketch, 'k')));
    expect(estimates.slice(13)).toEqual([14, 15, 15, 15, 15, 15, 7]);
  });
});
