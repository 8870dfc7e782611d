/** The input from which the fields of an operation are learned. */
import { snakeCase } from '../../../sim/base/text.ts';
import type { LoggedStatement } from '../../os/base/logged-statement.ts';
import type { FieldRead, Observation } from '../observation/base/observation.ts';
import type { ApiRequest, RequestData } from '../openapi/api.ts';
import type { Keys } from '../openapi/keys.ts';
import type { Progress } from '../openapi/knowledge.ts';
import type { Pool } from '../openapi/pool.ts';
import type { Route, Slot } from '../openapi/routes.ts';
import { nameOf } from './schemas.ts';

/** A request, and everything that is known about its outcome. */
export interface Evidence {
  readonly request: ApiRequest;
  readonly route: Route;
  readonly sent: RequestData;
  /** The path parameters whose values are made up. */
  readonly unknown: readonly Slot[];
  /** Whether the service has a login, which a change of a seeded row could break. */
  readonly hasLogin: boolean;
  readonly isLogin: boolean;
  readonly isSuccess: boolean;
  /** 500 also stands for a request without a response. */
  readonly status: number;
  readonly response: string;
  readonly observation: Observation;
  readonly statements: readonly LoggedStatement[];
  readonly keys: Keys;
  readonly pool: Pool;
  readonly progress: Progress;
}

export const isDenied = ({ status }: Pick<Evidence, 'status'>): boolean => status === 401 || status === 403;

/** The other statuses are about rights, limits or the state of a resource. */
export const mayBeAboutTypes = ({ status }: Evidence): boolean => ![401, 402, 403, 404, 405, 409, 429].includes(status);

/** Returns the fields of the body that the handler has read one by one. */
export const ownReadsOf = ({ observation }: Evidence): FieldRead[] =>
  [...observation.reads.values()].filter(({ path, isCopy }) => path[0] === 'body' && !isCopy);

/** Measures how far a request got: the fields that its handler has read, and its statements that have succeeded. */
export const depthOf = (evidence: Evidence): number =>
  ownReadsOf(evidence).length + evidence.statements.filter(({ state }) => state !== 'failed').length;

/** Whether the response has the name of a field, other than as a usual key of an error. */
export function namesField({ response }: Evidence, path: readonly string[]): boolean {
  const words = snakeCase(response.replace(/"(?:message|status|code|name|data|type)":/g, ''));
  return `_${words}_`.includes(`_${snakeCase(nameOf(path))}_`);
}
