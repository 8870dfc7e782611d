import { aws, finalState } from '../../../entries/programs.ts';

// One service value serves all runs.
const cloud = aws({ buckets: ['files'], queues: ['jobs'] });

const contents = (handle) =>
  `${handle.objects('files').map(({ key }) => key)} ${handle.messages('jobs').map(({ body }) => body)}`;

const scenario = (predicate, args) => () => ({
  programs: { cloud, app: { main: 'client.cjs', args } },
  checks: (machines) => [finalState('contents', () => predicate(machines.cloud))],
});

export const shown = scenario(contents, []);
export const empty = scenario((handle) => [...handle.objects('files'), ...handle.messages('jobs')], []);
export const mistyped = scenario((handle) => handle.objects('filse'), []);
export const unsupported = scenario(() => true, ['?legal-hold']);
export const polling = () => ({ programs: { cloud, app: { main: 'poll.cjs' } } });

const rare = (rareBehaviour) => () => ({
  programs: {
    cloud: aws({ buckets: ['files'], duplicates: 0, rareBehaviour }),
    app: { main: 'rare.mjs', args: ['http://cloud'] },
  },
  checks: () => [finalState('always violated', () => false)],
});
export const alwaysRare = rare(1);
export const neverRare = rare(0);

const link = (env) => () => ({ programs: { cloud, app: { main: 'link.cjs', env } } });
export const knownSecret = link({ AWS_ACCESS_KEY_ID: 'id', AWS_SECRET_ACCESS_KEY: 'secret' });
export const unknownSecret = link({});
