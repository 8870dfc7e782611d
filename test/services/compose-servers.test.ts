/** The containers of databases and brokers become options of the simulated services, or get notes. */
import { join } from 'node:path';
import { describe, expect, test } from '@jest/globals';
import { readPlan } from '../../cli/compose/read-plan.ts';
import { kafka, postgres, redis } from '../../entries/programs.ts';
import { API, projects } from '../cli/compose/project.ts';

const project = projects();

function planIn(folder) {
  const plan = readPlan([join(folder, 'compose.yaml')], folder);
  for (const { factory, options } of plan.entries)
    ({ kafka, postgres, redis })[factory]?.(JSON.parse(JSON.stringify(options)));
  return {
    ...plan,
    ...Object.fromEntries(plan.entries.map((one) => [one.name, one.options])),
    text: plan.notes.join('\n'),
  };
}

const planOf = (services, files = {}) => planIn(project({ 'compose.yaml': API + services, ...files }));
const corpus = (name) => planIn(join('test/compose/corpus', `services-${name}`));
const WITH_INIT = "  db: { image: postgres, volumes: ['./init:/docker-entrypoint-initdb.d'] }\n";

describe('databases', () => {
  test('each get the migrations of their own service', () => {
    expect(corpus('database-each').db).toMatchObject({
      database: 'orders',
      migrations: [
        { database: 'billing' },
        { sql: expect.stringMatching(/create role "clerk".*'pw2'/) },
        'orders/1_items.up.sql',
        { database: 'billing', path: 'billing/1_items.sql' },
      ],
    });
  });

  test('come from the commands of an init script, in order', () => {
    const script = `psql -U "$POSTGRES_USER" -c "create user app; CREATE DATABASE Shop WITH OWNER = app ENCODING 'UTF8'"
      createdb shop_test
      psql -v ON_ERROR_STOP=1 --dbname=shop_test -qc 'create schema a'`;
    const { db, text } = planOf(WITH_INIT, { 'init/1.sh': script, 'init/2.sql': '' });
    expect(db).toMatchObject({
      database: 'shop',
      migrations: [
        { sql: 'create user app;' },
        { sql: 'alter database "shop" owner to app' },
        { database: 'shop_test' },
        { database: 'shop_test', sql: 'create schema a' },
        { database: 'postgres', path: 'init/2.sql' },
      ],
    });
    expect(text).not.toContain('1.sh');
  });

  test('come from here-documents in a loop, without a guess', () => {
    const script = `#!/bin/bash
set -eu
add() {
  psql -v ON_ERROR_STOP=1 --username "$POSTGRES_USER" <<-END
	CREATE ROLE $1 LOGIN;
	CREATE DATABASE $1;
END
}
for name in $(echo $POSTGRES_MULTIPLE_DATABASES | tr ',' ' '); do add $name; done
psql -d b < /docker-entrypoint-initdb.d/b.txt`;
    const service = WITH_INIT.replace('image', "environment: { POSTGRES_MULTIPLE_DATABASES: 'a,b' }, image");
    const { db, text } = planOf(service, { 'init/1.sh': script, 'init/b.txt': 'create table t ()' });
    expect(db).toMatchObject({
      database: 'a',
      migrations: [
        { sql: 'CREATE ROLE a LOGIN;' },
        { sql: 'CREATE ROLE b LOGIN;' },
        { database: 'b' },
        { database: 'b', path: 'init/b.txt' },
      ],
    });
    expect(text).not.toMatch(/assumed|not applied|not run/);
  });

  test('come from a one-shot container that asks first, and from configs', () => {
    const { db } =
      planOf(`  db: { image: postgres, configs: [{ source: roles, target: /docker-entrypoint-initdb.d/a.sql }] }
  prepare:
    image: postgres
    environment: { PGHOST: db }
    command: [sh, -c, 'until psql -c "select 1"; do sleep 1; done; psql -lqt | grep -q shop || createdb shop']
configs: { roles: { content: create role app } }`);
    expect(db.migrations).toEqual([{ sql: 'create role app' }, { database: 'shop' }]);
  });

  test('that an SQL file creates are not created before it', () => {
    const tool =
      "  tool: { image: amacneil/dbmate, volumes: ['./sql:/db'], environment: { DATABASE_URL: 'postgres://db/shop' } }";
    const { db } = planOf(WITH_INIT + tool, { 'init/1.sql': 'create database shop;', 'sql/1.sql': '' });
    expect([db.database, db.migrations]).toEqual([undefined, ['init/1.sql', { database: 'shop', path: 'sql/1.sql' }]]);
  });

  test('are created by migrations that share a folder', () => {
    const tool = (name) =>
      `  ${name}: { image: flyway/flyway, volumes: ['./sql:/flyway/sql'], command: '-url=jdbc:postgresql://db:5432/${name} migrate' }\n`;
    const { db } = planOf(`  db: { image: postgres }\n${tool('a')}${tool('b')}`, { 'sql/V1__a.sql': '' });
    expect([db.database, db.migrations]).toEqual(['a', ['sql/V1__a.sql', { database: 'b', path: 'sql/V1__a.sql' }]]);
  });

  test('are not created for a list that the official image ignores, or for a mere URL', () => {
    const environment = "{ POSTGRES_MULTIPLE_DATABASES: 'a,b', URL: 'postgres://db/c' }";
    const { db, text } = planOf(`  db: { image: 'postgres:16', environment: ${environment} }`);
    expect(db.migrations).toBeUndefined();
    expect(text).toContain('POSTGRES_MULTIPLE_DATABASES');
  });
});

test('a check reads the database that it names, or the only one that the programs use', () => {
  const checksOf = (databases, check) => {
    const environment = JSON.stringify(Object.fromEntries(databases.map((name) => [name, `postgres://db/${name}`])));
    const settings = `x-orrery: { services: { api: { environment: ${environment} } }, checks: { one: ${check} } }`;
    return planOf(`  db: { image: postgres }\n${settings}`).checks;
  };
  expect(checksOf(['a'], 'select')).toMatchObject([{ database: 'a' }]);
  expect(checksOf(['a', 'postgres'], 'select')[0].database).toBeUndefined();
  expect(checksOf(['a', 'b'], '{ database: b, sql: select }')).toMatchObject([{ service: 'db', database: 'b' }]);
  expect(() => checksOf(['a', 'b'], 'select')).toThrow('a, b');
});

describe('a PostgreSQL container', () => {
  const BITNAMI = '{ POSTGRESQL_REPLICATION_MODE: slave, POSTGRESQL_MASTER_HOST: db }';

  test.each([
    [`image: bitnami/postgresql, environment: ${BITNAMI}`, false],
    ['image: postgres, command: [sh, -c, "pg_basebackup --host=db -R -D /d; exec postgres"]', false],
    [`image: postgres, command: [postgres, -c, "primary_conninfo=host=db user=copy"]`, false],
    ["image: postgres, environment: { PGHOST: db }, volumes: ['./copy.sh:/docker-entrypoint-initdb.d/copy.sh']", false],
    ['image: bitnami/postgresql-repmgr, environment: { REPMGR_PRIMARY_HOST: db }', undefined],
  ])('is a standby with %s', (attributes, failover) => {
    const plan = planOf(`  copy: { ${attributes} }\n  db: { image: postgres }`, {
      'copy.sh': 'pg_basebackup -R -D /d',
    });
    expect([plan.db.standby, plan.copy]).toEqual([{ name: 'copy', failover }, undefined]);
  });

  test.each([
    ['other', 'image: postgres', false],
    ['other', 'image: postgres, command: pg_basebackup -h db -D /backup', false],
    ['db-replica', 'image: postgres', true],
    ['other', `image: bitnami/postgresql, environment: ${BITNAMI.replace('db', 'elsewhere')}`, true],
  ])('%s is no standby with %s', (name, attributes, hasNote) => {
    const { db, text } = planOf(`  db: { image: postgres }\n  ${name}: { ${attributes} }`);
    expect([db.standby, text.includes('looks like a replica')]).toEqual([undefined, hasNote]);
  });

  test('that is a second replica is a name for the first', () => {
    const replica = `{ image: bitnami/postgresql, environment: ${BITNAMI} }`;
    expect(planOf(`  db: { image: postgres }\n  r1: ${replica}\n  r2: ${replica}`).names).toEqual({ r2: 'r1' });
  });

  test('gets the settings of its variables, its file and its arguments', () => {
    const { db } = planOf(
      `  db:
    image: postgres
    command: postgres -c config_file=/etc/pg.conf -c lock_timeout=2s
    environment: { TZ: Asia/Tokyo }
    volumes: ['./pg.conf:/etc/pg.conf']`,
      { 'pg.conf': "lock_timeout = 1s\n# statement_timeout = 1\nmax_connections 7 # Few.\nsearch_path = 'a, b'" },
    );
    expect(db).toMatchObject({ maxConnections: 7 });
    expect(db.settings).toEqual({ timezone: 'Asia/Tokyo', lock_timeout: '2s', search_path: 'a, b' });
  });
});

test('Kafka gets the settings of its brokers and topics', () => {
  const { kafka1, text } = corpus('brokers');
  expect(kafka1).toMatchObject({
    brokers: 2,
    replicationFactor: 2,
    config: { 'min.insync.replicas': '2' },
    topics: { audit: { replicationFactor: 1, config: { 'min.insync.replicas': '1' } } },
  });
  expect(text).toContain('log.retention.ms');
  expect(text).not.toContain('insync');
});

test('Redis gets its save points, and a mail server its port', () => {
  const plan = planOf(`  kv: { image: redis, command: redis-server --save 60 1 --save 5 100 }
  mail: { image: axllent/mailpit, environment: { MP_SMTP_BIND_ADDR: '0.0.0.0:2626' } }`);
  expect([plan.kv.config, plan.mail.port]).toEqual([{ save: '60 1 5 100' }, [2626]]);
});

test.each([
  ['image: postgres, environment: { POSTGRES_INITDB_ARGS: --locale=de_DE }', 'POSTGRES_INITDB_ARGS'],
  ["image: postgres, volumes: ['./a.conf:/etc/pg_hba.conf']", 'a.conf'],
  ["image: postgres, volumes: ['./a.sql:/docker-entrypoint-initdb.d/a.sql']", 'wal_level'],
  ['image: bitnami/redis, environment: { REDIS_DISABLE_COMMANDS: FLUSHALL }', 'REDIS_DISABLE_COMMANDS'],
  ['image: redis, command: redis-server /etc/none.conf', 'none.conf'],
  ['image: bitnami/kafka, environment: { KAFKA_CFG_DEFAULT_REPLICATION_FACTOR: 3 }', 'default.replication.factor'],
  ['image: apache/kafka, environment: { KAFKA_MIN_INSYNC_REPLICAS: many }', 'min.insync.replicas'],
  ['image: minio/minio, environment: { MINIO_NOTIFY_WEBHOOK_ENABLE: "on" }', 'MINIO_NOTIFY_WEBHOOK_ENABLE'],
  ['image: minio/mc, entrypoint: mc version enable local/photos', 'mc version enable'],
  ['image: mailhog/mailhog, command: -invite-jim', 'invite-jim'],
])('{ %s } gets a note about %s', (attributes, name) => {
  const files = { 'a.conf': '', 'a.sql': 'ALTER SYSTEM SET wal_level = logical;' };
  expect(planOf(`  one: { ${attributes} }`, files).text).toContain(name);
});

test('the usual settings get no note', () => {
  const { notes } =
    planOf(`  db: { image: postgres, environment: { POSTGRES_PASSWORD: a, PGDATA: /d, POSTGRES_HOST: db, TZ: UTC } }
  kafka:
    image: confluentinc/cp-kafka
    environment:
      KAFKA_NODE_ID: 1
      KAFKA_LISTENER_SECURITY_PROTOCOL_MAP: CONTROLLER:PLAINTEXT,PLAINTEXT:PLAINTEXT
      KAFKA_CONTROLLER_QUORUM_VOTERS: 1@kafka:9093
      KAFKA_OFFSETS_TOPIC_REPLICATION_FACTOR: 1
      KAFKA_TRANSACTION_STATE_LOG_MIN_ISR: 1
      KAFKA_GROUP_INITIAL_REBALANCE_DELAY_MS: 0
      KAFKA_HEAP_OPTS: -Xmx1G`);
  expect(notes.filter((note) => /^(db|kafka):/.test(note))).toEqual([]);
});
