/** Takes the steps of one of `nameCases` at each start. After a power loss, it prints how the names differ from the first ones. */
import fs from 'node:fs';

const [cases, rounds] = process.argv.slice(2).map((text) => JSON.parse(text));
const FIRST = { a: 'a', b: 'b', l: '>a', d: '/', 'd/c': 'd/c' };

function take(step) {
  const [name, ...paths] = step.split(' ');
  if (name === 'create') fs.writeFileSync(paths[0], '');
  else if (name.endsWith('sync')) fs[`${name}Sync`](fs.openSync(paths[0], 'r'));
  else fs[`${name}Sync`](...paths);
}

function differences(folder) {
  const found = {};
  for (const name of fs.readdirSync(folder, { recursive: true })) {
    const path = `${folder}/${name}`;
    const stats = fs.lstatSync(path);
    if (stats.isSymbolicLink()) found[name] = `>${fs.readlinkSync(path)}`;
    else found[name] = stats.isFile() ? fs.readFileSync(path, 'utf8') : '/';
  }
  const added = Object.keys(found).filter((name) => found[name] !== FIRST[name]);
  const removed = Object.keys(FIRST).filter((name) => !(name in found));
  const words = [...added.map((name) => `+${name}=${found[name]}`), ...removed.map((name) => `-${name}`)];
  return words.sort().join(' ');
}

fs.mkdirSync('data', { recursive: true });
const done = fs.readdirSync('data').length;
if (done > 0) console.log(JSON.stringify(differences(`data/${done - 1}`)));
if (done < rounds * cases.length) {
  fs.mkdirSync(`data/${done}/d`, { recursive: true });
  process.chdir(`data/${done}`);
  fs.symlinkSync('a', 'l');
  for (const name of ['a', 'b', 'd/c']) fs.writeFileSync(name, name);
  for (const name of ['a', 'b', 'd/c', 'd', '.', '..', '../..']) take(`fsync ${name}`);
  for (const step of cases[done % cases.length]) take(step);
  console.log('written');
  setTimeout(() => {}, 60_000);
}
