/** Records the queries of the PostgreSQL client `pg` as operations. The scenario says what each query means. */
import { checkOptions, ConfigError, type Invocation, type OptionFields } from '../../../sim/index.ts';
import {
  followed,
  neverArrived,
  plain,
  silence,
  type Ending,
  type Listener,
  type Recording,
} from '../../os/base/recorder.ts';

export interface SqlQuery {
  readonly text: string;
  readonly values: readonly unknown[];
}

export interface SqlAnswer {
  readonly rows: readonly Readonly<Record<string, unknown>>[];
  /** The number of rows that the query read or changed. */
  readonly rowCount: number | null;
}

export interface SqlQueriesOptions {
  /**
   * Maps a result to the operation's outcome and output, for example to fail an update that matched no row.
   * @defaultValue Ok, with the rows as output.
   */
  readonly ending?: (answer: SqlAnswer, query: SqlQuery) => readonly [ending: Ending, output?: unknown];
}

const OPTIONS: OptionFields<SqlQueriesOptions> = { ending: true };

interface Client {
  query(...args: readonly unknown[]): unknown;
}

/**
 * Records SQL queries of `pg` in the history. `operation` maps a query to an operation, or to undefined to leave it
 * out.
 */
export function sqlQueries(
  operation: (query: SqlQuery) => Invocation | undefined,
  options: SqlQueriesOptions = {},
): Recording {
  if (typeof operation !== 'function')
    throw new ConfigError('sqlQueries', operation, 'a function that maps a query to an operation');
  checkOptions(options, OPTIONS, 'sqlQueries');
  const { ending = ({ rows }) => ['ok', rows] } = options;
  return {
    module(file, exports, recorder) {
      if (!/[\\/]node_modules[\\/]pg[\\/]lib[\\/]client\.js$/.test(file)) return;
      const { prototype } = exports as { readonly prototype: Client };
      const { query: send } = prototype;
      prototype.query = function (...args) {
        const query = queryFrom(args);
        const invocation = query === undefined ? undefined : operation(query);
        if (query === undefined || invocation === undefined) return send.apply(this, [...args]);
        const begun = recorder.begin(invocation);
        const place = args.findIndex((one) => typeof one === 'function');
        // A caller that passes a callback, as a pool does, ignores the return value.
        if (begun === undefined) return place < 0 ? silence() : undefined;
        const listener: Listener = {
          answered(answer) {
            const [how, output] = ending((Array.isArray(answer) ? answer.at(-1) : answer) as SqlAnswer, query);
            begun.end(how, plain(output));
          },
          failed: (error) => begun.end(endingOf(error), (error as Error).message),
        };
        if (place < 0) return followed(listener, send.apply(this, [...args]));
        return send.apply(this, args.with(place, heardBy(listener, args[place] as Callback)));
      };
    },
  };
}

type Callback = (error: unknown, answer?: unknown) => void;

const heardBy =
  (listener: Listener, callback: Callback): Callback =>
  (error, answer) => {
    if (error) listener.failed(error);
    else listener.answered(answer);
    callback(error, answer);
  };

/** Returns undefined for a custom query object, such as a cursor, which reports through events. */
function queryFrom([first, second]: readonly unknown[]): SqlQuery | undefined {
  const given = (typeof first === 'string' ? { text: first } : first) as Partial<SqlQuery & { submit: unknown }> | null;
  if (given === undefined || given === null || typeof given.submit === 'function') return undefined;
  const values = Array.isArray(second) ? second : given.values;
  return { text: given.text ?? '', values: values ?? [] };
}

/**
 * Error codes after which the effect of a query is unknown: a connection lost behind a proxy, or an unconfirmed commit.
 */
const UNKNOWN = /^(08|40003$)/;

/** An error that the server sent has a severity. */
function endingOf(error: unknown): Ending {
  const { severity, code = '' } = error as { readonly severity?: string; readonly code?: string };
  return neverArrived(error) || (severity !== undefined && !UNKNOWN.test(code)) ? 'fail' : 'info';
}
