/** The operations of all services, in the order in which an exploration tries them. */
import { snakeCase } from '../../../sim/base/text.ts';
import type { Entity } from '../openapi/pool.ts';
import { routesOf, type Route } from '../openapi/routes.ts';
import { isExcluded } from '../openapi/exclude.ts';
import { isDenied, type Attempt } from './story.ts';
import type { Service } from './visitor.ts';

/** An `ending` may keep other writes from succeeding on its resource, so endings come last. */
export type Stage = 'read' | 'creation' | 'action' | 'ending';

export interface Operation {
  readonly service: Service;
  readonly route: Route;
  readonly stage: Stage;
  readonly attempts: Attempt[];
  success?: Attempt;
  /** The kinds of resource that it refers to, and of which none was known. */
  lacks: readonly string[];
  /** The progress of the exploration when it was last tried. */
  triedAt?: number;
  /** The resources and the earlier writes with which it has got furthest. */
  focus: readonly Entity[];
  needs: readonly Attempt[];
}

export const closestAttempt = ({ attempts }: Operation): Attempt | undefined =>
  attempts.findLast((one) => !isDenied(one) && !one.request.guessed) ??
  attempts.findLast((one) => !isDenied(one)) ??
  attempts.findLast(({ visitor }) => visitor.label === undefined) ??
  attempts.at(-1);

const ENDING =
  /(^|_)(cancel|close|archive|disable|deactivate|suspend|block|ban|lock|freeze|reject|decline|leave|revoke|retract|void|refund|reset|trash|un(follow|like|favou?rite|subscribe|publish|assign|link|pin|share|vote|enrol+))(_|$)/;

/** These writes may switch the whole application off, and no later request could succeed. */
const SWITCH = /\/(maintenance|shutdown|read-?only)([-_]?mode)?(\/(on|enable|start))?\/?$/i;

function stageOf({ operation: { method, path }, creates, deletes }: Route): Stage {
  if (method === 'GET' && !deletes) return 'read';
  const last = snakeCase(
    path
      .replace(/\{[^{}]*\}/g, '')
      .replace(/\/+$/, '')
      .replace(/.*\//, ''),
  );
  return deletes || ENDING.test(last) ? 'ending' : creates ? 'creation' : 'action';
}

/** Shallow resources are created first, and deep ones are deleted first. */
function rankOf({ stage, route: { slots, needs, deletes } }: Operation): number {
  return stage === 'ending' ? Number(deletes) * 100 - slots.length : slots.length + needs.length;
}

/**
 * Leaves out writes that match `SWITCH`, and records that reason for the summary. `auth` selects the operations that are
 * named like those of accounts.
 */
export function operationsOf(services: readonly Service[], auth = false): Operation[] {
  return services
    .flatMap((service) => {
      const { api, settings } = service.shared;
      return (api === undefined ? [] : routesOf(api))
        .filter(({ operation }) => operation.auth === auth && !operation.streams)
        .filter(({ operation }) => !isExcluded(operation, settings.exclude, api?.basePath ?? ''))
        .filter(({ operation: { method, path, route } }) => {
          const isSwitch = method !== 'GET' && SWITCH.test(path);
          if (isSwitch) service.shared.blocked.set(route, 'not sent: it could switch the application off');
          return !service.shared.blocked.has(route);
        })
        .map((route): Operation => ({
          service,
          route,
          stage: stageOf(route),
          attempts: [],
          lacks: [],
          focus: [],
          needs: [],
        }));
    })
    .sort((a, b) => rankOf(a) - rankOf(b));
}

/** Whether a resource of the first kind can stand for the second: a `parentCategory` is a `category`. */
export const isKind = (kind: string, wanted: string): boolean =>
  kind === wanted || (Math.min(kind.length, wanted.length) > 2 && (wanted.endsWith(kind) || kind.endsWith(wanted)));

/** Returns the operations that create what an operation lacks. */
export const producersFor = (operation: Operation, all: readonly Operation[]): Operation[] =>
  all.filter(
    (one) =>
      one !== operation && one.stage === 'creation' && operation.lacks.some((kind) => isKind(one.route.kind, kind)),
  );

/** Returns the reads that may show what a write lacks, such as the seats that come with a new event. */
export const listsFor = ({ stage, lacks }: Operation, all: readonly Operation[]): Operation[] =>
  stage === 'read' || lacks.length === 0 ? [] : all.filter((one) => one.stage === 'read' && one.route.slots.length > 0);
