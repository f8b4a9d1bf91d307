/**
 * Paths of znodes. The tree keys the root as "", because the parent of "/a" is what stands before
 * its last slash; "/" is its alias everywhere. Reads take any string as a key; only writes
 * validate.
 * Upstream: PathUtils.validatePath, DataTree.
 */
export const ROOT = '';
export const ZOOKEEPER_PATH = '/zookeeper';
export const QUOTA_PATH = '/zookeeper/quota';
export const CONFIG_PATH = '/zookeeper/config';

/** Nodes that exist from the start and can't be deleted. */
const reservedPaths: ReadonlySet<string> = new Set([
  ROOT,
  '/',
  ZOOKEEPER_PATH,
  QUOTA_PATH,
  CONFIG_PATH,
]);

export function isReservedPath(path: string): boolean {
  return reservedPaths.has(path);
}

/** The key of a path in the tree and in the pending changes. */
export function nodeKey(path: string): string {
  // To compare lengths is faster than to compare strings.
  return path.length === 1 && path === '/' ? ROOT : path;
}

/** The path that clients see: in watches and events the root is "/". */
export function clientPath(path: string): string {
  return path.length === 0 ? '/' : path;
}

const SLASH = 0x2f;

/** Requests often name the same parent. With the same string, maps and comparisons need not read it again. */
let lastParent = ROOT;
let lastChild = '/';

/** Returns the key of the parent, or undefined if the path has no slash and so no parent. */
export function parentPath(path: string): string | undefined {
  if (path === lastChild) return lastParent;
  // The last slash is often where it was in the path before. To check that is several times as fast as to search from the end.
  let slash = lastParent.length;
  const isSlash = slash < path.length && path.charCodeAt(slash) === SLASH;
  if (!isSlash || path.includes('/', slash + 1)) {
    slash = path.length - 1;
    while (slash >= 0 && path.charCodeAt(slash) !== SLASH) slash--;
  }
  if (slash === -1) return undefined;
  lastChild = path;
  const parent = path.substring(0, slash);
  if (parent !== lastParent) lastParent = parent;
  return lastParent;
}

export function childName(path: string): string {
  return path.substring(path.lastIndexOf('/') + 1);
}

/**
 * Finds a component that is empty, "." or "..", or a forbidden UTF-16 unit: control characters, surrogates, the private
 * use area, and specials.
 */
const FORBIDDEN = /\/\.{0,2}(?:\/|$)|[^ -~\u00a0-\ud7ff\uf900-\uffef]/;

/** The full check of a path that a write may store or name. */
export function isValidPath(path: string): boolean {
  return path === '/' || (path.startsWith('/') && !FORBIDDEN.test(path));
}

/**
 * What a sequential create appends: the parent's stored cversion as Java's `%010d` prints it. It
 * is a signed int, so that after 2147483647 comes -2147483648.
 */
export function sequenceSuffix(cversion: number): string {
  return cversion < 0
    ? `-${String(-cversion).padStart(9, '0')}`
    : String(cversion).padStart(10, '0');
}
