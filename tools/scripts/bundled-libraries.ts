/** The libraries inside the built package. Their licenses and the SBOM come from one list. */
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { join } from 'node:path';
import manifest from '../../package.json' with { type: 'json' };

interface Manifest {
  readonly name: string;
  readonly version: string;
  /** An SPDX expression. */
  readonly license: string;
  readonly dependencies?: Readonly<Record<string, string>>;
}

export interface Library extends Manifest {
  readonly folder: string;
  /** The library whose published files contain a copy of this one. */
  readonly carrier?: string;
}

const PACKAGE = /^.*node_modules[\\/](?:@[^\\/]+[\\/])?[^\\/]+/;

/** `inputs`: the absolute paths of the files that were bundled. */
export function bundledLibraries(inputs: readonly string[]): Library[] {
  const folders = inputs.flatMap((input) => PACKAGE.exec(input)?.[0] ?? []);
  const found = new Map([...new Set(folders)].map((folder) => [folder, libraryIn(folder)]));
  // A library of one file may be a bundle itself. The dependencies that it does not import are then inside that file.
  // The loop also visits the libraries that it adds.
  for (const { name, folder, dependencies = {}, carrier = name } of found.values()) {
    if (folders.indexOf(folder) !== folders.lastIndexOf(folder)) continue;
    for (const inner of Object.keys(dependencies).map((one) => folderOf(one, folder))) {
      if (!found.has(inner)) found.set(inner, { ...libraryIn(inner), carrier });
    }
  }
  return [...found.values()].sort((a, b) => (lockKey(a) < lockKey(b) ? -1 : 1));
}

function libraryIn(folder: string): Library {
  const text = readFileSync(join(folder, 'package.json'), 'utf8');
  return { ...(JSON.parse(text) as Manifest), folder };
}

function folderOf(name: string, importer: string): string {
  const places = createRequire(join(importer, 'package.json')).resolve.paths(name) ?? [];
  const folder = places.map((place) => join(place, name)).find((one) => existsSync(one));
  if (folder === undefined) throw new Error(`${importer} needs ${name}, which is not installed`);
  return folder;
}

/** As package-lock.json and `npm audit` name it: `node_modules/wrap-ansi/node_modules/string-width`. */
const lockKey = ({ folder }: Library): string =>
  folder.replace(/^.*?(?=node_modules)/, '').replaceAll('\\', '/');

export function licensesOf(libraries: readonly Library[]): string {
  return libraries
    .map(({ name, version, folder }) => {
      const file = readdirSync(folder).find((one) => /^licen[cs]e/i.test(one));
      if (file === undefined) throw new Error(`${name} has no license file to pass on`);
      return `${name} ${version}\n\n${readFileSync(join(folder, file), 'utf8').trim()}\n`;
    })
    .join(`\n${'-'.repeat(80)}\n\n`);
}

/** A software bill of materials in the format CycloneDX. It has no time stamp, so that two builds give the same file. */
export function sbomOf(libraries: readonly Library[]): string {
  const component = ({ name, version, license }: Manifest): object => ({
    type: 'library',
    name,
    version,
    purl: `pkg:npm/${name.replace('@', '%40')}@${version}`,
    licenses: [{ expression: license }],
  });
  const sbom = {
    bomFormat: 'CycloneDX',
    specVersion: '1.5',
    version: 1,
    metadata: { component: component(manifest) },
    components: libraries.map((library) => ({
      'bom-ref': lockKey(library),
      ...component(library),
      ...(library.carrier && { properties: [{ name: 'umpire:inside', value: library.carrier }] }),
    })),
  };
  return `${JSON.stringify(sbom, undefined, 2)}\n`;
}
