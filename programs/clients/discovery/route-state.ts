/** The state that the rules of `route-learner.ts` share for one operation. */
import type { ApiOperation } from '../openapi/api.ts';
import { normalise } from '../openapi/names.ts';
import { namesIn } from '../openapi/schema.ts';
import { withInputs, type Inputs } from './discovered-api.ts';
import type { Evidence } from './evidence.ts';
import { RouteInputs } from './route-inputs.ts';
import { Trials, type Guess } from './trials.ts';
import type { Flow } from './value-flow.ts';

export interface Failure extends Evidence {
  readonly flows: readonly Flow[];
  /** Whether its error message has given a field new constraints, which the next request will respect. */
  readonly isExplained: boolean;
}

/** `repeat` builds and sends the request again, `stop` returns it to its sender, and undefined applies the next rule. */
export type Decision = 'repeat' | 'stop' | undefined;

export class RouteState {
  /** The fields that `operation` has now. They differ from `fields.inputs` until `apply` is called. */
  inputs: Inputs = {};
  readonly operation: ApiOperation;
  readonly fields: RouteInputs;
  readonly trials = new Trials();
  /** The number of spellings in which a sign-up has sent the columns of its table. */
  spellings = 0;
  /** The guesses that the next request is the first to have, and the failure without them. */
  added: { readonly guesses: readonly Guess[]; readonly baseline: Failure } | undefined;
  /** The value that the next request tries, and the failure without it. */
  offer: { readonly path: readonly string[]; readonly baseline: Failure; readonly undo: () => void } | undefined;
  /** The values that were tried, each with the path of its field. */
  readonly offered = new Set<string>();

  /** It changes `operation`, which the routes of all users share. */
  constructor(operation: ApiOperation) {
    this.operation = operation;
    this.fields = new RouteInputs({ ...operation });
  }

  /** Gives the operation its present fields, and returns whether they have changed. */
  apply({ progress: { repairs } }: Evidence): boolean {
    const { inputs, declared } = this.fields;
    if (JSON.stringify(inputs) === JSON.stringify(this.inputs)) return false;
    this.inputs = inputs;
    Object.assign(this.operation, withInputs(declared, inputs));
    // An error message may have named the same field, with another spelling or place.
    const names = namesIn(Object.values(inputs)).map(normalise);
    for (const [key, repair] of repairs)
      if (repair.added && names.includes(normalise(key)))
        repairs.set(key, { ...repair, added: false, parent: undefined });
    return true;
  }
}
