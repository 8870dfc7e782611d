/** The reserved third of the corpus. Do not read these cases, or their steps, while you tune the selection of steps. */
import { s, type Operation } from '../../sim/index.ts';
import type { Event } from './events.ts';
import { acknowledgement, disputedIndex, firstAndRepeats, firstCommit, raises, staleRead } from './patterns.ts';
import { bothEnds, changesAt, fieldOf, numberAfter, numberBefore } from './recording.ts';
import type { Case, Cases, Recording } from './recording.ts';

const ELECTED = { changes: 'role', to: 'leader' };

function redelivery(run: Recording, id: unknown, effects: readonly Event[]): ReturnType<Case> {
  const [delivery, ...again] = run.all({ receives: 'receive reply', with: { id } });
  const expiries = run.all({ kind: 'timer', changes: `lapsed.${String(id)}` });
  const { first, repeats } = firstAndRepeats(effects);
  return {
    'a worker takes the message': bothEnds(delivery!),
    'the queue delivers it again': [...expiries, ...again.flatMap(bothEnds)],
    'it takes effect': first,
    'it takes effect again': repeats,
  };
}

export const RESERVED_CASES: Cases = {
  'duplicate-vote'(run) {
    const counted = run.all({ receives: 'vote', with: { term: Number(run.quote(/term (\d+)/)) }, changes: 'votes' });
    const wins = counted.filter((vote) => changesAt(vote, 'role').length > 0);
    const original = (vote: Event): Event =>
      counted.find(({ node, peer }) => node === vote.node && peer === vote.peer)!;
    const repeat = wins.findLast((vote) => original(vote) !== vote)!;
    return {
      'a vote is counted': [original(repeat)],
      'its duplicate wins the election': [repeat],
      'a rival wins the same term': wins.filter((vote) => vote !== repeat),
    };
  },
  'figure-8'(run) {
    const commit = firstCommit(run);
    const id = Number(run.quote(/write (\d+)/));
    const entry = run.first({ receives: 'write', with: { id }, changes: 'log' });
    const last = run.last({ node: run.quote(/^(\S+)/), changes: 'commit' });
    const node = last.label === 'append' ? last.peer : last.node;
    return {
      'a leader appends the entry': [entry],
      'a leader of a later term commits it by counting replicas': [commit],
      'a server without it is elected': [run.last({ node, ...ELECTED })],
    };
  },
  'orphan-lock'(run) {
    const [orphan] = fieldOf<{ sequence: number }[]>(run.last({ receives: 'getChildren reply' }), 'nodes');
    const create = run.first({ changes: 'lastSequence', to: orphan!.sequence });
    const after = create.sender!;
    const timeout = run.first({
      node: create.peer,
      after,
      where: ({ kind, label }) => kind === 'timeout' || label === 'create error',
    });
    return {
      'a lock node is created': [create],
      'the client misses the response': [
        timeout,
        ...run.all({ drops: 'create reply', where: ({ sender }) => sender === create }),
      ],
      'its retry creates a second node': run.withDeliveries(
        run.first({ receives: 'create', peer: create.peer, changes: 'lastSequence', after: create }),
        'create reply',
      ),
    };
  },
  'read-index'(run) {
    const stale = run.last({ changes: 'staleRead' });
    const response = stale.sender!;
    const floor = fieldOf(stale, 'floor');
    const { node } = response;
    const election = run.last({ node, ...ELECTED, before: response });
    return {
      'the old leader acknowledges the write': bothEnds(
        run.first({ where: (event) => raises(event, 'acknowledged', floor) }),
      ),
      'a server with a lagging commit index is elected': [election],
      'it serves the read before it commits': [
        response,
        ...run.all({ node, receives: 'read', with: { floor }, after: election, before: response }),
      ],
    };
  },
  'sibling-configs'(run) {
    const commit = firstCommit(run);
    const conflict = run.last({ where: (event) => raises(event, 'commit', disputedIndex(run)) });
    const changeBy = (before: Event): Event =>
      run.last({ node: before.node, receives: 'reconfigure', changes: 'log', before });
    const election = run.last({ node: conflict.node, ...ELECTED });
    return {
      'one leader changes the membership': [changeBy(election)],
      'the next changes it before it has committed': [changeBy(commit)],
      'it commits with its majority': [commit],
      'the first is elected by a disjoint majority': [election],
    };
  },
  'unraised-promise'(run) {
    const key = Number(run.quote(/slot (\d+)/));
    const changes = `instances.${key}.accepted`;
    const overwrite = run.last({
      receives: 'accept',
      where: (event) => numberAfter(event, changes) < numberBefore(event, changes),
    });
    const ballot = numberBefore(overwrite, changes);
    return {
      'an acceptor accepts without raising its promise': run.first({
        node: overwrite.node,
        receives: 'accept',
        with: { key, ballot },
      }).flow,
      'a value is chosen': [run.first({ sends: 'decided', with: { slot: key } })],
      'a lower ballot overwrites it': overwrite.flow,
    };
  },
  'news-feed'(run) {
    const { at } = run.witness;
    const jobs = run.all({
      node: 'fan-out',
      receives: 'ask',
      with: { endpoint: 'post-to-many' },
      where: (job) => job.at <= at,
    });
    const posts = run.all({ node: 'fan-out', receives: 'ask', with: { endpoint: 'post' } });
    const arrivals = new Map(posts.map((post) => [fieldOf<string>(post, 'operation'), post.at]));
    const isLate = (event: Event): boolean => event.at - arrivals.get(fieldOf<string>(event, 'id'))! > s(1);
    const late = run.all({ receives: 'receive reply', with: { endpoint: 'post' }, where: isLate });
    return {
      "a celebrity's post becomes many jobs": jobs.flatMap(bothEnds),
      'other posts wait behind them': [...late.flatMap(bothEnds), { symptomOn: 'fan-out' }],
    };
  },
  'ticket-booking'(run) {
    const charges = run.all({ node: 'bank', receives: 'ask', with: { operation: run.operations[0]!.input } });
    const { first, repeats } = firstAndRepeats(charges);
    const callers = charges.map(({ sender }) => sender);
    return {
      'the buyer is charged': first,
      'the call times out and is retried': [
        ...run.all({ kind: 'timeout', where: ({ parent }) => callers.includes(parent) }),
        ...callers.slice(1),
      ],
      'the retry is charged again': repeats,
    };
  },
  'video-upload'(run) {
    const operation = run.operations[0]!.input;
    return redelivery(run, operation, run.all({ node: 'email', receives: 'ask', with: { operation } }));
  },
  'consistency-level-one'(run) {
    const { read, write } = staleRead(run);
    const { node } = run.responseTo(read);
    return {
      'the write is acknowledged': acknowledgement(run, write),
      'it does not reach one replica': run
        .all({ node, drops: 'store', with: { value: write.input } })
        .flatMap(bothEnds),
      'that replica alone serves the read': acknowledgement(run, read),
    };
  },
  'lease-drift'(run) {
    const { stale, highest } = run.witness.facts as { stale: number; highest: number };
    const grant = (token: number): Event => run.first({ receives: 'acquire reply', with: { token } });
    const uses = ['load', 'save'].flatMap((receives) =>
      run.all({ receives, with: { token: stale }, after: grant(highest) }),
    );
    return {
      'the holder with the slow clock gets the lease': [grant(stale), ...grant(stale).sender!.flow],
      'the lease is granted to another': [grant(highest), ...grant(highest).sender!.flow],
      'the document still accepts the first': uses.flatMap(({ flow }) => flow),
    };
  },
  'raft-volatile-vote'(run) {
    const [node, candidate] = run.witness.nodes as [string, string];
    const vote = run.last({ node, changes: 'votedFor', to: candidate });
    return {
      'the server votes': vote.flow,
      'the restart forgets the vote': [run.first({ node, kind: 'boot', after: vote })],
    };
  },
  'snowflake-clock-step'(run) {
    const [first, second] = run.operations as [Operation, Operation];
    const after = run.responseTo(first);
    const stepBack = run.first({
      node: after.node,
      after,
      where: (event) => numberAfter(event, 'last') < numberBefore(event, 'last'),
    });
    return {
      'the ID is issued': acknowledgement(run, first),
      'the generator uses an earlier timestamp': [stepBack, run.responseTo(second)],
      'the ID is issued again': acknowledgement(run, second),
    };
  },
  'visibility-timeout'(run) {
    const id = run.quote(/^(\S+)/);
    return redelivery(run, id, run.all({ receives: 'apply', with: { id } }));
  },
};
