/**
 * Reads the private fields of an instance through V8's inspector, which responds synchronously on the same thread. It runs no
 * getter, and costs about 0.1 ms.
 */

/** The inspector's form of a value. */
interface Remote {
  readonly type?: string;
  readonly objectId?: string;
  readonly value?: unknown;
  readonly unserializableValue?: string;
}

export type Entry = readonly [name: string, value: unknown];

const KEY = 'orrery.privateFields';
const GROUP = { objectGroup: KEY };
/** The inspector keeps the objects of this many reads alive. */
const KEPT_READS = 200;

export class PrivateFieldReader {
  private readonly session;
  /** Values pass to and from the inspector through it. */
  private readonly slot = { values: [] as unknown[] };
  private readonly objectId: string | undefined;
  /** A recorded run reads the same instances after every step. */
  private ids = new WeakMap<object, string | undefined>();
  private reads = 0;

  constructor({ getBuiltinModule }: NodeJS.Process) {
    this.session = new (getBuiltinModule('node:inspector').Session)();
    this.session.connect();
    // The inspector evaluates in the main context, which is not that of a test in Jest.
    const holder = getBuiltinModule('node:vm').runInThisContext('Symbol') as object;
    Reflect.set(holder, KEY, this.slot);
    this.objectId = this.post<{ result: Remote }>('Runtime.evaluate', {
      expression: `Symbol['${KEY}']`,
    }).result.objectId;
    Reflect.deleteProperty(holder, KEY);
  }

  private post<T>(method: string, params: object): T {
    let response: unknown;
    this.session.post(method, params, (_, result) => (response = result));
    return response as T;
  }

  private call(functionDeclaration: string, values: readonly Remote[] = []): Remote {
    const params = { objectId: this.objectId, functionDeclaration, arguments: values, ...GROUP };
    return this.post<{ result: Remote }>('Runtime.callFunctionOn', params).result;
  }

  private idOf(owner: object): string | undefined {
    if (++this.reads % KEPT_READS === 0) {
      this.post('Runtime.releaseObjectGroup', GROUP);
      this.ids = new WeakMap();
    }
    return this.ids.getOrInsertComputed(owner, () => {
      this.slot.values = [owner];
      return this.call('function () { return this.values[0]; }').objectId;
    });
  }

  entriesOf(owner: object): readonly Entry[] {
    const { privateProperties = [] } = this.post<{ privateProperties?: { name: string; value?: Remote }[] }>(
      'Runtime.getProperties',
      { objectId: this.idOf(owner), ownProperties: true, nonIndexedPropertiesOnly: true },
    );
    const fields = privateProperties.flatMap(({ name, value }) => (value === undefined ? [] : { name, value }));
    const remotes = fields.map(({ value }) => value);
    this.call('function (...values) { this.values = values; }', remotes);
    const values = this.slot.values.splice(0);
    return fields.map(({ name }, i) => [name, values[i]]);
  }
}
