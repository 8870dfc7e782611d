/** Records the host names that a program looked up and no machine has. The code that needs such a host has not run, so each is a gap. */
import { diagnostic, type Diagnostic } from '../../../sim/base/diagnostics/diagnostic.ts';
import { exceptionFor, type Exceptions } from '../../../sim/base/diagnostics/exceptions.ts';
import type { Micros, SetUpProblems } from '../../../sim/index.ts';

const MAX_NAMES = 8;

const MAIL_HOST = /smtp|^mail(hog|pit|dev)?(\.|$)/i;
const OUTSIDE_HOST = /\.(?!(internal|local|svc)$)[a-z]+$/i;

const isOutsideApi = (name: string): boolean => OUTSIDE_HOST.test(name) && !MAIL_HOST.test(name);

function adviceFor(name: string): string {
  if (MAIL_HOST.test(name)) return `For mail, add smtp({ hosts: ['${name}'] }), or a Mailpit service in a Compose file`;
  if (!OUTSIDE_HOST.test(name)) return 'Add a machine, or point the name at one with the option names of machines()';
  return (
    `For an outside API, add httpStub({ hosts: ['${name}'], responses: { '*': {} } }), ` +
    `or in a Compose file x-orrery: { stubs: { ${name}: { '*': {} } } }`
  );
}

export class UnknownHosts {
  /** In time order. */
  readonly lookups: { readonly at: Micros }[] = [];
  private readonly names = new Set<string>();
  private hasSucceeded = false;
  private firstErrorAt: Micros | undefined;

  lookedUp(name: string, at: Micros): void {
    this.lookups.push({ at });
    this.names.add(name);
  }

  responded(isSuccess: boolean, now: Micros): void {
    if (isSuccess) this.hasSucceeded = true;
    else this.firstErrorAt ??= now;
  }

  problemsOf(machine: string, exceptions: Exceptions): SetUpProblems {
    const { firstErrorAt: since } = this;
    const names = [...this.names];
    // An exception for all the missing stubs of a machine covers its other hosts too.
    const coversAll = names.some(isOutsideApi) && exceptions.get(`missing-stub ${machine}`) === 'accepted';
    const gaps = names.map((name) => {
      const code = coversAll || isOutsideApi(name) ? 'missing-stub' : 'unknown-host';
      const message = `${machine} looked up the host name ${name}, which no machine has. ${adviceFor(name)}`;
      return diagnostic(code, machine, message, { cause: name });
    });
    const isDeclared = (gap: Diagnostic): boolean => exceptionFor(exceptions, gap) !== undefined;
    const warnings = [...gaps.filter((gap) => !isDeclared(gap)).slice(0, MAX_NAMES), ...gaps.filter(isDeclared)];
    if (names.length === 0 || this.hasSucceeded || since === undefined) return { warnings };
    const message = `${machine} answered only with error statuses, and looked up ${names.slice(0, MAX_NAMES).join(', ')}, which no machine has`;
    return { warnings, onlyErrors: { component: machine, since, message } };
  }
}
