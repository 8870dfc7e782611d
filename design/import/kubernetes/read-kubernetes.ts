/** Describes Kubernetes manifests as workloads, which are connected by Services and routing objects. */
import { ConfigError } from '../../../sim/index.ts';
import {
  at,
  countOf,
  fieldsOf,
  formatList,
  groupByEach,
  listAt,
  textAt,
  textOf,
  unique,
} from '../../../project/base/data.ts';
import type { SourceDocument } from '../../../project/base/sources.ts';
import { MAX_WORKLOADS, workloadOf, type System, type Warn, type Workload } from '../../../project/base/system.ts';
import { isInNamespace, Objects, type KubernetesObject } from './objects.ts';
import { POD_KINDS, podLabels, podWorkload } from './pods.ts';

/** Custom resources of well-known operators: the API group and kind, the software, its size, and the suffixes of its Services. */
const OPERATED = [
  ['postgresql.cnpg.io Cluster', 'postgres', 'spec.instances', ['-rw', '-ro', '-r']],
  ['acid.zalan.do postgresql', 'postgres', 'spec.numberOfInstances', ['', '-repl']],
  ['kafka.strimzi.io Kafka', 'kafka', 'spec.kafka.replicas', ['-kafka-bootstrap', '-kafka-brokers']],
  ['rabbitmq.com RabbitmqCluster', 'rabbitmq', 'spec.replicas', ['']],
] as const;

const ROUTING_KINDS = ['Ingress', 'HTTPRoute', 'GRPCRoute', 'VirtualService', 'Route'];
const READ_KINDS = [...POD_KINDS, ...ROUTING_KINDS, 'Service', 'ConfigMap', 'Secret', 'HorizontalPodAutoscaler'];
/** Kinds that do not affect the flow of requests. */
const IRRELEVANT =
  /Role|Account|Volume|Namespace|Policy|Budget|Class|Monitor|Quota|LimitRange|Definition|Webhook|Certificate|Issuer|Gateway|Prometheus|Config$/;

/** A DNS name in a namespace, and the objects behind it. */
interface Endpoint {
  readonly name: string;
  readonly service: KubernetesObject;
  readonly members: readonly KubernetesObject[];
}

const operatorOf = ({ kind, data }: KubernetesObject): (typeof OPERATED)[number] | undefined =>
  OPERATED.find(([type]) => type === `${textAt(data, 'apiVersion').split('/')[0]} ${kind}`);

export function readKubernetes(documents: readonly SourceDocument[], warn: Warn): System {
  const objects = new Objects(documents, warn);
  const pods = objects.ofKind(...POD_KINDS);
  const where = documents[0]?.file ?? '';
  if (pods.length > MAX_WORKLOADS) throw new ConfigError(where, pods.length, 'at most 1,000 workloads');
  const endpoints = objects
    .ofKind('Service')
    .map((service) => ({ name: service.name, service, members: selected(service, pods) }));
  const workloads = new Map<KubernetesObject, Workload>();
  const inactive = new Map<string, string>();
  for (const object of pods) {
    const workload = podWorkload(object, objects, warn);
    const published = endpoints
      .filter(({ members }) => members.includes(object))
      .flatMap(({ service }) => publishedPorts(service));
    if (workload.runtime.instances === 0) inactive.set(object.name, 'scaled to zero');
    else workloads.set(object, { ...workload, published });
  }
  for (const object of objects.all) {
    const [, image, size = '', suffixes = []] = operatorOf(object) ?? [];
    if (image === undefined) continue;
    const instances = countOf(at(object.data, size), `${object.where}: ${size}`) || 1;
    workloads.set(object, workloadOf(object.name, { image, runtime: { instances } }));
    endpoints.push(...suffixes.map((suffix) => ({ name: object.name + suffix, service: object, members: [object] })));
  }
  if (workloads.size + inactive.size === 0)
    throw new ConfigError(
      where,
      unique(objects.all.map(({ kind }) => kind)),
      'at least one Deployment, StatefulSet or other workload',
    );
  const routers = objects.ofKind(...ROUTING_KINDS).filter((one) => backendsOf(one).length > 0);
  if (routers[0] !== undefined) workloads.set(routers[0], ingressOf(routers));
  reportUnread(objects, warn);
  return {
    format: 'Kubernetes',
    workloads: [...workloads.values()],
    inactive,
    resolve: resolver(endpoints, workloads),
  };
}

function reportUnread(objects: Objects, warn: Warn): void {
  const unread = objects.all.filter(
    (one) => !READ_KINDS.includes(one.kind) && !IRRELEVANT.test(one.kind) && operatorOf(one) === undefined,
  );
  const kinds = unique(unread.map(({ kind }) => kind)).filter(
    (kind) => kind !== 'Kustomization' && kind !== 'Component',
  );
  if (kinds.length > 0) warn(`Objects of these kinds are not read: ${formatList(kinds)}.`);
  for (const { name, namespace, data } of objects.ofKind('HorizontalPodAutoscaler')) {
    const target = textAt(data, 'spec.scaleTargetRef.name');
    if (POD_KINDS.every((kind) => objects.find(kind, target, namespace) === undefined))
      warn(`The autoscaler ${name} scales ${target}, which is not in the manifests.`);
  }
  if (objects.ofKind('Kustomization').length > 0)
    warn(
      'Kustomize patches and generators are not applied. To apply them, run: kubectl kustomize FOLDER | orrery import -',
    );
}

/** A Service without a selector is taken to stand for the workload with its name. */
function selected(service: KubernetesObject, pods: readonly KubernetesObject[]): readonly KubernetesObject[] {
  const selector = Object.entries(fieldsOf(at(service.data, 'spec.selector')));
  const matching = pods.filter((pod) => {
    if (!isInNamespace(pod, service.namespace) || pod.kind.endsWith('Job')) return false;
    const labels = podLabels(pod);
    return selector.length === 0
      ? pod.name === service.name
      : selector.every(([key, value]) => textOf(labels[key]) === textOf(value));
  });
  const exact = matching.filter(({ namespace }) => namespace === service.namespace);
  return exact.length > 0 ? exact : matching;
}

function publishedPorts({ data }: KubernetesObject): readonly number[] {
  if (!['LoadBalancer', 'NodePort'].includes(textAt(data, 'spec.type'))) return [];
  return [Number(textAt(listAt(data, 'spec.ports')[0], 'port')) || 80];
}

/** Returns the Services to which a routing object sends external requests, with one list for each rule. */
function backendsOf({ kind, data }: KubernetesObject): readonly (readonly string[])[] {
  const rules = listAt(data, 'spec.rules');
  if (kind === 'Ingress') {
    const paths = rules.flatMap((rule) => listAt(rule, 'http.paths')).map((path) => at(path, 'backend'));
    return [...paths, ...listAt(data, 'spec.defaultBackend'), ...listAt(data, 'spec.backend')].map((backend) => [
      textAt(backend, 'service.name') || textAt(backend, 'serviceName'),
    ]);
  }
  if (kind === 'Route') return [[textAt(data, 'spec.to.name')]];
  const isUsed = (backend: unknown): boolean => at(backend, 'weight') !== 0;
  if (kind === 'VirtualService') {
    if (listAt(data, 'spec.gateways').every((gateway) => gateway === 'mesh')) return [];
    return listAt(data, 'spec.http').map((rule) =>
      listAt(rule, 'route')
        .filter(isUsed)
        .map((one) => textAt(one, 'destination.host')),
    );
  }
  if (listAt(data, 'spec.parentRefs').some((parent) => at(parent, 'kind') === 'Service')) return [];
  return rules.map((rule) =>
    listAt(rule, 'backendRefs')
      .filter(isUsed)
      .map((one) => [textAt(one, 'name'), textAt(one, 'namespace')].filter(Boolean).join('.')),
  );
}

/** All routing objects together are one proxy, because one ingress controller usually serves them. */
function ingressOf(routers: readonly KubernetesObject[]): Workload {
  const routes = routers.flatMap((router) =>
    backendsOf(router).map((hosts) => ({
      hosts: hosts
        .filter(Boolean)
        .map((host) => (host.includes('.') || router.namespace === '' ? host : `${host}.${router.namespace}`)),
      source: `${router.kind} ${router.name}`,
    })),
  );
  return workloadOf('ingress', {
    routes,
    published: [80],
    runtime: { instances: 2 },
    guesses: ['two instances; the manifests do not give the size of the ingress controller'],
  });
}

/** Resolves `name`, `name.namespace` and `pod.name`, each with or without `.svc.cluster.local`. */
function resolver(
  endpoints: readonly Endpoint[],
  workloads: ReadonlyMap<KubernetesObject, Workload>,
): System['resolve'] {
  const byName = groupByEach(endpoints, ({ name }) => [name.toLowerCase()]);
  const namespaces = new Map([...workloads].map(([object, workload]) => [workload, object.namespace]));
  const find = (name = '', namespace = ''): Endpoint | undefined =>
    byName.get(name)?.find(({ service }) => service.namespace === namespace) ??
    byName.get(name)?.find(({ service }) => isInNamespace(service, namespace));
  return (host, from) => {
    const labels = host
      .toLowerCase()
      .replace(/\.svc(?:\..*)?$/, '')
      .split('.');
    const [first, second, third] = labels;
    const own = namespaces.get(from);
    const isPod = /-\d+$/.test(first ?? '');
    if (labels.length > (isPod ? 3 : 2) || /\.(?:com|org|net|io)$/.test(host)) return [];
    const endpoint =
      (third === undefined ? find(first, second ?? own) : undefined) ??
      (isPod ? find(second, third ?? own) : undefined);
    return (endpoint?.members ?? []).flatMap((member) => workloads.get(member) ?? []);
  };
}
