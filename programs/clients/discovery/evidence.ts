/** The input from which the fields of an operation are learned. */
import type { LoggedStatement } from '../../os/base/logged-statement.ts';
import type { Observation } from '../observation/base/observation.ts';
import type { ApiRequest, RequestData } from '../openapi/api.ts';
import type { Keys } from '../openapi/keys.ts';
import type { Progress } from '../openapi/knowledge.ts';
import type { Pool } from '../openapi/pool.ts';
import type { Route, Slot } from '../openapi/routes.ts';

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
