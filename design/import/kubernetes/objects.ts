/** Collects the Kubernetes objects in YAML documents. */
import { at, fieldsOf, formatList, groupByEach, listAt, textAt, textOf, unique } from '../../../project/base/data.ts';
import type { SourceDocument } from '../../../project/base/sources.ts';
import type { Warn } from '../../../project/base/system.ts';

export interface KubernetesObject {
  readonly kind: string;
  readonly name: string;
  /** Empty if the manifest leaves the namespace to `kubectl` or Helm. */
  readonly namespace: string;
  readonly data: unknown;
  /** The file, line and name, for messages. */
  readonly where: string;
}

export const isManifest = ({ data }: SourceDocument): boolean =>
  Array.isArray(data) ? data.some((item) => textAt(item, 'kind') !== '') : textAt(data, 'kind') !== '';

/** An object without a namespace can be installed into any. */
export const isInNamespace = ({ namespace }: KubernetesObject, other: string): boolean =>
  namespace === other || namespace === '' || other === '';

export class Objects {
  readonly all: readonly KubernetesObject[];
  private readonly byName: ReadonlyMap<string, readonly KubernetesObject[]>;

  /** A later definition of an object replaces an earlier one, as with `kubectl apply`. */
  constructor(documents: readonly SourceDocument[], warn: Warn) {
    const found = documents.flatMap(({ file, line, data }) => objectsIn(data, `${file}:${line}`));
    const versions = [...groupByEach(found, (one) => [`${one.kind} ${one.namespace} ${one.name}`]).values()];
    const repeated = versions
      .filter((all) => unique(all.map(({ data }) => JSON.stringify(data))).length > 1)
      .map(([one]) => `${one?.kind} ${one?.name}`);
    if (repeated.length > 0)
      warn(`These objects are defined more than once, and the last definition is used: ${formatList(repeated)}.`);
    this.all = versions.flatMap((all) => all.slice(-1));
    this.byName = groupByEach(this.all, ({ kind, name }) => [`${kind} ${name}`]);
  }

  ofKind(...kinds: readonly string[]): readonly KubernetesObject[] {
    return this.all.filter(({ kind }) => kinds.includes(kind));
  }

  find(kind: string, name: string, namespace: string): KubernetesObject | undefined {
    const named = this.byName.get(`${kind} ${name}`) ?? [];
    return named.find((one) => one.namespace === namespace) ?? named.find((one) => isInNamespace(one, namespace));
  }
}

function objectsIn(data: unknown, place: string): readonly KubernetesObject[] {
  if (Array.isArray(data)) return data.flatMap((item) => objectsIn(item, place));
  const kind = textAt(data, 'kind');
  if (kind.endsWith('List')) return objectsIn(listAt(data, 'items'), place);
  const isTestHook = /test/.test(textOf(fieldsOf(at(data, 'metadata.annotations'))['helm.sh/hook']));
  // `kubectl get all` also lists the pods and replica sets that a deployment owns.
  const isOwned = /^(?:Pod|ReplicaSet|Job)$/.test(kind) && listAt(data, 'metadata.ownerReferences').length > 0;
  if (kind === '' || isOwned || isTestHook) return [];
  const name = textAt(data, 'metadata.name') || textAt(data, 'metadata.generateName') || kind.toLowerCase();
  return [{ kind, name, namespace: textAt(data, 'metadata.namespace'), data, where: `${place}: ${kind} ${name}` }];
}
