/** Leads from a place in the code that runs to the place in the user's source. Packages keep their own places. */
import { existsSync, readFileSync } from 'node:fs';
import { SourceMap } from 'node:module';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { isOwnFile } from './installation.ts';
import { isTypeScriptFile, translate } from './typescript-sources.ts';

/** Lines and columns count from 1. */
export interface Position {
  readonly file: string;
  readonly line: number;
  readonly column: number;
}

export type StackFormat = (error: Error, sites: NodeJS.CallSite[]) => unknown;

const maps = new Map<string, SourceMap | undefined>();

export function pathOf(file: string): string {
  try {
    return fileURLToPath(file);
  } catch {
    return file;
  }
}

function readMap(file: string): SourceMap | undefined {
  const address = pathToFileURL(file);
  if (isTypeScriptFile(file))
    return new SourceMap({ ...JSON.parse(translate(file).map), sources: [address.href] });
  if (/[\\/]node_modules[\\/]/.test(file)) return undefined;
  // `convert-source-map` does not return the address of the map, which the sources are relative to.
  const [, link] = /\/\/# sourceMappingURL=(.+?)\s*$/.exec(readFileSync(file, 'utf8')) ?? [];
  if (link === undefined) return undefined;
  const inline = /^data:[^,]*;base64,(.*)/.exec(link)?.[1];
  const base = inline === undefined ? new URL(link, address) : address;
  const map = JSON.parse(
    `${inline === undefined ? readFileSync(base) : Buffer.from(inline, 'base64')}`,
  );
  const root = `${map.sourceRoot ?? ''}`.replace(/(?<=[^/])$/, '/');
  const sources = map.sources.map((one: string) => new URL(root + one, base).href);
  return new SourceMap({ ...map, sources });
}

/** Returns undefined if the file has no map, or if the source is not on this host. A TypeScript file means its translation. */
export function originalOf({ file: given, line, column }: Position): Position | undefined {
  const file = pathOf(given);
  if (!maps.has(file)) {
    maps.set(file, undefined);
    try {
      if (!isOwnFile(file)) maps.set(file, readMap(file));
    } catch {
      // Without a readable file and map, the place stays as it is.
    }
  }
  const map = maps.get(file);
  // A search from the start of an indented line would end in the line before it.
  const found = [column - 1, Infinity]
    .map((at) => map?.findEntry(line - 1, at))
    .find((entry) => entry && 'generatedLine' in entry && entry.generatedLine === line - 1);
  if (found === undefined || !('originalSource' in found)) return undefined;
  const source = pathOf(found.originalSource);
  if (!existsSync(source)) return undefined;
  return { file: source, line: found.originalLine + 1, column: found.originalColumn + 1 };
}

export const plainStack: StackFormat = (error, sites) =>
  [Error.prototype.toString.call(error), ...sites].join('\n    at ');

/** Returns a function for `Error.prepareStackTrace` that writes the places of the sources. `isMapped` selects the files. */
export function withOriginalPlaces(
  format: StackFormat = plainStack,
  isMapped: (file: string) => boolean = () => true,
): StackFormat {
  return (error, sites) => {
    const frames = sites.map((site) => {
      const [file, line, column] = [
        site.getFileName(),
        site.getLineNumber(),
        site.getColumnNumber(),
      ];
      const found = file && line && column && isMapped(file) && originalOf({ file, line, column });
      const place = found && `${found.file}:${found.line}:${found.column}`;
      return place ? `${site}`.replace(`${file}:${line}:${column}`, () => place) : undefined;
    });
    if (frames.every((frame) => frame === undefined)) return format(error, sites);
    const head = `${format(error, [])}`.replace(/\n +at $/, '');
    return [head, ...frames.map((frame, at) => frame ?? sites[at])].join('\n    at ');
  };
}

/** Leaves out the frames of Umpire, unless the error comes from there. */
export function withoutOwnFrames(format: StackFormat = plainStack): StackFormat {
  const isOwn = (site?: NodeJS.CallSite): boolean => isOwnFile(pathOf(site?.getFileName() ?? ''));
  return (error, sites) =>
    format(error, isOwn(sites[0]) ? sites : sites.filter((site) => !isOwn(site)));
}
