/** The required events of the protocol bugs. The header of each file in `bench/deep-bugs` describes its bug and fix. */
import type { Event } from './events.ts';
import { disputedIndex, firstCommit } from './patterns.ts';
import { bothEnds, fieldOf, numberAfter, sentBy, type Cases, type Recording } from './recording.ts';

/** Returns the arrival of the write that a single store lost, and its events from there to the acknowledgement. */
function lostPut(run: Recording): { put: Event; handling: Event[] } {
  const id = Number(run.quote(/write (\d+)/));
  const put = run.first({ receives: 'put', with: { id }, writes: 'wal' });
  return { put, handling: [...put.flow, run.first({ changes: 'acknowledged', to: id })] };
}

/** Returns the start of the first view whose log lacks the committed operation. */
function viewWithoutEntry(run: Recording): Event {
  const length = disputedIndex(run);
  const proposal = run.last({
    sends: 'prepare',
    with: { length },
    changes: 'log',
    before: firstCommit(run),
  });
  const id = fieldOf(sentBy(proposal, 'prepare'), 'id');
  const lacksEntry = (event: Event): boolean => fieldOf<number[]>(sentBy(event, 'startView'), 'log')[length - 1] !== id;
  return run.first({ sends: 'startView', after: proposal, where: lacksEntry });
}

/** Returns the controller's decision and its arrival at the broker. */
const assignment = (run: Recording, arrival: Event): Event[] => [
  ...run.all({ node: 'controller', changes: 'epoch', to: fieldOf(arrival, 'epoch') }),
  arrival,
];

export const PROTOCOL_CASES: Cases = {
  'clock-restart'(run) {
    const highest = run.first({ changes: 'issued', to: Number(run.quote(/after (\d+)/)) });
    return {
      'the highest timestamp is issued': run.withDeliveries(highest, 'now reply'),
      'the restart forgets it': [run.first({ node: 'server', kind: 'boot', after: highest })],
      'a lower timestamp is issued': [run.last({ changes: 'issued' })],
    };
  },
  'consistent-index'(run) {
    const { put, handling } = lostPut(run);
    const index = numberAfter(put, 'walLength');
    const advance = run.first({ changes: 'open.index', to: index, after: put });
    const commit = run.first({ changes: 'committedIndex', to: index, after: advance });
    return {
      'the index advances before the apply': [advance],
      'a commit saves the index without the entry': [commit],
      'the write is applied and acknowledged': handling.filter(({ row }) => row > commit.row),
    };
  },
  'crash-in-recovery'(run) {
    const { put, handling } = lostPut(run);
    const before = run.last({ node: 'store', kind: 'crash' });
    return {
      'the write is logged and acknowledged': handling,
      'an interrupted recovery empties the WAL': run.all({
        writes: 'wal',
        after: put,
        before,
        where: ({ label }) => label !== 'put',
      }),
    };
  },
  'early-ack'(run) {
    const node = run.quote(/^(\S+)/);
    const tx = Number(run.quote(/transaction (\d+)/));
    return {
      'the participant acknowledges before its fsync': [
        run.last({ node, receives: 'decide', with: { tx }, writes: 'log' }),
      ],
      'the coordinator forgets the transaction': [run.last({ node: 'coordinator', changes: `active.${tx}` })],
      'the participant receives an abort': bothEnds(run.last({ node, changes: `decided.${tx}`, to: 'aborted' })),
    };
  },
  'high-watermark'(run) {
    const node = run.quote(/^(\S+)/);
    const id = Number(run.quote(/message (\d+)/));
    return {
      'the message is acknowledged': run.all({ receives: 'acked', with: { id } }).flatMap(bothEnds),
      'the follower truncates to its watermark': [run.last({ node, receives: 'assign', writes: 'log' })],
      'it becomes the leader': assignment(run, run.last({ node, changes: 'role', to: 'leader' })),
    };
  },
  'isr-expansion'(run) {
    const offset = Number(run.quote(/offset (\d+)/));
    const join = run.last({ receives: 'fetch', peer: run.quote(/^(\S+)/), changes: 'isr' });
    const election = run.last({ node: join.node, changes: 'role', to: 'leader', before: join });
    return {
      'the message is acknowledged': bothEnds(run.last({ receives: 'acked', with: { offset } })),
      'a broker with a lagging watermark becomes the leader': assignment(run, election),
      'it adds the lagging follower to the ISR': [join],
    };
  },
  'owner-again'(run) {
    const stale = run.last({ node: 'store', changes: 'value' });
    const generation = numberAfter(run.last({ node: 'store', changes: 'grant.generation' }), 'grant.generation');
    const newer = run.all({ node: 'store', changes: 'value', after: stale.sender!, before: stale });
    return {
      'a later generation raises the counter': newer.filter(
        (write) => fieldOf(write, 'value') > fieldOf(stale, 'value'),
      ),
      'the first owner gets the lock again': ['generation', 'grant.generation'].flatMap((changes) =>
        run.all({ changes, to: generation }),
      ),
      'the store accepts the delayed write': [stale],
    };
  },
  'pre-vote-deadlock'(run) {
    const grant = run.last({ receives: 'preVote', with: { granted: true } });
    const { node, peer } = grant;
    const after = run.last({ node, changes: 'term' });
    const outdated = { granted: true, term: fieldOf(grant, 'term') };
    return {
      'one server moves two terms ahead': run.all({
        node,
        changes: 'term',
        where: (event) => numberAfter(event, 'term') >= outdated.term + 2,
      }),
      'a pre-vote is granted in an outdated term': run
        .all({ node, peer, receives: 'preVote', with: outdated, after })
        .flatMap(bothEnds),
      'the request of the lagging server is ignored': run.all({ node, peer, receives: 'requestPreVote', after }),
    };
  },
  'recovering-voter'(run) {
    const view = viewWithoutEntry(run);
    const voters = [view.node, view.flow[0]!.peer];
    const isRecovering = ({ node, row, changes }: Event): boolean =>
      voters.includes(node) && row <= view.row && changes.some(({ before }) => before === 'recovering');
    return {
      'the operation is committed': [firstCommit(run)],
      'a recovering replica joins the view change': run.all({ writes: 'views', where: isRecovering }),
      'a view starts without the operation': [...view.flow, ...run.withDeliveries(view, 'startView')],
    };
  },
  'serial-read'(run) {
    const key = Number(run.quote(/row (\d+)/));
    const miss = run.last({ receives: 'read reply', with: { exists: false }, changes: 'results' });
    const proposals = run.all({ sends: 'accept', with: { key }, after: miss });
    const ballot = fieldOf(run.first({ receives: 'insert', with: { key } }), 'ballot');
    const reports = run.all({ receives: 'prepare reply', with: { key, value: ballot }, after: miss });
    return {
      'a minority accepts the insert': run
        .all({ receives: 'accept', with: { key, ballot }, changes: 'instances' })
        .flatMap(({ flow }) => flow),
      'the first read finds no row and proposes nothing': bothEnds(miss),
      'a later read finds the proposal': [...reports.flatMap(bothEnds), ...proposals],
    };
  },
  'state-transfer'(run) {
    const view = viewWithoutEntry(run);
    return {
      'the operation is committed': [firstCommit(run)],
      'a replica enters a later view with a short log': [
        run.last({ receives: 'prepare', changes: 'lastNormal', before: view }),
      ],
      'a view starts without the operation': [...view.flow, ...run.withDeliveries(view, 'startView')],
    };
  },
  'torn-tail'(run) {
    const { put, handling } = lostPut(run);
    return {
      'a recovery leaves the torn record in place': [run.last({ node: 'store', kind: 'boot', before: put })],
      'a write is appended after it': handling,
      'the next recovery loses that write': [run.last({ node: 'store', kind: 'boot' })],
    };
  },
};
