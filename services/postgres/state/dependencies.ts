/** Reads the code and the links through which a statement uses tables that it does not name. */
import type { QualifiedName, WriteEvent } from '../sql/table-uses.ts';
import { IS_OWN_RELATION, shownName } from './catalog.ts';
import { isOfApplication } from './undo-log.ts';

/** A foreign key of the table `oid`. The actions are `c` for CASCADE, `n` for SET NULL and `d` for SET DEFAULT. */
interface ForeignKey {
  readonly oid: string;
  readonly onDelete: string;
  readonly onUpdate: string;
  readonly columns: readonly string[];
  readonly referenced: readonly string[];
}

export interface Relation extends QualifiedName {
  readonly oid: string;
  /** Its name in reports. */
  readonly table: string;
  /** The query of a view. */
  readonly view: string | null;
  readonly isPartitioned: boolean;
  /** The OIDs of its partitions, or of the tables that inherit from it. */
  readonly children: readonly string[];
  readonly referrers: readonly ForeignKey[];
  /** The code of its triggers, rules, policies, defaults and check constraints. */
  readonly hooks: readonly {
    readonly event: WriteEvent | 'select';
    readonly body: string;
    readonly isInstead: boolean;
  }[];
}

export interface Routine extends QualifiedName {
  /** It is null unless the language is SQL or PL/pgSQL. */
  readonly body: string | null;
}

const columnNames = (relation: string, numbers: string): string =>
  `array(select attname from pg_attribute where attrelid = ${relation} and attnum = any(${numbers}) order by attnum)`;

/** Each event, with its codes in pg_trigger, pg_rewrite and pg_policy. */
const EVENTS = `(values ('select', 0, '', 'r*'), ('insert', 4, '3', 'a*'), ('delete', 8, '4', 'd*'), ('update', 16, '2', 'w*'),
('truncate', 32, '', '')) events(event, trigger_bit, rule_type, policy_commands)`;

/** Returns each `Relation` as JSON. */
export const RELATIONS: string = `
select json_build_object('oid', c.oid, 'name', relname, 'schema', nspname, 'table', ${shownName('c.oid')},
'view', case when relkind = 'v' then pg_get_viewdef(c.oid) end, 'isPartitioned', relkind = 'p',
'children', array(select inhrelid from pg_inherits where inhparent = c.oid order by 1),
'referrers', array(select json_build_object('oid', conrelid, 'onDelete', confdeltype, 'onUpdate', confupdtype,
  'columns', ${columnNames('conrelid', 'conkey')}, 'referenced', ${columnNames('confrelid', 'confkey')})
  from pg_constraint k where confrelid = c.oid order by k.oid),
'hooks', array(select json_build_object('event', event, 'body', body, 'isInstead', is_instead) from ${EVENTS}, lateral (
  select tgfoid::regprocedure::text, tgtype & 64 > 0 from pg_trigger
  where tgrelid = c.oid and not tgisinternal and tgenabled <> 'D' and tgtype & trigger_bit > 0
  union select substring(pg_get_ruledef(w.oid) from ' DO (.*)'), w.is_instead from pg_rewrite w
  where ev_class = c.oid and ev_type::text = rule_type
  union select concat_ws(';', pg_get_expr(polqual, polrelid), pg_get_expr(polwithcheck, polrelid)), false from pg_policy
  where polrelid = c.oid and relrowsecurity and strpos(policy_commands, polcmd::text) > 0
  union select pg_get_expr(adbin, adrelid), false from pg_attrdef where adrelid = c.oid and event = 'insert'
  union select pg_get_expr(conbin, conrelid), false from pg_constraint
  where conrelid = c.oid and contype = 'c' and event in ('insert', 'update')) hooks(body, is_instead) order by event, body))
from pg_class c join pg_namespace s on s.oid = relnamespace
where relkind in ('r', 'p', 'v', 'm', 'f') and ${IS_OWN_RELATION} order by nspname, relname`;

/** Returns each `Routine` of the application that can use tables, as JSON. Those of extensions do not count. */
export const ROUTINES: string = `
select json_build_object('name', proname, 'schema', nspname, 'body', case when lanname in ('sql', 'plpgsql')
then coalesce(regexp_replace(pg_get_function_sqlbody(p.oid), '^BEGIN ATOMIC', ''), prosrc) end)
from pg_proc p join pg_namespace s on s.oid = pronamespace join pg_language l on l.oid = prolang
where ${isOfApplication('p.oid', 'pronamespace')} and (provolatile <> 'i' or lanname in ('sql', 'plpgsql'))
and not exists (select from pg_depend where classid = 'pg_proc'::regclass and objid = p.oid and deptype = 'e') order by p.oid`;
