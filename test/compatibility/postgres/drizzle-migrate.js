import { drizzle } from 'drizzle-orm/node-postgres';
import { migrate } from 'drizzle-orm/node-postgres/migrator';

const db = drizzle({ connection: { host: 'db', user: 'postgres' } });
await migrate(db, { migrationsFolder: `${import.meta.dirname}/drizzle` });
await db.$client.end();
