/**
 * The SQL that gives a PostgreSQL the simulation's clock and random numbers. A built-in function cannot be replaced,
 * because the executable finds it by its OID. It can be renamed, and a new function can take its name in pg_catalog.
 * Bodies after RETURN are bound when they are created, so later renames do not affect them.
 */
import type { Clock } from '../engine/engine.ts';

/** The file in the data folder from which the functions read the time. */
export const CLOCK_FILE = 'orrery_clock';

const DIGITS = 20;

export const clockText = ({ transaction, statement, now }: Clock): string =>
  [transaction, statement, now].map((time) => String(Math.floor(time)).padStart(DIGITS)).join('');

/** Returns the statement that seeds a session, for a seed in [0, 1). */
export const seedSql = (seed: number): string => `select pg_catalog.setseed(${seed})`;

/** Replaces a built-in function, if this version of PostgreSQL has it. */
export const replace = (name: string, types: string, definition: string, parameters = types): string => `
do $do$ begin if to_regprocedure('pg_catalog.${name}(${types})') is not null then
alter function pg_catalog.${name}(${types}) rename to orrery_host_${name};
create function pg_catalog.${name}(${parameters}) returns ${definition};
end if; end $do$;`;

/**
 * Declares a function with the signature of `like`, for CREATE OR REPLACE to define. Its OID is in the system's range,
 * which leaves the OIDs of the user's tables alone. Those are part of digests.
 */
export const reserveOid = (name: string, like: string): string => `
insert into pg_proc select (jsonb_populate_record(p, jsonb_build_object('proname', '${name}', 'oid',
(select max(oid)::int + 1 from pg_proc where oid < 16384)))).* from pg_proc p where oid = 'pg_catalog.${like}'::regprocedure;`;

const keyword = (name: string, type: string): string => `
create function pg_catalog."${name}"() returns ${type} stable return now()::${type};
create function pg_catalog."${name}"(int) returns ${type} stable return pg_catalog."${type}"(now()::${type}, least($1, 6));`;

const hostTime = (name: string, types = ''): string =>
  replace(
    name,
    types,
    `timestamptz return orrery_gap('${name}() returns the time of the host. Avoid it')::timestamptz`,
  );

// clock_timestamp() advances by a microsecond per call within a transaction, because applications order rows by it.
// A transaction that is younger than its statement follows a COMMIT in a procedure. It keeps the first time that it reads.
const TIME = `
create function pg_catalog.orrery_gap(reason text) returns text language plpgsql as $$
begin perform pg_catalog.orrery_call('gap ' || reason); raise feature_not_supported using message = reason; end $$;
create function pg_catalog.orrery_clock(field int) returns int8 stable security definer language plpgsql as $$
begin
if field = 0 and pg_catalog.orrery_host_now() > pg_catalog.orrery_host_statement_timestamp() then
return coalesce(nullif(current_setting('orrery.began', true), ''), set_config('orrery.began', orrery_clock(2)::text, true));
end if;
return pg_catalog.pg_read_file('${CLOCK_FILE}', field * ${DIGITS}, ${DIGITS})::int8; end $$;
create function pg_catalog.orrery_time(int8) returns timestamptz stable
return to_timestamp(0) + $1 * interval '1 microsecond';
${replace('now', '', 'timestamptz stable return orrery_time(orrery_clock(0))')}
${replace('transaction_timestamp', '', 'timestamptz stable return now()')}
${replace('statement_timestamp', '', 'timestamptz stable return orrery_time(orrery_clock(1))')}
${replace(
  'clock_timestamp',
  '',
  `timestamptz return orrery_time(set_config('orrery.clock',
greatest(orrery_clock(2), nullif(current_setting('orrery.clock', true), '')::int8 + 1)::text, true)::int8)`,
)}
${replace('timeofday', '', "text return to_char(clock_timestamp(), 'Dy Mon DD HH24:MI:SS.US YYYY TZ')")}
${replace('age', 'timestamptz', 'interval stable strict return age(now()::date::timestamptz, $1)')}
${replace('age', 'timestamp', 'interval stable strict return age(now()::date::timestamp, $1)')}
create function pg_catalog."current_date"() returns date stable return now()::date;
${keyword('current_timestamp', 'timestamptz')}
${keyword('localtimestamp', 'timestamp')}
${keyword('current_time', 'timetz')}
${keyword('localtime', 'time')}
${hostTime('pg_postmaster_start_time')}
${hostTime('pg_conf_load_time')}
${hostTime('pg_xact_commit_timestamp', 'xid')}`;

const SQL_LANGUAGE = "(select oid from pg_language where lanname = 'sql')";

/**
 * CREATE FUNCTION rejects an SQL function that takes a cstring, so the catalog is edited. The function is volatile because
 * the parser can call it without a snapshot.
 */
const inputOf = (type: string): string => `
create function pg_catalog.orrery_${type}_in(cstring, oid, int) returns ${type} strict language internal as '${type}_in';
update pg_proc set prolang = ${SQL_LANGUAGE}, prosrc = 'select pg_catalog.${type}_in(pg_catalog.textout(
pg_catalog.orrery_time_input(pg_catalog.textin($1)))${type === 'date' ? '' : ', $2, $3'})' where proname = 'orrery_${type}_in';
update pg_type set typinput = 'orrery_${type}_in'::regproc where oid = '${type}'::regtype;`;

/** Makes 'now', 'today', 'tomorrow' and 'yesterday' virtual wherever they become times: literals, parameters and COPY. */
const TIME_INPUT = `
create function pg_catalog.orrery_time_input(given text) returns text stable language plpgsql as $$
declare word text := lower(substring(given from '(?i)(?<![a-z/_])(now|today|tomorrow|yesterday)(?![a-z/_])'));
begin
if word is null then return given; end if;
return regexp_replace(given, word, case word when 'now' then to_char(now(), 'YYYY-MM-DD HH24:MI:SS.USTZH:TZM ')
else to_char(now()::date + case word when 'today' then 0 when 'tomorrow' then 1 else -1 end, 'YYYY-MM-DD ') end, 'i');
end $$;
${['timestamptz', 'timestamp', 'date', 'time', 'timetz'].map(inputOf).join('')}`;

const uuidV7 = (time: string): string => `uuid return (select orrery_uuid('7', lpad(to_hex(t / 1000), 12, '0') || '7' ||
lpad(to_hex(t % 1000 * 4096 / 1000), 3, '0')) from (select (extract(epoch from ${time}) * 1000000)::int8) as clock(t))`;

// The session and the time are part of each hash, so that an application's own setseed() cannot repeat a UUID.
const RANDOM = `
create function pg_catalog.orrery_random_hex() returns text
return md5(encode(float8send(random()) || int8send(orrery_clock(2)), 'hex') || coalesce(current_setting('orrery.pid', true), ''));
create function pg_catalog.orrery_uuid(version text, prefix text) returns uuid language plpgsql as $$
declare hex text := orrery_random_hex();
begin return overlay(overlay(overlay(hex placing prefix from 1) placing version from 13)
placing substr('89ab', ascii(substr(hex, 13)) % 4 + 1, 1) from 17)::uuid; end $$;
${replace('gen_random_uuid', '', "uuid return orrery_uuid('4', '')")}
${replace('uuidv4', '', 'uuid return gen_random_uuid()')}
${replace('uuidv7', '', uuidV7('clock_timestamp()'))}
${replace('uuidv7', 'interval', uuidV7('clock_timestamp() + shift'), 'shift interval')}
${replace(
  'array_sample',
  'anyarray, int',
  `anyarray strict language plpgsql as $$ declare result alias for $0; i int; begin
perform orrery_host_array_sample($1, $2);
result := $1[0:-1];
for i in select n from generate_subscripts($1, 1) n order by random() limit $2 loop result := result || $1[i:i]; end loop;
return result; end $$`,
)}
${replace('array_shuffle', 'anyarray', "anyarray strict language sql as 'select array_sample($1, coalesce(array_length($1, 1), 0))'")}`;

const EXTENSION_HELPERS = `
create function pg_catalog.orrery_random_bytes(size int) returns bytea language plpgsql as $$
begin
if size not between 1 and 1024 then raise external_routine_invocation_exception using message = 'Length not in range'; end if;
return substr(decode(string_agg(orrery_random_hex(), ''), 'hex'), 1, size) from generate_series(0, size / 16);
end $$;
create function pg_catalog.orrery_uuid_v1() returns uuid return (
select orrery_uuid('1', substr(t, 9, 8) || substr(t, 5, 4) || substr(t, 1, 4)) from (select
lpad(to_hex((extract(epoch from clock_timestamp()) * 10000000)::int8 + 122192928000000000), 16, '0')) as clock(t));
create function pg_catalog.orrery_salt(kind text, rounds int) returns text language plpgsql as $$
declare
digits text := './0123456789ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz';
salt text := translate(encode(orrery_random_bytes(18), 'base64'), '+', '.');
n int := coalesce(nullif(rounds, 0), case lower(kind) when 'bf' then 6 when 'xdes' then 725 else 5000 end);
begin
case lower(kind)
when 'des' then return left(salt, 2);
when 'md5' then return '$1$' || left(salt, 8);
when 'bf' then if n between 4 and 31 then return '$2a$' || lpad(n::text, 2, '0') || '$' || left(salt, 21) || 'e'; end if;
when 'xdes' then if n between 1 and 16777215 and n % 2 = 1 then
return '_' || string_agg(substr(digits, (n >> 6 * i & 63) + 1, 1), '') || left(salt, 4) from generate_series(0, 3) i; end if;
when 'sha256crypt', 'sha512crypt' then if n between 1000 and 999999999 then
return case when kind ~ '256' then '$5' else '$6' end || '$rounds=' || n || '$' || left(salt, 16); end if;
else raise invalid_parameter_value using message = 'gen_salt: Unknown salt algorithm';
end case;
raise invalid_parameter_value using message = 'gen_salt: Incorrect number of rounds';
end $$;`;

const PGP_GAP =
  "return orrery_gap('PGP encryption in pgcrypto uses the random numbers of the host. Use encrypt_iv(), or encrypt in the application')";

/** The PL/pgSQL that replaces the C functions of pgcrypto, uuid-ossp and moddatetime, by their symbols. */
const EXTENSION_BODIES: Readonly<Record<string, string>> = {
  pg_random_bytes: 'return orrery_random_bytes($1)',
  'pg_random_uuid|uuid_generate_v4': "return orrery_uuid('4', '')",
  'uuid_generate_v1(mc)?': 'return orrery_uuid_v1()',
  pg_gen_salt: 'return orrery_salt($1, 0)',
  pg_gen_salt_rounds: 'return orrery_salt($1, $2)',
  'pgp_(sym|pub)_encrypt_(text|bytea)': PGP_GAP,
  moddatetime: 'return jsonb_populate_record(new, jsonb_build_object(tg_argv[0], now()))',
};

const EXTENSIONS = `
create function pg_catalog.orrery_extensions() returns event_trigger security definer set search_path = pg_catalog
language plpgsql as $$ begin
update pg_proc set prolang = (select oid from pg_language where lanname = 'plpgsql'), probin = null,
prosrc = 'begin ' || body || '; end' from (values ${Object.entries(EXTENSION_BODIES)
  .map(([symbols, body]) => `('^(${symbols})$', $body$${body}$body$)`)
  .join()}) as bodies(symbols, body) where probin is not null and prosrc ~ symbols;
end $$;
create event trigger orrery_extensions on ddl_command_end when tag in ('CREATE EXTENSION', 'ALTER EXTENSION')
execute function pg_catalog.orrery_extensions();
alter event trigger orrery_extensions enable always;`;

/** A superuser runs this once, on PostgreSQL 14 or later. A gap is reported as `orrery_call('gap <reason>')`. */
export const VIRTUAL_SQL: string = TIME + RANDOM + EXTENSION_HELPERS + EXTENSIONS + TIME_INPUT;
