/** Finds the object that a web server imports from a Python project, without running any of its code. */
import { accessSync, constants, existsSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';

export interface PythonSource {
  /** From the folder of the project, with slashes. */
  readonly path: string;
  readonly text: string;
}

export interface PythonApplication {
  readonly framework: 'Flask' | 'FastAPI';
  /** As in `shop.main`. */
  readonly module: string;
  readonly name: string;
  /** `name` is a function that returns the application. */
  readonly isFactory: boolean;
  /** The module is in the folder `src`, where Python does not look by itself. */
  readonly isInSrc: boolean;
}

const DEPTH_MAX = 3;
/** Only these can be part of the name of a module. */
const IDENTIFIER = /^[a-z]\w*$/i;
const NOT_THE_APPLICATION = /^(node_modules|tests?|docs?|examples?|scripts|build|dist|migrations)$/;
const SOURCE = /^(?!test_|conftest\.)\w+\.py$/;
const USUAL_NAME = /(^|\/)(main|app|wsgi|asgi|server|__init__)\.py$/;
const CONSTRUCTOR = /\b(Flask|FastAPI)\(/;
const OBJECT = /^(\w+)\s*(?::[^=\n]+)?=\s*(?:\w+\.)?(?:Flask|FastAPI)\(/m;
/** A factory whose parameters all have defaults. */
const FACTORY = /^def ((?:create|make|get|build)_app(?:lication)?)\(\s*(?:\)|\w+[^,()=]*=)/m;

export const isVirtualEnvironment = (folder: string): boolean =>
  existsSync(join(folder, 'pyvenv.cfg')) || existsSync(join(folder, 'conda-meta'));

/** Files nearer to the top come first, and among those the files with a usual name. */
export function pythonSources(root: string): PythonSource[] {
  const sources: PythonSource[] = [];
  let folders = [''];
  for (let depth = 0; depth <= DEPTH_MAX; depth++) {
    const entries = folders.flatMap((folder) =>
      readdirSync(join(root, folder), { withFileTypes: true }).map((entry) => ({
        entry,
        path: folder + entry.name,
      })),
    );
    const files = entries
      .filter(({ entry }) => entry.isFile() && SOURCE.test(entry.name))
      .map(({ path }) => path)
      .sort()
      .sort((one, other) => Number(USUAL_NAME.test(other)) - Number(USUAL_NAME.test(one)));
    for (const path of files)
      sources.push({ path, text: new TextDecoder().decode(readFileSync(join(root, path))) });
    folders = entries
      .filter(({ entry }) => entry.isDirectory() && IDENTIFIER.test(entry.name))
      .filter(({ entry }) => !NOT_THE_APPLICATION.test(entry.name))
      .filter(({ path }) => isReadable(join(root, path)) && !isVirtualEnvironment(join(root, path)))
      // Such a folder is a project of its own, with other dependencies and other names of modules.
      .filter(({ path }) => !existsSync(join(root, path, 'pyproject.toml')))
      .map(({ path }) => `${path}/`);
  }
  return sources;
}

/** A project may have the data folder of a container, which belongs to another user. */
function isReadable(folder: string): boolean {
  try {
    accessSync(folder, constants.R_OK | constants.X_OK);
    return true;
  } catch {
    return false;
  }
}

export const moduleOf = (path: string): string =>
  path.replace(/(\/__init__)?\.py$/, '').replaceAll('/', '.');

export function findApplication(sources: readonly PythonSource[]): PythonApplication | undefined {
  const isSrcPackage = sources.some(({ path }) => path === 'src/__init__.py');
  for (const { path, text } of sources) {
    const framework = CONSTRUCTOR.exec(text)?.[1] as PythonApplication['framework'] | undefined;
    const object = OBJECT.exec(text)?.[1];
    const name = object ?? FACTORY.exec(text)?.[1];
    if (framework === undefined || name === undefined) continue;
    const isInSrc = path.startsWith('src/') && !isSrcPackage;
    const module = moduleOf(isInSrc ? path.slice('src/'.length) : path);
    return { framework, module, name, isFactory: object === undefined, isInSrc };
  }
  return undefined;
}
