/** Converts between a machine's paths and URLs. Node's own functions default to the host's syntax. */
import * as url from 'node:url';

export const pathToFileURL = (path: string): URL => url.pathToFileURL(path, { windows: false });

export const fileURLToPath = (href: string | URL): string => url.fileURLToPath(href, { windows: false });
