/** The shape of Node's `Module` class, including the undocumented members that packages use. */

export interface Module {
  id: string;
  path: string;
  filename: string | null;
  exports: unknown;
  loaded: boolean;
  parent?: Module | null | undefined;
  /** Packages pass plain objects as parents, which lack these lists. */
  children?: Module[];
  paths?: string[];
  load(file: string): void;
  require(id: unknown): unknown;
  _compile(text: string, file: string, format?: string): unknown;
}

type Parent = Module | null | undefined;

export type Extension = (module: Module, file: string) => void;

export interface ModuleClass {
  new (id?: string, parent?: Parent): Module;
  readonly prototype: Module;
  _cache: Record<string, Module | undefined>;
  _extensions: Record<string, Extension | undefined>;
  globalPaths: string[];
  wrapper: [string, string];
  wrap(text: string): string;
  isBuiltin(request: string): boolean;
  _initPaths(): void;
  _nodeModulePaths(from: string): string[];
  _resolveLookupPaths(request: string, parent: Parent): string[] | null;
  _findPath(request: string, paths: readonly string[] | null, isMain?: boolean): string | false;
  _resolveFilename(request: string, parent: Parent, isMain?: boolean, options?: { readonly paths?: unknown }): string;
  _load(request: string, parent?: Parent, isMain?: boolean): unknown;
}
