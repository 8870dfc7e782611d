/** The required events of bundled failures. Each scenario's `explanation` describes its flaw. */
import type { Operation } from '../../sim/index.ts';
import type { Event } from './events.ts';
import { acknowledgement, firstAndRepeats, staleRead } from './patterns.ts';
import { bothEnds, changesAt, numberAfter, type Cases, type Recording, type Symptom } from './recording.ts';

/** Returns the events in which a request has to wait for a thread of this node. */
function queueing(run: Recording, node: string): (Event | Symptom)[] {
  const after = run.first({ kind: 'fault-begin' });
  return [...run.all({ node, receives: 'request', changes: 'queue', after }), { symptomOn: node }];
}

/** Returns the arrivals that occupy the most threads of this node. */
function peakLoad(run: Recording, node: string): (Event | Symptom)[] {
  const arrivals = run.all({ node, receives: 'request', changes: 'busy' });
  const peak = Math.max(...arrivals.map((event) => numberAfter(event, 'busy')));
  return [...arrivals.filter((event) => numberAfter(event, 'busy') === peak), { symptomOn: node }];
}

/** Returns the pairs of successive writes to the limiter's store in which the second has not read the first. */
function counterRaces(run: Recording): { lost: Event; overwrite: Event }[] {
  const { key, from } = run.witness.facts as { key: string; from: number };
  const writes = run.all({ receives: 'write', with: { key }, where: ({ at }) => at >= from && at <= run.witness.at });
  return writes
    .slice(1)
    .map((overwrite, i) => ({ lost: writes[i]!, overwrite }))
    .filter(({ lost, overwrite }) => overwrite.sender!.sender!.row < lost.row);
}

export const BUNDLED_CASES: Cases = {
  'cache-race'(run) {
    const { read } = staleRead(run);
    const { key, output } = read;
    const old = output === null ? { key, found: false } : { key, value: output };
    const fill = run.last({ receives: 'fill', with: old, before: run.responseTo(read) });
    const load = fill.sender!.sender!;
    return {
      'the database returns the old value': load.flow,
      'a write invalidates the key': run
        .all({ receives: 'drop', with: { key }, after: load, before: fill })
        .flatMap(bothEnds),
      'the delayed fill stores the old value': bothEnds(fill),
    };
  },
  'cascading-failure': (run) => ({
    'requests queue at the slow service': queueing(run, 'ratings'),
    'the threads of its caller wait for it': peakLoad(run, 'reviews'),
    'the shop runs out of threads': queueing(run, 'shop'),
  }),
  'dead-backend': (run) => ({
    'the balancer sends a request to the dead server': run.all({ node: 's1', drops: 'request' }).flatMap(bothEnds),
    'a client times out': run.operations.map((operation) => run.eventOf(operation, 'complete')),
  }),
  'double-charge'(run) {
    const { first, repeats } = firstAndRepeats(
      run.all({ receives: 'charge', with: { order: run.operations[0]!.key } }),
    );
    const drop = run.first({ drops: 'charge reply', where: ({ sender }) => first.includes(sender!) });
    return {
      'the order is charged': first,
      'the response is lost': [
        ...bothEnds(drop),
        run.first({ kind: 'timeout', where: ({ parent }) => parent === first[0]!.sender }),
      ],
      'the retry is charged again': repeats,
    };
  },
  'lost-invalidation'(run) {
    const { read, write } = staleRead(run);
    const hit = run.responseTo(read);
    const after = run.last({ node: hit.node, changes: `table.entries.${read.key}`, before: hit });
    return {
      'the key is written': [
        ...run.all({ changes: `values.${read.key}`, to: write.input }),
        ...acknowledgement(run, write),
      ],
      'the invalidation is lost': run
        .all({ node: hit.node, drops: 'invalidated', with: { key: read.key }, after, before: hit })
        .flatMap(bothEnds),
      'the near cache serves the old value': acknowledgement(run, read),
    };
  },
  'lost-update'(run) {
    const [one, other] = run.operations as [Operation, Operation];
    const statement = (operation: Operation, name: string): (Event | undefined)[] => {
      const after = run.eventOf(operation, 'invoke');
      const query = { after, receives: name, peer: after.node };
      return [run.first(query), run.first({ after, node: after.node, receives: `${name} reply` })];
    };
    return {
      'one transaction reads the counter': statement(one, 'read'),
      'the other reads the same value': statement(other, 'read'),
      'one stores its result': [...statement(one, 'write'), ...statement(one, 'commit')],
      'the other stores the same result': [...statement(other, 'write'), ...statement(other, 'commit')],
    };
  },
  'rate-limit-race'(run) {
    const races = counterRaces(run);
    return {
      'a gateway reads a count that is about to change': races.flatMap(({ overwrite }) => bothEnds(overwrite.sender!)),
      'another gateway writes its count': races.map(({ lost }) => lost),
      'the first overwrites it': races.map(({ overwrite }) => overwrite),
    };
  },
  'skewed-clock-update'(run) {
    const { read, write } = staleRead(run);
    const stores = (value: unknown): Event[] =>
      run.all({ receives: 'store', with: { value }, before: run.responseTo(read) });
    return {
      'a write gets a timestamp in the future': stores(read.output).flatMap(bothEnds),
      'a later write gets a lower one and is ignored': stores(write.input).flatMap(bothEnds),
      'the read returns the earlier write': acknowledgement(run, read),
    };
  },
  'split-brain'(run) {
    const lost = run.operations[0]!;
    const after = run.responseTo(lost);
    const removesEntries = (event: Event): boolean =>
      changesAt(event, 'log').some(({ before }) => before !== undefined);
    const stepDown = run.first({ node: after.node, changes: 'role', to: 'replica', after });
    return {
      'the old primary acknowledges the write': acknowledgement(run, lost),
      'a second primary promotes itself': run.all({
        changes: 'role',
        to: 'primary',
        after: run.first({ kind: 'fault-begin' }),
        before: stepDown,
      }),
      'the old primary steps down and truncates its log': [
        stepDown,
        run.first({ node: after.node, after, where: removesEntries }),
      ],
    };
  },
  'stale-read'(run) {
    const { read, write } = staleRead(run);
    return {
      'one replica acknowledges the write': [...run.responseTo(write).flow, ...acknowledgement(run, write)],
      'another alone serves the read': acknowledgement(run, read),
    };
  },
};
