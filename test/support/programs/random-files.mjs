// Random calls of `fs` on a few names. Each stays below the folder that it is given.
import fs from 'node:fs';
import { promisify } from 'node:util';

const NAMES = ['a', 'b', 'ä', 'd', 'd/a', 'd/b', 'd/e', 'd/e/a', 'a/b'];
const FLAGS = ['r', 'r+', 'w', 'wx', 'w+', 'a', 'a+'];

const forms = {
  sync: (name) => fs[`${name}Sync`],
  callback: (name) => promisify(fs[name]),
  promise: (name) => fs.promises[name],
};

const describe = (stats) => (stats.isDirectory() ? [stats.mode] : [stats.mode, stats.size, stats.nlink]);

/** Returns a function that makes the call in a folder, and describes its outcome. */
export function drawFileCall(pick) {
  const [one, other, flag, form] = [NAMES, NAMES, FLAGS, Object.keys(forms)].map(pick);
  const [size, position] = [pick([0, 3, 5000]), pick([null, 0, 2, 4095])];
  const text = pick(['x', 'y', 'z']).repeat(size);
  const of = forms[form];
  const calls = {
    write: (path) => of('writeFile')(path, `${text}.`, { flag }),
    append: (path) => of('appendFile')(path, text),
    read: (path) => of('readFile')(path, 'utf8'),
    mkdir: (path) => of('mkdir')(path, 0o750),
    // Below a link that leads nowhere, Node's forms give different errors.
    mkdirs: async (_, __, root) => {
      const isLink = fs.lstatSync(`${root}/d`, { throwIfNoEntry: false })?.isSymbolicLink();
      return typeof (await (isLink ? forms.sync : of)('mkdir')(`${root}/d/e`, { recursive: true }));
    },
    rename: of('rename'),
    // The result for a directory depends on its size, which each file system chooses.
    copy: (path, to) => fs.statSync(path).isFile() && of('copyFile')(path, to),
    link: of('link'),
    symlink: (path) => of('symlink')('b', path),
    unlink: (path) => of('unlink')(path),
    rmdir: (path) => of('rmdir')(path),
    remove: (path) => of('rm')(path, { recursive: true }),
    truncate: (path) => of('truncate')(path, size),
    list: (path) => of('readdir')(path),
    stat: async (path) => describe(await of(size === 0 ? 'lstat' : 'stat')(path)),
    async handle(path) {
      const handle = await fs.promises.open(path, flag);
      try {
        await handle.writev([Buffer.from(text), Buffer.from('.')], position);
        return `${(await handle.readv([Buffer.alloc(2), Buffer.alloc(3)], 1)).buffers}`;
      } finally {
        await handle.close();
      }
    },
  };
  const name = pick([...Object.keys(calls), 'append', 'rename', 'rename']);
  return async (root) => {
    const call = async () => calls[name](`${root}/${one}`, `${root}/${other}`, ...(name === 'mkdirs' ? [root] : []));
    return `${form} ${name} ${one} ${other} ${flag}: ${short(await call().catch(({ code }) => code))}`;
  };
}

const short = (value) => `${value}`.replace(/(.)\1{3,}/gs, (run, one) => `${one}×${run.length}`).replaceAll('\0', '0');

const pathsBelow = (path) => [
  path,
  ...(fs.lstatSync(path).isDirectory() ? fs.readdirSync(path) : []).flatMap((name) => pathsBelow(`${path}/${name}`)),
];

export function flushAll(root) {
  for (const path of pathsBelow(root).filter((one) => !fs.lstatSync(one).isSymbolicLink())) {
    const fd = fs.openSync(path);
    fs.fsyncSync(fd);
    fs.closeSync(fd);
  }
}

export const listAll = (root) =>
  pathsBelow(root)
    .slice(1)
    .map((path) => {
      const stats = fs.lstatSync(path);
      return `${path.slice(root.length)} ${describe(stats)} ${stats.isFile() ? short(fs.readFileSync(path)) : ''}`;
    });
