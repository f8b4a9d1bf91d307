/** A run builds its images under names of its own, so that the user's tags stay. Whatever uses such an image gets that name too. */
import { existsSync, readFileSync } from 'node:fs';
import { resolve } from 'node:path';
import type { ComposeBuild, ComposeFile } from './compose-file.ts';

/** An image after FROM, or after `--from=` and `from=` of a mount. */
const USED_IMAGE = /(^[ \t]*FROM[\s\\]+(?:--\S+[\s\\]+)*|[-,=]from=)([^\s,]+)/gim;

const fullName = (image: string): string =>
  image.replace(/^(docker\.io\/)?(library\/)?/, '').replace(/:latest$/, '');

/** The service that builds this image. `user` is left out: a build on its own name uses the image that is there. */
export function builderOf(file: ComposeFile, wanted: string, user?: string): string | undefined {
  return Object.entries(file.services).find(([key, { build, image }]) => {
    const names = image === undefined ? [`${file.name}-${key}`, `${file.name}_${key}`] : [image];
    const isNamed = [...names, ...(build?.tags ?? [])].map(fullName).includes(fullName(wanted));
    const isRebuilt =
      user !== undefined && image !== undefined && image === file.services[user]?.image;
    return build !== undefined && isNamed && key !== user && !isRebuilt;
  })?.[0];
}

/** Returns the Dockerfile with other names for the images that it uses. */
function renamedIn(
  dockerfile: string,
  args: ComposeBuild['args'] = {},
  rename: (image: string) => string | undefined,
): string {
  const values = new Map<string, string>();
  const expanded = (text: string): string =>
    text
      .replace(/["']/g, '')
      .replace(
        /\$(?:(\w+)|\{(\w+)(?::?([-+])([^}]*))?\})/g,
        (_, bare, name = bare, sign, other) => {
          const value = values.get(name) ?? '';
          return sign === '+' ? value && other : value || (other ?? '');
        },
      );
  const [head = ''] = dockerfile.split(/^[ \t]*FROM\s/im);
  for (const [, words = ''] of head.replace(/\\\r?\n/g, ' ').matchAll(/^\s*ARG\s(.*)/gim))
    for (const [, name = '', value = ''] of words.matchAll(/(\w+)(?:=(\S*))?/g))
      values.set(name, String(args[name] ?? expanded(value)));
  return dockerfile.replace(USED_IMAGE, (all, start: string, given: string, at: number) => {
    const image = expanded(given);
    const stages = dockerfile.slice(0, at).matchAll(/^\s*FROM\s.*\sAS\s+(\S+)/gim);
    if ([...stages].some(([, stage]) => stage?.toLowerCase() === image.toLowerCase())) return all;
    return start + (rename(image) ?? given);
  });
}

export interface RunBuild {
  /** The services whose images it uses. */
  readonly needs: readonly string[];
  readonly contexts: ComposeBuild['additional_contexts'];
  /** The changed Dockerfile, if it uses such an image. */
  readonly dockerfile: string | undefined;
  /** The file `Dockerfile.dockerignore`, which has to stay beside it. */
  readonly ignored: string | undefined;
}

/** `imageOf` gives the run's name for the image of a service. */
export function buildOf(
  file: ComposeFile,
  key: string,
  imageOf: (key: string) => string,
): RunBuild {
  const build = file.services[key]?.build ?? {};
  const needs: string[] = [];
  const rename = (image: string): string | undefined => {
    const builder = builderOf(file, image, key);
    if (builder !== undefined) needs.push(builder);
    return builder && imageOf(builder);
  };
  // A context may also be the address of a repository.
  const read = (path: string): string | undefined =>
    existsSync(path) ? new TextDecoder().decode(readFileSync(path)) : undefined;
  const path = resolve(build.context ?? '.', build.dockerfile ?? 'Dockerfile');
  const contexts = Object.entries(build.additional_contexts ?? {});
  const original = build.dockerfile_inline ?? read(path) ?? '';
  const text = renamedIn(original, build.args, (image) =>
    contexts.some(([name]) => name === image) ? undefined : rename(image),
  );
  const renamed = contexts.map(([name, place]) => [
    name,
    place.replace(/(?<=^docker-image:\/\/).*/, (image) => rename(image) ?? image),
  ]);
  return {
    needs,
    contexts: build.additional_contexts && Object.fromEntries(renamed),
    dockerfile: text === original ? undefined : text,
    ignored: read(`${path}.dockerignore`),
  };
}

/** Groups of services, of which each uses only images of earlier groups. Those of a cycle come last, and fail to build. */
export function buildOrder(builds: ReadonlyMap<string, RunBuild>): string[][] {
  const groups: string[][] = [];
  for (let left = [...builds.keys()]; left.length > 0;) {
    const ready = left.filter((key) => !builds.get(key)?.needs.some((one) => left.includes(one)));
    groups.push(ready.length > 0 ? ready : left);
    left = left.filter((key) => !groups.flat().includes(key));
  }
  return groups;
}
