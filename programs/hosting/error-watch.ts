/**
 * Finds out whether a service answers only with errors. Client libraries set up their sessions successfully even if
 * every request of the application fails, so such requests do not count. Nothing is decoded after the first success.
 */
import { diagnostic } from '../../sim/base/diagnostics/diagnostic.ts';
import { truncate } from '../../sim/base/text.ts';
import type { SetUpProblems } from '../../sim/index.ts';
import type { ServicePlace } from './service.ts';

/** Patterns for `<request> → <response>`, as reports show them. */
interface Rules {
  /** The successes that say nothing about the application's own requests. */
  readonly setUp?: RegExp;
  readonly healthCheck?: RegExp;
  /** The errors that working clients expect. */
  readonly routine?: RegExp;
  /** The errors that the service's metrics do not count as such. */
  readonly rejection?: RegExp;
}

const AWS: Rules = {
  rejection: / → 40[034] (?!NoSuchKey)[A-Z][a-z]\w{4}/,
  routine: / → 400 Queue(AlreadyExists|NameExists)/,
};

const RULES: Readonly<Record<string, Rules>> = {
  postgres: {
    setUp:
      /^((begin|start|commit|end|rollback|savepoint|release|set|reset|show|discard|deallocate|sync)\b|(-- ping|;)? →)|\b(pg_type|information_schema)\b/i,
    healthCheck: /^select (\d[\d +]*|now\(\)|version\(\)|current_\w+(\(\))?)( as \S+)?;? →/i,
    routine: / → (the connection was closed|the server has crashed|ERROR 42(P0[467]|710):)/,
  },
  redis: {
    setUp: /^(HELLO|AUTH|SELECT|CLIENT|INFO|COMMAND|SCRIPT|SENTINEL|ROLE|MULTI|DISCARD|(UN)?WATCH|QUIT) | → QUEUED$/,
    healthCheck: /^PING /,
    routine: /^CLIENT | → (BUSYGROUP|NOPROTO) /,
  },
  kafka: {
    setUp: /^(ApiVersions|Sasl\w+|Metadata|DescribeCluster|FindCoordinator|InitProducerId) /,
    routine:
      /^ApiVersions |^FindCoordinator .*COORDINATOR_NOT_AVAILABLE|\b(TOPIC_ALREADY_EXISTS|LEADER_NOT_AVAILABLE|COORDINATOR_LOAD_IN_PROGRESS)\b/,
  },
  s3: AWS,
  sqs: AWS,
  aws: AWS,
};

/** A successful health check outweighs this many later errors. */
const ERRORS_PER_HEALTH_CHECK = 2;

const MAX_REQUEST = 80;
const MAX_RESPONSE = 200;

const clipped = (text: string, width: number): string => truncate(text, width, width);

/** Watches the responses of all machines of one service in one run. */
export class ErrorWatch {
  hasSucceeded = false;
  private readonly place: ServicePlace;
  private readonly rules: Rules;
  private healthChecks = 0;
  /** The errors since the last successful health check. */
  private errors: { readonly since: number; readonly first: string; count: number } | undefined;
  private firstError: string | undefined;

  constructor(product: string, place: ServicePlace) {
    this.place = place;
    this.rules = RULES[product] ?? {};
  }

  answered(request: string, response: string, isError: boolean): void {
    const { setUp, healthCheck, routine, rejection } = this.rules;
    const text = `${request} → ${response}`;
    if (isError || rejection?.test(text)) {
      if (routine?.test(text)) return;
      const first = `${clipped(request, MAX_REQUEST)} → ${clipped(response, MAX_RESPONSE)}`;
      this.firstError ??= first;
      (this.errors ??= { since: this.place.now(), first, count: 0 }).count++;
    } else if (healthCheck?.test(text)) {
      this.healthChecks++;
      this.errors = undefined;
    } else if (!setUp?.test(text)) this.hasSucceeded = true;
  }

  get problems(): SetUpProblems {
    const { errors, firstError } = this;
    const { name } = this.place;
    if (this.hasSucceeded || firstError === undefined) return {};
    if (errors === undefined || errors.count <= ERRORS_PER_HEALTH_CHECK * this.healthChecks)
      return {
        warnings: [
          diagnostic(
            'only-errors',
            name,
            `apart from health checks, ${name} answered only with errors. The first: ${firstError}`,
          ),
        ],
      };
    const message = `${name} answered only with errors (${errors.count}). The first: ${errors.first}`;
    return { onlyErrors: { component: name, since: errors.since, message } };
  }
}
