/** The required events of the classic designs. The header of each YAML file describes its flaw and fix. */
import type { Operation } from '../../sim/index.ts';
import type { Event } from './events.ts';
import { acknowledgement, raises, sourceOfResponse, staleRead } from './patterns.ts';
import { bothEnds, fieldOf, type Cases } from './recording.ts';

export const CLASSIC_CASES: Cases = {
  'chat-service'(run) {
    const [later, earlier] = run.operations as [Operation, Operation];
    const delivery = (job: Operation): Event[] => {
      const arrival = run.first({ node: 'phones', receives: 'ask', with: { value: job.input } });
      return [arrival.sender!, ...arrival.flow, run.eventOf(job, 'complete')];
    };
    return {
      'a worker takes the earlier message': bothEnds(run.eventOf(earlier, 'invoke')),
      'another takes the later one meanwhile': bothEnds(run.eventOf(later, 'invoke')),
      'the later message arrives first': delivery(later),
      'the earlier message arrives last': delivery(earlier),
    };
  },
  'distributed-rate-limiter'(run) {
    const admissions = run
      .all({
        sends: 'ask',
        with: { key: run.quote(/for (\S+)/) },
        changes: 'admitted',
        where: ({ at }) => at <= run.witness.at,
      })
      .slice(-Number(run.witness.facts?.['admitted']));
    const gateway = admissions.at(-1)?.node;
    return {
      'the last gateway admits the user': admissions.filter(({ node }) => node === gateway),
      'another admits the user in the same window': admissions.filter(({ node }) => node !== gateway),
    };
  },
  'dynamo-store'(run) {
    const { read, write } = staleRead(run);
    const source = sourceOfResponse(run, read);
    return {
      'the write is acknowledged': [...acknowledgement(run, write), run.responseTo(write).sender],
      'it does not reach one replica': run
        .all({ node: source.node, drops: 'store', with: { value: write.input } })
        .flatMap(bothEnds),
      'that replica alone serves the read': [...source.flow, ...run.withDeliveries(source, 'ask reply')],
    };
  },
  'notification-service'(run) {
    const lost = run.operations[0]!;
    const produce = run.first({ receives: 'produce', with: { body: lost.input } });
    const stored = run.first({ receives: 'produce reply', where: ({ flow }) => flow.includes(produce.sender!) });
    const path = `groups.texter.committed.${fieldOf<string>(produce, 'partition')}`;
    const commit = run.first({ where: (event) => raises(event, path, fieldOf(stored, 'offset') + 1) });
    return {
      'the notification is accepted': [produce, stored, ...acknowledgement(run, lost)],
      'its offset is committed before it is processed': [
        commit.sender,
        ...commit.flow.flatMap((event) => run.withDeliveries(event, 'commit reply')),
      ],
    };
  },
  'url-shortener'(run) {
    const { read, write } = staleRead(run);
    const source = sourceOfResponse(run, read);
    const isCached = source.node === 'redis';
    const fill = isCached && run.last({ receives: 'fill', with: { key: read.key }, changes: 'table', before: source });
    const replica = fill ? fill.sender!.sender! : source;
    const stored = run.first({ node: 'links.1', receives: 'ask', with: { value: write.input } });
    return {
      'the primary stores the link': [...stored.flow, ...acknowledgement(run, write)],
      'a lagging replica serves the read': [...replica.flow, ...run.withDeliveries(replica, 'ask reply')],
      ...(fill && { 'the cache keeps that result': [fill, source] }),
    };
  },
};
