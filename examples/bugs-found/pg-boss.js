import { PgBoss } from 'pg-boss';

const connectionString = process.env.DATABASE_URL ?? 'postgres://postgres@db/postgres';
// The vacuum monitor reads statistics that Orrery cannot make deterministic.
const maintenance = { superviseIntervalSeconds: 20, monitorIntervalSeconds: 20, monitorVacuum: false };
const boss = new PgBoss({ connectionString, ...maintenance }).on('error', (error) => console.log(error.message));
await boss.start();
await boss.createQueue('jobs', { expireInSeconds: 10, retryLimit: 10 });
if (process.env.SETUP) await boss.stop();
export const enqueue = (id) => boss.send('jobs', { id });
export const handle = (run) => boss.work('jobs', ([job]) => run(job.data.id));
