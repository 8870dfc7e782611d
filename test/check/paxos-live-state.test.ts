import { expect, test } from '@jest/globals';
import { paxosInvariants } from '../../sim/index.ts';
import { Stage } from './stage.ts';

test.each([
  [{ ballot: 2, value: 'b' }, []],
  [{ ballot: 1, value: 'b' }, ['one value per ballot']],
])('an acceptor that updates its proposal in place to %j casts a new vote', (next, violated) => {
  const proposal = { ballot: 1, value: 'a' };
  const state = { promised: 1, accepted: [[0, proposal]] };
  const stage = new Stage(paxosInvariants({ view: (one) => one })).set('n1', state);
  Object.assign(proposal, next);
  stage.set('n1', state).set('n2', { ...state, learned: [[0, 'b']] });
  expect(stage.violated()).toEqual(violated);
});
