import { makeWorkerUtils, run as start } from 'graphile-worker';

const connectionString = process.env.DATABASE_URL ?? 'postgres://postgres@db/postgres';
const utils = await makeWorkerUtils({ connectionString });
export const enqueue = (id) => utils.addJob('job', { id });
export const handle = (run) =>
  start({ connectionString, taskList: { job: ({ id }) => run(id) } })
    .then((runner) => runner.promise)
    .catch(() => process.exit(1));
