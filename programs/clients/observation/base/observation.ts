/** What the programs of a run have done with one request. */
import type { Micros } from '../../../../sim/index.ts';
import type { Fields } from '../../openapi/api.ts';

export type Place = 'body' | 'query' | 'header' | 'path';
/** The names that lead to a field. `ITEM` stands for any index of a list. */
export type FieldPath = readonly [Place, ...string[]];
export const ITEM = '[]';

/** Returns a line of the project's own code, such as `api.js:12`. */
export type Locator = () => string | undefined;

export interface ServedRoute {
  /** In upper case. `ALL` matches any method. */
  readonly method: string;
  /** In the router's syntax, with all prefixes. */
  readonly path: string;
  /** Whether a part of the path is a regular expression. */
  readonly isPattern?: boolean | undefined;
  readonly locate?: Locator | undefined;
}

/** A package that serves fixed routes below a path of the project's choice. */
export interface MountedLibrary {
  readonly defaultPrefix: string;
  /** A read whose response shows that the package is mounted at a path. */
  readonly probe: { readonly path: string; readonly response: string };
  readonly routes: readonly ServedRoute[];
}

/** The code that has read a field. */
export interface Reader {
  readonly locate: Locator;
  /** Returns the strings that it may compare the field with. */
  readonly literals: () => string[];
}

export interface FieldRead {
  readonly path: FieldPath;
  /** The time of the first read. */
  readonly at: Micros;
  /** Whether it was only read together with all other fields of its object, as a spread does. */
  readonly isCopy: boolean;
  readonly reader: Reader | undefined;
}

export class Observation {
  readonly method: string;
  /** Without the query. */
  readonly path: string;
  readonly host: string;
  /** Whether the request only looks for the routes. */
  readonly isProbe: boolean;
  readonly now: () => Micros;
  /** By path, in the order of their first reads. */
  readonly reads = new Map<string, FieldRead>();
  /** The JSON Schemas of the validators that got a part of the request. */
  readonly schemas: (readonly [FieldPath, Fields])[] = [];
  /** The names of the files that the handler accepts. */
  readonly files: string[] = [];
  /** Lists the routes of the first application that got the request. */
  routes: (() => readonly ServedRoute[]) | undefined;
  /** Whether a program has listed the keys of the body, so that it may have read fields of a copy. */
  isBodyCopied = false;
  /** Whether a program has read the URL or the method, as any router does. */
  isRouted = false;
  /** Whether it may have writes beside a router's: the project's own code has read the method, or it has loaded GraphQL. */
  hasOtherHandlers = false;
  /** The body or query that a program has used last. */
  lastUsed: { readonly path: FieldPath; readonly data: object } | undefined;
  readonly libraries = new Set<MountedLibrary>();
  /** Whether the programs get the request untouched, so that only its arrival is noted. */
  isControl = false;
  isOver = false;
  /** Called for each machine that gets the request. */
  onArrival: ((machine: string) => void) | undefined;

  constructor(method: string, url: URL, isProbe: boolean, now: () => Micros) {
    this.method = method;
    this.path = url.pathname;
    this.host = url.host;
    this.isProbe = isProbe;
    this.now = now;
  }
}
