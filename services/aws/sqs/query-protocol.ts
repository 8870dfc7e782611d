/** Translates between the Query protocol of older clients (forms and XML) and the shapes of the JSON protocol. */
import { formatXml, type XmlFields, type XmlValue } from '../http/xml.ts';
import type { Input } from './input.ts';

export const NAMESPACE = 'http://queue.amazonaws.com/doc/2012-11-05/';
/** The deepest parameter, the value of an attribute of a batch entry, has six segments. */
const MAX_DEPTH = 6;

type Tree = Map<string, Tree | string>;

function shapeOf(tree: Tree): Input {
  const fields = [...tree].map(([name, value]): readonly [string, unknown] => {
    if (typeof value === 'string') return [name, value];
    if (name === 'Value') return [name, shapeOf(value)];
    const members =
      value.has('Name') || value.has('Key')
        ? [value]
        : [...value].sort(([a], [b]) => Number(a) - Number(b)).map(([, one]) => one);
    const items = members.map((one) => (typeof one === 'string' ? one : shapeOf(one)));
    if (name.endsWith('BatchRequestEntry')) return ['Entries', items];
    if (!/(Attribute|Tag)$/.test(name)) return [`${name}s`, items];
    const pairs = (items as Input[]).map((item) => [item['Name'] ?? item['Key'], item['Value'] ?? ''] as const);
    return [`${name}s`, Object.fromEntries(pairs.filter(([key]) => typeof key === 'string'))];
  });
  return Object.fromEntries(fields);
}

/** Converts parameters such as `Attribute.1.Name`. Those that are nested too deeply are ignored. */
export function parseQuery(parameters: Iterable<readonly [string, string]>): Input {
  const root: Tree = new Map();
  for (const [name, value] of parameters) {
    const path = name.split('.', MAX_DEPTH + 1);
    if (path.length > MAX_DEPTH) continue;
    let tree = root;
    for (const segment of path.slice(0, -1)) {
      if (!(tree.get(segment) instanceof Map)) tree.set(segment, new Map());
      tree = tree.get(segment) as Tree;
    }
    tree.set(path.at(-1) as string, value);
  }
  const input = shapeOf(root);
  return input['Action'] === 'CreateQueue' ? { ...input, tags: input['Tags'] } : input;
}

function flattened(action: string, fields: XmlFields): XmlFields {
  const lists: Readonly<Record<string, string>> = {
    Messages: 'Message',
    QueueUrls: 'QueueUrl',
    queueUrls: 'QueueUrl',
    Successful: `${action}ResultEntry`,
    Failed: 'BatchResultErrorEntry',
    Results: 'ListMessageMoveTasksResultEntry',
  };
  const entries = Object.entries(fields).map(([name, value]): readonly [string, XmlValue] => {
    if (typeof value !== 'object') return [name, value];
    if (Array.isArray(value))
      return [
        lists[name] ?? name,
        value.map((one: XmlValue) => (typeof one === 'object' ? flattened(action, one as XmlFields) : one)),
      ];
    const keyName = name === 'Tags' ? 'Key' : 'Name';
    return [name.slice(0, -1), Object.entries(value).map(([key, Value]) => ({ [keyName]: key, Value }))];
  });
  return Object.fromEntries(entries);
}

export const formatQueryResult = (action: string, result: XmlFields, RequestId: string): string =>
  formatXml(
    `${action}Response`,
    { [`${action}Result`]: flattened(action, result), ResponseMetadata: { RequestId } },
    NAMESPACE,
  );
